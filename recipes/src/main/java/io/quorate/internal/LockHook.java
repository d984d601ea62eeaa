package io.quorate.internal;

import java.util.function.Supplier;

/**
 * Lets a framework act on the caller's thread around each blocking acquisition of one client. The Spring starter
 * refreshes the entities that the thread has read before the lock. Thread-safe.
 */
public final class LockHook {

    private volatile Supplier<Runnable> action = () -> () -> {};

    /** Creates a hook that does nothing. */
    public LockHook() {}

    /** Sets the action that {@link #beforeWaiting()} calls. */
    public void set(Supplier<Runnable> action) {
        this.action = action;
    }

    /** Returns the step to run after the grant. If that step throws, the caller releases the lease. */
    public Runnable beforeWaiting() {
        return action.get();
    }
}
