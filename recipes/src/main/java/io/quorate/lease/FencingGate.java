package io.quorate.lease;

import io.quorate.OwnershipLostException;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Protects a resource in this process against late writes from a holder that has lost its lock. The gate remembers the
 * highest {@linkplain Lease#token() fencing token} that it has seen, and refuses smaller tokens.
 *
 * <pre>{@code
 * FencingGate gate = FencingGate.create(); // Keep one gate for each resource.
 * quorate.lock("printer").run(lease -> gate.run(lease.token(), () -> printLabel()));
 * }</pre>
 *
 * <p><b>A gate does not protect a database or a file that other processes write to</b>, because each process would have
 * its own gate. Such a resource must check the token itself. In a database, store the highest token in a column, and
 * compare it with your token in the {@code WHERE} clause of each update. In a file store, use a conditional write.
 *
 * <p>The gate is thread-safe, and runs one action at a time. A holder can use the same token any number of times.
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
     * Returns a gate that refuses tokens below the given one. After a restart, pass the token that you stored with the
     * last write to the resource.
     */
    public static FencingGate resumeAt(long highestSeen) {
        return new FencingGate(highestSeen);
    }

    /**
     * Runs the action and returns its result, unless the gate has seen a higher token. Other actions wait meanwhile.
     *
     * @throws OwnershipLostException if the gate has seen a higher token; the action did not run
     * @throws Exception if the action throws it; the gate still remembers the token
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
     * Runs the action, unless the gate has seen a higher token. Other actions wait meanwhile.
     *
     * @throws OwnershipLostException if the gate has seen a higher token; the action did not run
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

    /** Returns the highest token that the gate has seen, or {@link Long#MIN_VALUE} if it has seen none. */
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
