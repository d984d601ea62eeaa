package io.quorate.barrier;

import io.quorate.OutcomeUnknownException;
import io.quorate.Subscription;
import io.quorate.TimeoutExceededException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * The place of one party in a round of a {@link DistributedBarrier}.
 *
 * <p><b>Either all parties leave together, or the round is broken</b> and each of them learns that. A round breaks when
 * a party abandons it or gives up waiting for the others, when its session ends, or when its entry is deleted, until
 * all parties have left.
 *
 * <p>Safe for use by many threads.
 */
public interface Arrival extends AutoCloseable {

    /** Returns whether the round is broken. */
    boolean isBroken();

    /**
     * Registers a callback for the moment when the round breaks. The callback executor of the client runs it once, at
     * once if the round is broken.
     *
     * @return closes to forget the callback
     */
    Subscription onBroken(Runnable callback);

    /**
     * Ends the work of this party, and waits until all others have ended theirs.
     *
     * @param atMost how long to wait. The call returns within this time even if the backend is down.
     * @throws TimeoutExceededException if the time is over; the round is broken then
     * @throws RoundBrokenException if the round is broken
     * @throws OutcomeUnknownException if the backend did not answer in time
     * @throws IllegalStateException on an event loop
     * @throws InterruptedException if the thread is interrupted while it waits; the round is broken then, unless all
     *     had left
     */
    void leave(Duration atMost) throws InterruptedException;

    /**
     * Leaves without blocking, as {@link #leave} does. The future completes on the callback executor as soon as the
     * outcome is certain. Cancelling it gives up waiting, which breaks the round.
     */
    CompletableFuture<Void> leaveAsync(Duration atMost);

    /**
     * Breaks the round, because this party cannot end its work. Does not wait. Does nothing once all parties have left.
     *
     * <p>Call it when the work fails: {@link #close()} alone would tell the others that it is done.
     */
    void abandon();

    /**
     * Leaves as {@link #leave} does, and waits for the others as long as this party was ready to wait at the entrance.
     * An interrupt breaks the round, and the thread remains interrupted. Does nothing if this party has left or
     * abandoned the round.
     *
     * @throws TimeoutExceededException if the time is over; the round is broken then
     * @throws RoundBrokenException if the round is broken
     * @throws OutcomeUnknownException if the backend did not answer in time
     */
    @Override
    void close();
}
