package io.quorate.leader;

import io.quorate.ForAuthors;
import io.quorate.Subscription;
import io.quorate.lease.Lease;
import io.quorate.lease.LeaseTask;
import java.util.concurrent.CompletableFuture;

/**
 * Represents one <i>term</i> of a leader: the time from its election until it steps down or loses the leadership.
 *
 * <p>A leadership is a {@link Lease}, and has the same guarantees. While {@link #isHeld()} is true, no other candidate
 * leads. A lost leadership stays lost. If the candidate is elected again, it gets a new {@code Leadership} object.
 */
public interface Leadership extends Lease {

    /**
     * Returns the number of this term, which is greater than the number of every earlier term of the same election. It
     * is the same number as the {@linkplain #token() fencing token}.
     */
    default long term() {
        return token();
    }

    /**
     * Returns whether the leader should stop its work. The result is true once the leadership has ended.
     *
     * <p>A {@link LeaderElection} makes the result true earlier, so that your task can finish while it still leads. For
     * example, this happens when you call {@link #stepDown()}, or {@linkplain LeaderElection.Builder#stopGrace shortly
     * before} the leadership expires during an outage.
     *
     * <p>In a Spring method that runs only on the leader, the result also becomes true when the application shuts down.
     */
    boolean shouldStop();

    /**
     * Registers a callback that runs once, when {@link #shouldStop()} becomes true. If {@code shouldStop()} is already
     * true, the callback is scheduled immediately. The callback runs on the client's callback executor, before the
     * callbacks of {@link #onLost}.
     *
     * @return a subscription that removes the callback when you close it
     */
    Subscription onStop(Runnable callback);

    /**
     * Gives up the leadership without closing the candidate. By default, the candidate moves to the back of the queue,
     * so it leads again if no other candidate is waiting. This method does nothing if the leadership has already ended.
     *
     * <p>A {@link LeaderLatch} releases the leadership during this call, and waits for the backend's confirmation as
     * {@link io.quorate.lease.LockLease#close()} does. A {@link LeaderElection} asks its task to stop, and releases the
     * leadership when the task has ended.
     */
    void stepDown();

    /**
     * Runs blocking work on a thread of its own, and interrupts the thread when this term has to stop. Use it in an
     * asynchronous task or with a latch. The term does not wait for the work.
     *
     * @return completes on that thread. It is cancelled if the request to stop comes before the work begins, or if the
     *     work throws an exception after that request. It fails with {@link io.quorate.SessionClosedException} if the
     *     client is closed
     */
    @ForAuthors
    CompletableFuture<Void> runOnThread(LeaseTask<? super Leadership> task);
}
