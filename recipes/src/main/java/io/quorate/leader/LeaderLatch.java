package io.quorate.leader;

import io.quorate.TimeoutExceededException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A candidate that reports whether it leads.
 *
 * <p>Starting is one round trip, a hand-over one notification. Blocking methods must not be called on an event loop and
 * throw {@link IllegalStateException} there.
 */
public interface LeaderLatch extends Candidate {

    /**
     * Waits until this latch leads, as long as it takes.
     *
     * @throws IllegalStateException if the latch is not started, is or gets closed, or has failed; the cause says why
     * @throws InterruptedException if the thread is interrupted while it waits; the latch stays in the queue
     */
    Leadership await() throws InterruptedException;

    /**
     * Waits until this latch leads, at most for the given time.
     *
     * @throws TimeoutExceededException if the time is over; the latch stays in the queue
     * @throws IllegalStateException if the latch is not started, is or gets closed, or has failed; the cause says why
     * @throws InterruptedException if the thread is interrupted while it waits; the latch stays in the queue
     */
    Leadership await(Duration atMost) throws InterruptedException;

    /**
     * Returns a future of the present term, or of the next. It completes on the callback executor of the client.
     * Completing it by other means stops the waiting; the latch stays in the queue.
     */
    CompletableFuture<Leadership> awaitAsync();

    /**
     * Leaves the queue, and hands a leadership over at once. Idempotent.
     *
     * <p>The leadership is lost when this returns. The future completes once the next candidate can lead; it never
     * fails.
     */
    @Override
    CompletableFuture<Void> closeAsync();
}
