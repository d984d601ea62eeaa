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
     * Ends the fault. Only the first call has an effect.
     *
     * <p>This method waits up to 10 seconds for the running members to serve clients again. It also waits until each
     * client has reconnected or knows that its session has expired, except for clients that are still paused or cut
     * off.
     *
     * <p>This method does not wait for members or clients while another network fault between members is active, or
     * while half or more of the members are unhealthy. See {@link Faults} for the other cases in which it stops
     * waiting.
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
