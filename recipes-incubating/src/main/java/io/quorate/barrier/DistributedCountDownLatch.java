package io.quorate.barrier;

import io.quorate.BackendUnavailableException;
import io.quorate.Incubating;
import io.quorate.InvalidKeyException;
import io.quorate.Key;
import io.quorate.OutcomeUnknownException;
import io.quorate.SessionClosedException;
import io.quorate.TimeoutExceededException;
import io.quorate.recipe.RecipeHost;
import java.time.Duration;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;

/**
 * A latch between processes: it opens when each of its parts has been counted down. A latch with one part is a gate.
 *
 * <p>A part has a name and counts once, however often and by whichever client it is counted down. The backend keeps the
 * parts until {@link #reset()}, also after their clients have ended. A client that restarts therefore sees in
 * {@link #countedParts()} what is done.
 *
 * <p>Safe for use by many threads. Blocking methods throw {@link IllegalStateException} on an event loop.
 */
@Incubating
public interface DistributedCountDownLatch {

    /** The most parts that a latch can have. One commit then resets it. */
    int MAX_PARTS = 100;

    /** The key above all latches. */
    Key ROOT = Key.of("/latches");

    /**
     * Returns the latch of the given name, which all clients on the same backend and namespace share.
     *
     * @param parts how many parts open the latch, 1 to {@value #MAX_PARTS}; the same for all clients
     * @throws IllegalArgumentException if the number of parts is out of its range
     * @throws SessionClosedException if the client is closed
     */
    static DistributedCountDownLatch of(RecipeHost host, String name, int parts) {
        return new EntryLatch(host.context(), name, parts);
    }

    /** Returns the name of the latch. */
    String name();

    /**
     * Counts a part down, and waits for the confirmation at most for the operation timeout. Does nothing if the part
     * has been counted.
     *
     * @param part one key segment, such as {@code part-3}
     * @throws InvalidKeyException if the name of the part breaks the grammar of keys
     * @throws BackendUnavailableException if no session could be opened
     * @throws OutcomeUnknownException if there was no confirmation; count the part down again then
     * @throws InterruptedException if the thread is interrupted while it waits; the part may have been counted
     */
    void countDown(String part) throws InterruptedException;

    /**
     * Counts a part down without blocking, as {@link #countDown} does. The future completes on the callback executor.
     */
    CompletableFuture<Void> countDownAsync(String part);

    /**
     * Waits until all parts have been counted, at most for the given time. Returns at once if they have been. Reset the
     * latch only when no client waits any more: one that is late finds it closed.
     *
     * @param timeout how long to wait, including the round trips to the backend. If it is below 100 milliseconds, the
     *     first read may take up to the operation timeout, so that an open latch also passes with a timeout of zero
     * @throws TimeoutExceededException if the time is over; the message says how many parts are missing
     * @throws SessionClosedException if the client is closed
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    void await(Duration timeout) throws InterruptedException;

    /**
     * Returns a future that completes on the callback executor when all parts have been counted, and fails with
     * {@link SessionClosedException} if the client is closed. Cancelling it stops the waiting.
     */
    CompletableFuture<Void> awaitAsync();

    /**
     * Returns how many parts have not been counted.
     *
     * @throws BackendUnavailableException if no session could be opened
     * @throws TimeoutExceededException if the backend did not answer within the operation timeout
     * @throws InterruptedException if the thread is interrupted while it waits for the answer
     */
    int getCount() throws InterruptedException;

    /** Reads how many parts have not been counted. The future completes on the callback executor. */
    CompletableFuture<Integer> getCountAsync();

    /** Returns the names of the parts that have been counted. Fails as {@link #getCount()} does. */
    SortedSet<String> countedParts() throws InterruptedException;

    /** Reads the names of the parts that have been counted. The future completes on the callback executor. */
    CompletableFuture<SortedSet<String>> countedPartsAsync();

    /**
     * Removes all parts, so that the latch is closed and can be used again. Waits for the confirmation at most for the
     * operation timeout.
     *
     * @throws BackendUnavailableException if no session could be opened
     * @throws OutcomeUnknownException if there was no confirmation; read {@link #getCount()} before you try again
     * @throws InterruptedException if the thread is interrupted while it waits; the latch may have been reset
     */
    void reset() throws InterruptedException;

    /** Resets the latch without blocking, as {@link #reset()} does. The future completes on the callback executor. */
    CompletableFuture<Void> resetAsync();
}
