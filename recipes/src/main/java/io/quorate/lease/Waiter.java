package io.quorate.lease;

import static java.util.Objects.requireNonNull;

import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.spi.Ticket;
import org.jspecify.annotations.Nullable;

/**
 * Waits in one queue for this process, from the request for its ticket until the grant or the end of the wait.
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

    private boolean ended;

    Waiter(Key queue, GrantRule rule) {
        this.queue = queue;
        this.rule = rule;
    }

    /** The ticket exists, and others are ahead. */
    abstract void hasToWait();

    /** Makes the ownership of the ticket, which is being granted. */
    abstract Ownership own(Ticket granted);

    /** The ticket is granted. The waiter must release the ownership. */
    abstract void granted(Ownership ownership);

    /** Another client or an operator deleted the ticket. This client can take another one. */
    abstract void removed();

    /** There will be no grant, because the session has ended or the request was refused. */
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
