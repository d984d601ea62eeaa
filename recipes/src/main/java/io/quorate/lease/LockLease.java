package io.quorate.lease;

import static io.quorate.internal.Printable.printable;

import io.quorate.Incubating;
import io.quorate.Subscription;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Your hold on a lock, on several locks, or on the permits of a semaphore. Closing the lease releases them.
 *
 * <pre>{@code
 * try (LockLease lease = quorate.lock("orders/42").acquire(Duration.ofSeconds(5))) {
 *     shipOrder(42);
 * }
 * }</pre>
 *
 * <p><b>Close the lease even if it is lost.</b> Otherwise other clients may have to wait for the lock until your
 * session ends. There is one safeguard: if the thread that acquired the lease sees {@link #isHeld()} return false, the
 * client releases the lock 10 seconds later.
 *
 * <p>With the Spring Boot starter, an exclusive lock outlasts its lease until the caller's transaction has ended. See
 * {@link Acquirable}.
 */
public interface LockLease extends Lease, AutoCloseable {

    /**
     * Releases the lock without blocking. You can close a lease more than once, and closing never affects a later
     * holder. Close the lease even if it is lost, because other clients may still be waiting for you.
     *
     * <p>When this method returns, the lease has ended. The client retries the release until the backend confirms it.
     * If the session ends first, the backend frees the lock anyway.
     *
     * @return a future that completes when the next waiter can get the lock; it never fails
     */
    CompletableFuture<Void> closeAsync();

    /**
     * Releases the lock as {@link #closeAsync()} does, and waits up to one second for the backend to confirm the
     * release. After that confirmation, other clients find the lock free. This method never throws.
     *
     * <p>This method does not wait for the confirmation if the client has no connection, the thread is interrupted, or
     * the backend has already freed the lock. Nor does it wait if you call it from the client's internal event-loop
     * thread. An unconfirmed release continues in the background.
     */
    @Override
    void close();

    /**
     * Registers a callback for revocation requests; see {@link Contended#requestRevocation}. The callback executor runs
     * it, one call at a time, at once if there is a request, and not after the lease has ended. If several requests
     * arrive in quick succession, the callback receives the last one, and perhaps earlier ones before it. The callback
     * decides whether to release.
     *
     * <p>A registration sets one watch in the backend, which ends with the lease.
     *
     * @return closes to forget the callback
     */
    @Incubating
    Subscription onRevokeRequested(Consumer<RevocationRequest> callback);

    /**
     * A request that the holder release its lease. The holder decides whether to do so.
     *
     * @param requestedBy the owner name of the client that asks
     * @param reason the reason that the asking client gave
     * @param since when the backend received the request. If the request overwrote an earlier one for the same lock,
     *     this can be the time of the earlier request. The time comes from the backend's wall clock, so use it only for
     *     display
     */
    @Incubating
    public record RevocationRequest(String requestedBy, String reason, Instant since) {

        /** Escapes unprintable characters in the name and the reason, so that you can log them safely. */
        public RevocationRequest {
            requestedBy = printable(requestedBy);
            reason = printable(reason);
        }
    }
}
