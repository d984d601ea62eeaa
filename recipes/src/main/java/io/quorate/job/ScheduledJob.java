package io.quorate.job;

import io.quorate.OutcomeUnknownException;
import io.quorate.Quorate;
import io.quorate.TimeoutExceededException;
import io.quorate.leader.Candidate;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A job that runs once for each due time in the whole cluster.
 *
 * <p>Start it on every instance. The instances take turns. The one whose turn it is claims the next due time in the
 * backend and runs the body. Claimed due times only increase, so no due time runs twice, even if the clocks of the
 * instances differ by minutes or are set back. A run belongs to its instance until the body ends or the session
 * expires; there is no time limit.
 *
 * <p>A due time that passes during a run is skipped. {@link #view()} shows the latest runs and what was skipped.
 *
 * <p>Safe for use by many threads.
 */
public interface ScheduledJob extends AutoCloseable {

    /** The work of a job. */
    @FunctionalInterface
    interface Body {

        /**
         * Does the work for one due time, on a thread of its own. To return means that the work is done.
         *
         * <p>The thread is interrupted when the instance is about to lose the run, or the close grace has passed.
         * {@link JobRun#shouldStop()} says the same. The body then either finishes soon, or gives up by throwing an
         * exception.
         *
         * @throws Exception if the work is not done
         */
        void run(JobRun run) throws Exception;
    }

    /** The work of a job that needs no thread of its own. */
    @FunctionalInterface
    interface AsyncBody {

        /**
         * Begins the work for one due time; called on the callback executor of the client, and must not block there.
         * {@link JobRun#onStop} reports when it should come to an end.
         *
         * @return completes when the work is done, and fails if it is not done
         */
        CompletionStage<?> run(JobRun run);
    }

    /** Returns the name of the job. */
    String name();

    /**
     * Takes part from now on. Returns without waiting; further calls have no effect.
     *
     * @throws IllegalStateException if the job is closed
     */
    void start();

    /**
     * Returns what this instance does: it {@linkplain Candidate.State.Leading leads} if it starts the next run or runs
     * the body, and {@linkplain Candidate.State.Waiting waits} if that is the turn of another instance.
     */
    Candidate.State state();

    /**
     * Asks the backend for the state of the job in the whole cluster: its next due time, the run in progress, and the
     * latest runs. {@link Quorate#watchJob} follows it.
     *
     * @throws TimeoutExceededException if the backend did not answer within the operation timeout of the client
     * @throws InterruptedException if the thread is interrupted while it waits for the answer
     */
    JobSnapshot view() throws InterruptedException;

    /**
     * Asks for the state of the job as {@link #view()} does, without blocking. The future completes on the callback
     * executor of the client.
     */
    CompletableFuture<JobSnapshot> viewAsync();

    /**
     * Asks for one run as soon as possible, on the instance whose turn it is; during a run, after its end. A second
     * request before that run begins has no effect. A paused job runs as well.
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

    /**
     * Takes no further part. Idempotent.
     *
     * <p>A run in progress may finish within {@link JobOptions#closeGrace()}. It is then told to stop, and gets at most
     * one more second. No other instance starts a run before the body has ended, or that time has passed. The future
     * completes once another instance can run the job; it never fails.
     */
    CompletableFuture<Void> closeAsync();

    /**
     * Closes as {@link #closeAsync()} does and waits until the body has ended, at most for the grace and a second. A
     * call by the body itself, in a callback, on an event loop, or by an interrupted thread does not wait.
     */
    @Override
    void close();
}
