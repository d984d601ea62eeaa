package io.quorate.queue;

import io.quorate.Guard;
import io.quorate.lease.Lease.LossCause;
import io.quorate.lease.TicketLease;
import io.quorate.spi.Session;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * This client's registration as a consumer of a task queue, and the tasks that it has taken under it. The registration
 * is a ticket: an entry that ends with the session. If the ticket is lost, so are all these tasks. Confined to the
 * serial executor of the {@link TaskTaker}.
 */
final class ConsumerTicket {

    private final TicketLease lease;
    private final Set<HeldTask> held = new LinkedHashSet<>();

    ConsumerTicket(TicketLease lease) {
        this.lease = lease;
    }

    /** Returns the session, which any thread may use. */
    Session session() {
        return lease.session();
    }

    /** Returns the lease of the ticket, which any thread may use. */
    TicketLease lease() {
        return lease;
    }

    /** Returns a guard that holds while the ticket exists. */
    Guard guard() {
        return lease.guard();
    }

    /** Returns the name of the ticket. */
    String name() {
        return guard().key().name();
    }

    boolean hasTasks() {
        return !held.isEmpty();
    }

    /** Returns the tasks that the backend still lists under this ticket. */
    List<HeldTask> tasks() {
        return List.copyOf(held);
    }

    void add(HeldTask task) {
        held.add(task);
    }

    void remove(HeldTask task) {
        held.remove(task);
    }

    /** Reports the loss of the ticket to all its tasks, and returns them to the queue. */
    void lost(LossCause cause) {
        List<HeldTask> all = List.copyOf(held);
        held.clear();
        all.forEach(task -> task.lost(cause));
        lease.closeAsync();
    }
}
