package io.quorate.lease;

import io.quorate.OwnershipLostException;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Protects a resource in this process from stale holders: accepts a fencing token ({@link Lease#token()}) only if it is
 * at least the highest one seen.
 *
 * <p><b>It does not protect a database or a file that other processes write to</b>, because each process would have a
 * gate of its own. The check belongs where the resource is: a database keeps the highest token in a column and puts the
 * comparison into the update's condition, a file store into a conditional write.
 *
 * <p>Actions run one at a time. A holder may pass as often as it likes with the same token. Safe for use by many
 * threads.
 *
 * <p>The idea is from Mike Burrows, "The Chubby lock service for loosely-coupled distributed systems" (2006), section
 * 2.4.
 */
public final class FencingGate {

    private final ReentrantLock lock = new ReentrantLock();
    private long highest;

    private FencingGate(long highest) {
        this.highest = highest;
    }

    /** Returns a gate that has not seen a token. */
    public static FencingGate create() {
        return new FencingGate(Long.MIN_VALUE);
    }

    /**
     * Returns a gate that has seen the given token already: the one that was kept with the resource when it was last
     * written.
     */
    public static FencingGate resumeAt(long highestSeen) {
        return new FencingGate(highestSeen);
    }

    /**
     * Runs the action if the token is not stale. No other action passes the gate meanwhile.
     *
     * @throws OwnershipLostException if a higher token has passed; the action did not run
     * @throws Exception if the action throws it; the token counts as seen
     */
    public <T> T call(long token, Callable<T> action) throws Exception {
        lock.lock();
        try {
            admit(token);
            return action.call();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Runs the action if the token is not stale. No other action passes the gate meanwhile.
     *
     * @throws OwnershipLostException if a higher token has passed; the action did not run
     */
    public void run(long token, Runnable action) {
        lock.lock();
        try {
            admit(token);
            action.run();
        } finally {
            lock.unlock();
        }
    }

    /** Returns the highest token that has passed, or {@link Long#MIN_VALUE} if none has. */
    public long highest() {
        lock.lock();
        try {
            return highest;
        } finally {
            lock.unlock();
        }
    }

    private void admit(long token) {
        if (token < highest) {
            throw OwnershipLostException.stale(token, highest);
        }
        highest = token;
    }
}
