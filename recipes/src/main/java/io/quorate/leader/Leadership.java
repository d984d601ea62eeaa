package io.quorate.leader;

import io.quorate.ForAuthors;
import io.quorate.Subscription;
import io.quorate.lease.Lease;
import io.quorate.lease.LeaseTask;
import java.util.concurrent.CompletableFuture;

/**
 * One term of a leader: the time from its election until it steps down or loses the leadership.
 *
 * <p>The promises of {@link Lease} hold here as well: while {@link #isHeld()} is true, no other candidate leads, the
 * deadline is proven, and a term that is lost never comes back.
 */
public interface Leadership extends Lease {

    /** Returns the number of the term: the fencing token, greater than that of every earlier leader of this name. */
    default long term() {
        return token();
    }

    /**
     * Returns whether the work under this leadership should end: the term is over, or in an election about to be. In a
     * leader-only method of Spring, it is also true once the application shuts down.
     */
    boolean shouldStop();

    /**
     * Registers a callback for the moment from which {@link #shouldStop()} is true. The callback executor of the client
     * runs it once, before the callbacks of {@link #onLost}; at once if that moment has passed.
     *
     * @return closes to forget the callback
     */
    Subscription onStop(Runnable callback);

    /**
     * Gives up this term without closing the candidate, which joins the queue again at the end. It leads again at once
     * if no other candidate waits. Does nothing if the term is over.
     *
     * <p>A latch hands over in the call, and waits for the backend as {@link io.quorate.lease.LockLease#close()} does.
     * An election asks its task to stop, and hands over when the task has ended.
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
