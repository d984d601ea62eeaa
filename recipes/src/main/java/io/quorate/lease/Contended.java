package io.quorate.lease;

import io.quorate.Incubating;
import io.quorate.TimeoutExceededException;
import java.util.concurrent.CompletableFuture;

/** A lock or a semaphore whose queue can be listed, and whose holders can be asked to release it. */
public interface Contended {

    /** The maximum length, in characters, of the reason that you pass to {@link #requestRevocation}. */
    int MAX_REASON = 1000;

    /** Returns the name of the lock or semaphore. */
    String name();

    /**
     * Reads the current holders and waiters from the backend.
     *
     * @throws InterruptedException if the thread is interrupted while it waits for the answer
     * @throws TimeoutExceededException if the backend did not answer within the operation timeout of the client
     */
    QueueView view() throws InterruptedException;

    /**
     * Reads the queue as {@link #view()} does, without blocking. The future completes on the callback executor of the
     * client.
     */
    CompletableFuture<QueueView> viewAsync();

    /**
     * Asks all present holders to release their leases. A holder that has registered
     * {@link LockLease#onRevokeRequested} receives the request and decides. The caller need not wait for the lock.
     *
     * <p>A later request replaces one that its holders have not seen yet. The request ends with the session of this
     * client, or with that of a client that asks at the same moment. Keep the client open until the holders have
     * reacted.
     *
     * @param reason for the people who operate the holder; at most {@value #MAX_REASON} characters
     * @return how many holders were asked; zero if there is none. On ZooKeeper, the request may miss a holder that was
     *     granted a moment ago
     * @throws IllegalArgumentException if the reason is too long
     * @throws InterruptedException if the thread is interrupted while it waits for the answer; the holders may have
     *     been asked
     * @throws io.quorate.OutcomeUnknownException if the backend did not answer within the operation timeout of the
     *     client; the holders may have been asked
     */
    @Incubating
    int requestRevocation(String reason) throws InterruptedException;

    /** Asks all present holders to release their leases, without blocking. See {@link #requestRevocation}. */
    @Incubating
    CompletableFuture<Integer> requestRevocationAsync(String reason);
}
