package io.quorate.leader;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A candidate that runs a body of code while it leads.
 *
 * <p>The election tells the body to stop before the proof of leadership ends, by
 * {@link LeaderElectionOptions#stopGrace()}, so that the body can finish while no other candidate leads. After a loss
 * that could not be foreseen, it tells the body at once. The next term begins only after the body of the last one has
 * ended. The {@link LeaderElectionOptions.Requeue} policy decides what follows a term.
 *
 * <p><b>Order of callbacks</b>, for terms k and k+1: {@code onElected(k)}; {@code onStop} of term k, when the body has
 * to stop; {@code onLost} of term k, if it is lost; {@code onElected(k+1)}, not before the body of term k has ended.
 */
public interface LeaderElection extends Candidate {

    /** The work of a leader during its term. */
    @FunctionalInterface
    interface Body {

        /**
         * Runs during one term, on a thread of its own. Returning ends the term and hands over.
         *
         * <p>The thread is interrupted when the election is closed and when the term is about to end, which is before
         * its loss if that can be foreseen. The body should then return soon. {@link Leadership#shouldStop()} says the
         * same to a body that polls. Put the guard or the token of the leadership into everything that the body writes.
         *
         * @throws Exception a failure, unless the body was told to stop
         */
        void lead(Leadership leadership) throws Exception;
    }

    /** The work of a leader during its term, without a thread of its own. */
    @FunctionalInterface
    interface AsyncBody {

        /**
         * Begins the work of one term. The callback executor of the client calls it, and it must not block there.
         * {@link Leadership#onStop} reports when the work should end.
         *
         * @return completes when nothing is done under the leadership any more, which ends the term and hands over
         */
        CompletionStage<?> lead(Leadership leadership);
    }

    /**
     * Stops the body, then leaves the queue. Idempotent.
     *
     * <p>The candidate keeps its place until the body has ended, so that no other candidate leads while the body still
     * works. After {@link LeaderElectionOptions#closeGrace()} it hands over all the same, and the state says that the
     * end was not clean. The future completes once the next candidate can lead; it never fails.
     */
    @Override
    CompletableFuture<Void> closeAsync();

    /**
     * Closes as {@link #closeAsync()} does and waits until the body has ended, at most for the grace. A call by the
     * body itself, on an event loop, or by an interrupted thread does not wait. Neither does a call in a callback if
     * the body is asynchronous.
     */
    @Override
    void close();
}
