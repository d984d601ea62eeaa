package io.quorate.queue;

import io.quorate.Guard;
import io.quorate.lease.Lease.LossCause;
import io.quorate.lease.TicketLease;
import io.quorate.spi.Session;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The place of this client among the consumers of a queue, on one session: a ticket, and the tasks that it has taken.
 * Confined to the flow of the taker.
 */
final class ConsumerPlace {

    private final TicketLease ownership;
    private final Set<HeldTask> held = new LinkedHashSet<>();

    ConsumerPlace(TicketLease ownership) {
        this.ownership = ownership;
    }

    /** Returns the session, which any thread may use. */
    Session session() {
        return ownership.session();
    }

    /** Returns the ownership of the ticket, which any thread may use. */
    TicketLease ownership() {
        return ownership;
    }

    /** Returns a guard that holds while the ticket exists. */
    Guard guard() {
        return ownership.guard();
    }

    /** Returns the name of the ticket. */
    String ticket() {
        return guard().key().name();
    }

    boolean hasTasks() {
        return !held.isEmpty();
    }

    /** Returns the tasks that the backend still lists under this place. */
    List<HeldTask> tasks() {
        return List.copyOf(held);
    }

    void add(HeldTask task) {
        held.add(task);
    }

    void remove(HeldTask task) {
        held.remove(task);
    }

    /** The place is lost, and with it all tasks. */
    void lost(LossCause cause) {
        List<HeldTask> all = List.copyOf(held);
        held.clear();
        all.forEach(task -> task.lost(cause));
    }
}
