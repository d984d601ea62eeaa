package io.quorate.job;

import io.quorate.ForAuthors;
import io.quorate.Incubating;
import io.quorate.OutcomeUnknownException;
import io.quorate.SessionClosedException;
import io.quorate.TimeoutExceededException;
import io.quorate.recipe.RecipeHost;
import java.util.concurrent.CompletableFuture;

/**
 * Reads, pauses, resumes and triggers a {@link ScheduledJob} in the whole cluster. The caller need not run the job
 * itself. Safe for use by many threads. Changes whose futures are incomplete at the same time may take effect in any
 * order.
 *
 * <p>A control that was obtained by name refuses to change a job that neither this client has started nor any instance
 * has ever led. The change fails with {@link IllegalArgumentException} after up to one second. To pause a job before
 * its first start, call {@link #pause} on the {@link ScheduledJob} itself.
 */
public interface JobControl {

    /**
     * Returns the control of the job with the given name. Sends nothing to the backend.
     *
     * @throws SessionClosedException if the client is closed
     */
    @ForAuthors
    static JobControl of(RecipeHost host, String name) {
        return EntryJobControl.byName(host.context(), name);
    }

    /** Returns the name of the job. */
    String name();

    /**
     * Asks the backend for the state of the job in the whole cluster: its next due time, the run in progress, and the
     * latest runs. {@link ScheduledJob#watch} follows it. It also works once this instance of the job is closed.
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
     * Asks for one run as soon as possible, on the instance that leads; during a run, after its end. A second request
     * before that run begins has no effect. A paused job runs as well.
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
     * Lets no instance start a run until {@link #resume()}. A run in progress continues. Due times that pass meanwhile
     * are skipped. The pause survives the restart of all instances.
     *
     * @param reason why, for people; not blank, at most {@value JobSnapshot.Pause#MAX_REASON} characters without
     *     control or invisible ones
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
     * Ends a pause. Due times that passed during the pause are skipped. Runs that still had to be repeated or made up
     * when the pause began come first.
     *
     * @throws OutcomeUnknownException if the backend did not confirm it in time
     * @throws InterruptedException if the thread is interrupted while it waits; the pause may be over
     */
    void resume() throws InterruptedException;

    /**
     * Ends a pause as {@link #resume()} does, without blocking. The future completes on the callback executor of the
     * client.
     */
    CompletableFuture<Void> resumeAsync();
}
