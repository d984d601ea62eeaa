package io.quorate.lease;

import static io.quorate.internal.Printable.printable;

import io.quorate.Incubating;
import io.quorate.Subscription;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A lock, a permit or several locks that are held. Closing the lease releases them. */
public interface LockLease extends Lease, AutoCloseable {

    /**
     * Releases the lock. Idempotent. Close a lost lease too: it keeps other clients out while its session lives, or for
     * 10 seconds after {@link #isHeld()} has returned false to the acquiring thread. Closing never affects the lease of
     * a later holder.
     *
     * <p>The lease has ended when this returns. The future completes once the next waiter can have the lock; it never
     * fails. The client repeats the removal until the backend confirms it or the session ends, which frees the lock as
     * well.
     */
    CompletableFuture<Void> closeAsync();

    /**
     * Releases the lock as {@link #closeAsync()} does, and waits for the backend, so that other clients find the lock
     * free when this returns. Never fails.
     *
     * <p>The wait lasts one second at most. There is none without a connection, on an interrupted thread, on the
     * client's event loop, or if the lock is gone already. The release then continues in the background.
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
     * A request to release a lease. The holder decides.
     *
     * @param requestedBy the owner name of the client that asks
     * @param reason why, in its words
     * @param since when the backend received the first request for this name that it still keeps, by its wall clock;
     *     for display
     */
    public record RevocationRequest(String requestedBy, String reason, Instant since) {

        /** Escapes foreign text in the name and the reason, because holders log them. */
        public RevocationRequest {
            requestedBy = printable(requestedBy);
            reason = printable(reason);
        }
    }
}
