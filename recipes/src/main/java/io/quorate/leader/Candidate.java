package io.quorate.leader;

import io.quorate.QuorateException;
import io.quorate.Subscription;
import io.quorate.TimeoutExceededException;
import io.quorate.internal.Printable;
import io.quorate.lease.QueueView;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Competes for the leadership of one name: what a {@link LeaderLatch} and a {@link LeaderElection} have in common.
 *
 * <p>Candidates of one name lead in the order in which they joined the queue. After a term, a candidate joins the queue
 * again at the end, under the next session if necessary.
 *
 * <p><b>A candidate never stops silently.</b> It repeats an attempt that failed after growing delays, and
 * {@link #state()} shows the failure. If no repetition can help, for example because the credentials were refused, it
 * ends in the state {@link State.Failed} with the cause.
 *
 * <p>Safe for use by many threads.
 */
public interface Candidate extends AutoCloseable {

    /** Returns the name for which it competes. */
    String name();

    /**
     * Joins the queue. Returns without waiting; further calls have no effect.
     *
     * @throws IllegalStateException if the candidate is closed
     */
    void start();

    /** Returns whether this candidate leads at this moment, proven as {@link Leadership#isHeld()} describes. */
    default boolean hasLeadership() {
        return leadership().isPresent();
    }

    /** Returns the term if this candidate leads at this moment. */
    Optional<Leadership> leadership();

    /** Returns what the candidate is doing. */
    State state();

    /**
     * Registers a callback for each term of this candidate: for the present one, if there is one, and for each later
     * one. To learn of the end of a term, register on the {@link Leadership}: {@link Leadership#onStop} or
     * {@link Leadership#onLost}.
     *
     * <p>The callback executor of the client runs the callbacks of a candidate and of its terms, one call at a time.
     * The state has changed before each call, and may have changed again since. The callbacks of a term come before
     * those of the next one.
     *
     * @return closes to forget the callback
     */
    Subscription onElected(Consumer<? super Leadership> callback);

    /** Registers a callback for the state {@link State.Failed}: no repetition can help. */
    Subscription onFailed(Consumer<? super QuorateException> callback);

    /**
     * Returns the leader and the candidates that wait, as one listing of the queue shows them.
     *
     * @throws TimeoutExceededException if the backend did not answer within the operation timeout of the client
     * @throws InterruptedException if the thread is interrupted while it waits for the answer
     */
    QueueView view() throws InterruptedException;

    /**
     * Reads the queue as {@link #view()} does, without blocking. The future completes on the callback executor of the
     * client.
     */
    CompletableFuture<QueueView> viewAsync();

    /**
     * Leaves the queue and hands over a leadership. Idempotent. The future completes once the next candidate can lead;
     * it never fails.
     */
    CompletableFuture<Void> closeAsync();

    /** Closes as {@link #closeAsync()} does, without waiting for the backend. */
    @Override
    void close();

    /** The state of a candidate. */
    sealed interface State {

        /** It was not started. */
        record Idle() implements State {}

        /**
         * It is about to join the queue, or pauses before it tries again.
         *
         * @param lastFailure why the last attempt or the last body failed, if one did
         */
        record Joining(Optional<Throwable> lastFailure) implements State {
            @Override
            public String toString() {
                return Printable.describe(this);
            }
        }

        /** It is in the queue, and others are ahead. */
        record Waiting() implements State {}

        /**
         * It leads.
         *
         * @param leadership the term
         */
        record Leading(Leadership leadership) implements State {}

        /**
         * The term is about to end: it is lost, or the body was told to stop.
         *
         * @param leadership the term, which may be lost already
         */
        record Stopping(Leadership leadership) implements State {}

        /**
         * The election is over, as its {@link LeaderElectionOptions.Requeue} policy says. Only
         * {@link Candidate#close()} follows.
         *
         * @param failure the failure of the last body, if there was one
         */
        record Ended(Optional<Throwable> failure) implements State {
            @Override
            public String toString() {
                return Printable.describe(this);
            }
        }

        /**
         * The candidate has given up, because no repetition can help. Only {@link Candidate#close()} follows.
         *
         * @param cause why
         */
        record Failed(QuorateException cause) implements State {}

        /**
         * The candidate or its client was closed. Terminal.
         *
         * @param clean whether the body had ended before the leadership was handed over
         */
        record Closed(boolean clean) implements State {}
    }
}
