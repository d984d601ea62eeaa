package io.quorate.job;

import io.quorate.ForAuthors;
import io.quorate.Incubating;
import io.quorate.OutcomeUnknownException;
import io.quorate.SessionClosedException;
import io.quorate.TimeoutExceededException;
import io.quorate.recipe.RecipeHost;
import java.util.concurrent.CompletableFuture;

/**
 * Inspects, pauses, resumes and triggers a {@link ScheduledJob} across all instances of your application. The calling
 * instance does not need to run the job itself.
 *
 * <pre>{@code
 * JobControl invoices = quorate.job("invoices");
 * invoices.pause("Database migration");
 * migrateDatabase();
 * invoices.resume();
 * }</pre>
 *
 * <p>A {@code JobControl} is thread-safe. Asynchronous calls that overlap may take effect in either order. For example,
 * wait for the future of {@link #pauseAsync} before you call {@link #resumeAsync}.
 *
 * <p>A {@code JobControl} from {@code quorate.job(name)} cannot pause, resume or trigger an unknown job. Such a call
 * fails with {@link IllegalArgumentException} after up to one second. A job is known once this client has started it,
 * or once any instance has been elected to run it. To pause a job before its first start, call {@link #pause} on the
 * {@link ScheduledJob} itself.
 */
public interface JobControl {

    /**
     * Returns a {@code JobControl} for the job with the given name. Sends nothing to the backend.
     *
     * @throws SessionClosedException if the client is closed
     */
    @ForAuthors
    static JobControl of(RecipeHost host, String name) {
        return EntryJobControl.byName(host.context(), name, (pause, requested) -> {});
    }

    /** Returns the name of the job. */
    String name();

    /**
     * Asks the backend for the state of the job in the whole cluster: its next due time, the run in progress, and the
     * latest runs. This method works even after you have closed the job on this instance. To be notified when the state
     * changes, use {@link ScheduledJob#watch}.
     *
     * @throws TimeoutExceededException if the backend did not answer within the operation timeout of the client
     * @throws InterruptedException if the thread is interrupted while it waits for the answer
     */
    @Incubating
    JobSnapshot view() throws InterruptedException;

    /**
     * Asks for the state of the job as {@link #view()} does, without blocking. The future completes on the callback
     * executor of the client.
     */
    @Incubating
    CompletableFuture<JobSnapshot> viewAsync();

    /**
     * Requests one extra run as soon as possible, even if the job is paused. The task may run on any instance that has
     * started the job. If a run is in progress, the extra run starts after it. If you call this method several times
     * before the extra run begins, you still get only one extra run.
     *
     * @throws OutcomeUnknownException if the backend did not confirm the request in time
     * @throws InterruptedException if the thread is interrupted while it waits; the run may take place
     */
    void runNow() throws InterruptedException;

    /**
     * Asks for one run as {@link #runNow()} does, without blocking. The future completes on the callback executor of
     * the client.
     */
    CompletableFuture<Void> runNowAsync();

    /**
     * Pauses the job on all instances until you call {@link #resume()}. A run in progress continues. The job skips the
     * due times that pass during the pause. The pause stays in effect even if all instances restart.
     *
     * @param reason an explanation for operators. It must not be blank, contain control or invisible characters, or be
     *     longer than {@value JobSnapshot.Pause#MAX_REASON} characters
     * @throws IllegalArgumentException if the reason breaks these rules
     * @throws OutcomeUnknownException if the backend did not confirm the pause in time
     * @throws InterruptedException if the thread is interrupted while it waits; the job may be paused
     */
    void pause(String reason) throws InterruptedException;

    /**
     * Pauses the job as {@link #pause} does, without blocking. The future completes on the callback executor of the
     * client.
     */
    CompletableFuture<Void> pauseAsync(String reason);

    /**
     * Resumes a paused job. The job skips the due times that passed during the pause. If the job still had to repeat or
     * make up for earlier runs when the pause began, it starts with those runs.
     *
     * @throws OutcomeUnknownException if the backend did not confirm the request in time
     * @throws InterruptedException if the thread is interrupted while it waits; the pause may be over
     */
    void resume() throws InterruptedException;

    /**
     * Ends a pause as {@link #resume()} does, without blocking. The future completes on the callback executor of the
     * client.
     */
    CompletableFuture<Void> resumeAsync();
}
