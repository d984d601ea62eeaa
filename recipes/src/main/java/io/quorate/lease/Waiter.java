package io.quorate.lease;

import static java.util.Objects.requireNonNull;

import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.spi.Ticket;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One acquisition's wait in one lock queue, from the request for its ticket (its entry in the queue) until the grant or
 * the end of the wait. {@link Acquisition} implements the callbacks.
 *
 * <p>The {@link LocalQueue} of the queue reports what happens to it. After {@link #hasToWait()}, which may be left out,
 * exactly one of the other reports follows. Confined to the session's event loop.
 */
abstract class Waiter {

    final Key queue;
    final GrantRule rule;

    /** Cancels the request for the ticket. */
    Runnable withdrawal = () -> {};

    @Nullable
    Ticket ticket;

    /** Whether the ticket was seen over the present connection. */
    boolean seen;

    /** Completes when the ticket is gone, if the waiter has left the queue without a grant. */
    CompletableFuture<?> removal = CompletableFuture.completedFuture(null);

    private boolean ended;

    Waiter(Key queue, GrantRule rule) {
        this.queue = queue;
        this.rule = rule;
    }

    /** Called when the ticket exists, and others are ahead. */
    abstract void hasToWait();

    /** Creates the lease for the ticket, which is being granted. */
    abstract GrantedTicket own(Ticket granted);

    /** Called when the ticket is granted. The waiter must release the lease. */
    abstract void granted(GrantedTicket grantedTicket);

    /** Called when another client or an operator has deleted the ticket. This client can take another one. */
    abstract void removed();

    /** Called when there will be no grant, because the session has ended or the request was refused. */
    abstract void failed(QuorateException cause);

    /** Returns the ticket, which has arrived. */
    final Ticket ticket() {
        return requireNonNull(ticket, "ticket");
    }

    /** Marks the wait as over. Returns false if it was over before. */
    final boolean end() {
        boolean first = !ended;
        ended = true;
        return first;
    }

    final boolean isEnded() {
        return ended;
    }
}
