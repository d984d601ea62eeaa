package io.quorate.value;

import io.quorate.BackendUnavailableException;
import io.quorate.OutcomeUnknownException;
import io.quorate.SessionClosedException;
import io.quorate.TimeoutExceededException;
import io.quorate.recipe.RecipeHost;
import java.util.concurrent.CompletableFuture;

/**
 * A counter that all instances of your application share. The counter starts at 0, and returns to 0 if its entry in the
 * backend is deleted.
 *
 * <pre>{@code
 * DistributedAtomicLong exports = quorate.atomicLong("exports");
 * long total = exports.addAndGet(1);
 * }</pre>
 *
 * <p>The counter applies each addition only once, even if the backend's reply is lost. Many threads can add at the same
 * time: while one write is in progress, the client combines further additions into its next write.
 */
public interface DistributedAtomicLong extends AtomicValue<Long> {

    /**
     * Returns the counter with the given name. All clients on the same backend and namespace share it.
     *
     * @throws SessionClosedException if the client is closed
     */
    static DistributedAtomicLong of(RecipeHost host, String name) {
        return SharedValues.of(host).atomicLong(name);
    }

    /**
     * Adds to the counter, and returns the new value. Concurrent callers each get their own result, as if their
     * additions had happened one after the other.
     *
     * @param delta the amount to add, which may be negative
     * @throws ArithmeticException if the result would overflow a {@code long}. This addition is not applied, and
     *     concurrent additions are not affected
     * @throws TimeoutExceededException if the backend was not reached in time; the addition was not applied
     * @throws OutcomeUnknownException if it is unknown whether the addition was applied. It is applied at most once.
     *     Read the counter before you repeat the addition
     * @throws BackendUnavailableException if the backend cannot be reached; the addition was not applied
     * @throws IllegalStateException if another program has stored something that is not a number
     * @throws InterruptedException if the thread is interrupted while it waits; the addition may have been applied
     */
    long addAndGet(long delta) throws InterruptedException;

    /**
     * Runs {@link #addAndGet} without blocking. The future completes on the client's callback executor. If you cancel
     * the future or let it time out, the client discards the addition, unless it has already sent the addition to the
     * backend.
     */
    CompletableFuture<Long> addAndGetAsync(long delta);
}
