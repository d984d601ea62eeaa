package io.quorate.testing.junit;

import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A failure that a test has injected with {@link Faults}. The fault lasts until you <i>heal</i> it, by calling
 * {@link #heal()} or by closing it:
 *
 * <pre>{@code
 * try (Fault outage = faults.cut(client)) {
 *     // The client cannot reach the backend here.
 * }
 * }</pre>
 *
 * <p>Faults that you do not heal are healed at the end of the test. This class is thread-safe.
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
     * Ends the fault, and waits for the backend and its clients to recover. Only the first call has an effect.
     *
     * <p>This method first waits up to 10 seconds for the ensemble's healthy members to serve clients again. If they
     * do, it then waits until each client has reconnected or has learned that its session has expired. It skips clients
     * that are still paused or cut off. If a client does not answer for 5 seconds, or a callback blocks for 1 second,
     * this method logs a warning and stops waiting for it.
     *
     * <p>Other faults that are still active can prevent the recovery. So this method does not wait for the recovery if
     * messages between members are still blocked or delayed, or if half or more of the members are unhealthy. A member
     * is unhealthy if it is stopped, is paused or has a full disk.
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
