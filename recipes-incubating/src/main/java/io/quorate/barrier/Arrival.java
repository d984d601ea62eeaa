package io.quorate.barrier;

import io.quorate.Incubating;
import io.quorate.OutcomeUnknownException;
import io.quorate.SessionClosedException;
import io.quorate.Subscription;
import io.quorate.TimeoutExceededException;
import io.quorate.recipe.RecipeHandle;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * One party in a round of a {@link DistributedBarrier}.
 *
 * <p><b>Either all parties leave together, or the round is broken</b> and each of them learns that. Until all parties
 * have left, a round breaks when a party is closed, gives up waiting for the others, or loses its session or its entry.
 *
 * <p>Only {@link #leave} reports success. Call it as the last statement of a try-with-resources block: if the work
 * throws, {@link #close()} breaks the round. An arrival closes itself when its round has ended, and
 * {@link #lastFailure()} then says why the round broke.
 *
 * <p>If an outage lasts so long that the session may have expired, the state is {@code JOINING} until the party learns
 * whether the round is broken.
 *
 * <p>Safe for use by many threads.
 */
@Incubating
public interface Arrival extends RecipeHandle {

    /** Returns whether the round is broken. */
    boolean isBroken();

    /**
     * Registers a listener for the moment when the round breaks. The callback executor of the client runs it once,
     * immediately if the round is broken.
     *
     * @return closes to forget the listener
     */
    Subscription onBroken(Runnable listener);

    /**
     * Reports that the work of this party has succeeded, and waits until all others have done the same.
     *
     * @param timeout how long to wait, as for {@link DistributedBarrier#enter}
     * @throws TimeoutExceededException if the time is over; the round is broken then
     * @throws RoundBrokenException if the round is broken
     * @throws OutcomeUnknownException if the backend did not answer in time
     * @throws SessionClosedException if the client is closed
     * @throws IllegalStateException if this arrival was closed before its round ended, or on an event loop
     * @throws InterruptedException if the thread is interrupted while it waits; the round is broken then, unless all
     *     had left
     */
    void leave(Duration timeout) throws InterruptedException;

    /**
     * Leaves without blocking, as {@link #leave} does. The future completes on the callback executor as soon as the
     * outcome is certain, and at most an operation timeout after the timeout. Cancelling it gives up waiting, which
     * breaks the round.
     */
    CompletableFuture<Void> leaveAsync(Duration timeout);

    /**
     * Breaks the round, unless all parties have left. That includes a round in which this party still waits in
     * {@link #leaveAsync}, whose future then fails with {@link OutcomeUnknownException}. Waits neither for the others
     * nor for the backend. Idempotent.
     */
    @Override
    void close();
}
