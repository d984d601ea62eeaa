package io.quorate.lease;

import io.quorate.ForAuthors;
import io.quorate.Guard;
import io.quorate.spi.Session;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The lease of one granted ticket, with the methods that a recipe needs to build its own kind of lease. See
 * {@link WaitQueue#wrapping} and {@link ForwardingLease}. Safe for use by many threads.
 */
@ForAuthors
public sealed interface TicketLease extends LockLease permits GrantedTicket, ReentrantLease {

    /** Returns the session that owns the ticket. */
    Session session();

    /** Returns why the lease has ended; empty while it has not. */
    Optional<LossCause> lossCause();

    /**
     * Returns a future that completes when the lease no longer keeps other clients out: the holder has closed it, or
     * the client has learned that the ticket is gone. It completes on any thread, where code must not block, and never
     * fails.
     */
    CompletableFuture<Void> whenVacated();

    /**
     * Ends the lease. Call it if the recipe learns of a loss first, for example from a guard that has failed. The
     * ticket stays until the lease is closed, unless the cause says that the ticket or its session is gone.
     */
    void lose(LossCause cause);

    /**
     * Marks the ticket as one that shares its grant from now on. Waiters then find it in
     * {@link GrantRule.QueueState#sharing()}. The future completes on the event loop.
     *
     * @param note replaces the note of the ticket
     */
    CompletableFuture<?> share(TicketNote note);

    /**
     * Returns a guard that holds only as long as the ticket is exactly as it was taken: not deleted, and not shared.
     */
    Guard exactGuard();
}
