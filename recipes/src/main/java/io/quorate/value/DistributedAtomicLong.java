package io.quorate.value;

import io.quorate.BackendUnavailableException;
import io.quorate.OutcomeUnknownException;
import io.quorate.SessionClosedException;
import io.quorate.TimeoutExceededException;
import io.quorate.recipe.RecipeHost;
import java.util.concurrent.CompletableFuture;

/**
 * A number that all clients of a backend share. It is 0 until it is changed, and again after its entry was deleted.
 *
 * <p>Each addition counts once, even if the reply to it is lost. While a commit is under way, the additions of one
 * client are merged into the next commit, so that many threads can add at the same time.
 */
public interface DistributedAtomicLong extends AtomicValue<Long> {

    /**
     * Returns the number of the given name, which all clients on the same backend and namespace share.
     *
     * @throws SessionClosedException if the client is closed
     */
    static DistributedAtomicLong of(RecipeHost host, String name) {
        return SharedValues.of(host).atomicLong(name);
    }

    /**
     * Adds to the number, and returns the sum. Each addition has a sum of its own, as if all had been made one after
     * the other.
     *
     * @param delta may be negative
     * @throws ArithmeticException if the sum would exceed the range of a {@code long}; this addition does not count,
     *     others do
     * @throws TimeoutExceededException if the backend was not reached in time; the addition does not count
     * @throws OutcomeUnknownException if the addition counts once or not at all; read the number before you repeat it
     * @throws BackendUnavailableException if the backend cannot be reached; the addition does not count
     * @throws IllegalStateException if another program has stored something that is not a number
     * @throws InterruptedException if the thread is interrupted while it waits; the addition may count
     */
    long addAndGet(long delta) throws InterruptedException;

    /**
     * Adds without blocking. The future completes on the callback executor. Cancelling it, or letting it time out,
     * withdraws the addition unless it was sent already.
     */
    CompletableFuture<Long> addAndGetAsync(long delta);
}
