package io.quorate.lease;

import io.quorate.ForAuthors;
import io.quorate.Key;
import io.quorate.recipe.RecipeContext;
import java.util.concurrent.CompletableFuture;

/**
 * The hold of a transaction on one exclusive lock; see {@link CallerTransactions}. It shares the ticket of the user's
 * lease, so the lock lasts until both have ended. Safe for use by many threads.
 */
@ForAuthors
public final class KeptLock {

    private final RecipeContext context;
    private final ReentrantLease lease;

    KeptLock(RecipeContext context, Key queue, ReentrantLease lease) {
        this.context = context;
        this.lease = lease;
        ThreadHolds.of(context).keep(queue, lease);
    }

    /**
     * Hands a lease from {@link WaitQueue#tryHold} over to a transaction of the calling thread, instead of closing it.
     * The queue must be exclusive, and must {@linkplain WaitQueue#ignoringTransactions ignore transactions}.
     */
    public static KeptLock takeOver(RecipeContext context, Key queue, LockLease lease) {
        return new KeptLock(context, queue, (ReentrantLease) lease);
    }

    /** Returns the client of the lock. */
    public RecipeContext context() {
        return context;
    }

    /** Returns the lease to check at the commit. The key of its guard is the ticket. */
    public Lease lease() {
        return lease;
    }

    /** Returns whether a task still runs under the lock, or the user has yet to close a lease of it. */
    public boolean isInUse() {
        return lease.isTicketInUse();
    }

    /** Ends this hold without blocking. The future completes when other clients can see the effect; it never fails. */
    public CompletableFuture<Void> release() {
        CompletableFuture<Void> released = lease.closeAsync();
        if (!lease.isTicketInUse() || lease.isTicketExclusive()) {
            return released;
        }
        // Only read leases remain, so this completes their downgrade. If that fails, other readers wait longer.
        return lease.share(TicketNote.ownedBy(context.sessionOptions().ownerName()))
                .handle((shared, failure) -> null);
    }
}
