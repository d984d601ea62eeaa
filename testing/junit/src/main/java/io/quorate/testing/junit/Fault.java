package io.quorate.testing.junit;

import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A fault that lasts until it is healed. {@link Faults} returns it.
 *
 * <p>The remaining faults are healed at the end of a test. Thread-safe.
 */
public final class Fault implements AutoCloseable {

    private final String description;
    private final Runnable undo;
    private final AtomicBoolean healed = new AtomicBoolean();

    Fault(String description, Runnable undo) {
        this.description = description;
        this.undo = undo;
    }

    /**
     * Ends the fault. Only the first call has an effect.
     *
     * <p>Returns when the running members serve, and the clients that are neither paused nor cut have caught up: each
     * is connected again, or knows that its session has expired. The members get 10 seconds for that. While a fault of
     * the network between members remains, or no majority is healthy, it waits for neither. {@link Faults} names the
     * other limits of the wait.
     */
    public void heal() {
        if (healed.compareAndSet(false, true)) {
            undo.run();
        }
    }

    /** The same as {@link #heal()}, for a {@code try} statement. */
    @Override
    public void close() {
        heal();
    }

    /** Returns whether the fault was healed. */
    public boolean isHealed() {
        return healed.get();
    }

    /** Returns the fault as it appears in the report of a failed test. */
    @Override
    public String toString() {
        return description;
    }
}
