package io.quorate.lease;

import io.quorate.Entry;
import io.quorate.SessionId;
import io.quorate.lease.GrantRule.Decision;
import io.quorate.lease.GrantRule.QueueState;
import io.quorate.spi.QueueEntry;
import io.quorate.spi.TicketName;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A snapshot of the holders and waiters of a lock, a semaphore or a leader election. Use it only for display, because
 * the queue may have changed since it was read.
 *
 * @param holders the holders, in the order of their arrival; in an election, the only holder is the leader
 * @param waiters the waiters, the next one first
 */
public record QueueView(List<Contender> holders, List<Contender> waiters) {

    /** Copies the lists. */
    public QueueView {
        holders = List.copyOf(holders);
        waiters = List.copyOf(waiters);
    }

    /**
     * Separates the holders of a queue from its waiters.
     *
     * @param entries the children of the queue, in order
     * @param setting the entry on which the rule depends, if there is one
     */
    static QueueView of(List<Entry> entries, Optional<Entry> setting, GrantRule rule) {
        TicketOrder ahead = new TicketOrder();
        // Behind a blocked ticket, all tickets of its session are blocked, too.
        Set<SessionId> blocked = new HashSet<>();
        Set<QueueEntry> sharing = new HashSet<>();
        List<Contender> holders = new ArrayList<>();
        List<Contender> waiters = new ArrayList<>();
        for (Entry entry : entries) {
            Optional<TicketName> name = TicketName.parse(entry.key().name());
            if (name.isEmpty()) {
                continue;
            }
            String label = name.get().label();
            boolean holds = setting.isPresent() && rule.heldBefore(entry, setting.get());
            SessionId owner = entry.owner();
            if (!holds && !blocked.contains(owner)) {
                Decision decision = rule.evaluate(new QueueState(label, ahead.all(), sharing, setting));
                holds = decision instanceof Decision.Granted;
                if (decision instanceof Decision.Blocked && owner != null) {
                    blocked.add(owner);
                }
            }
            (holds ? holders : waiters).add(Contender.of(entry, rule.mode(label), rule.permits(label)));
            QueueEntry ticket = new QueueEntry(entry.key(), name.get());
            ahead.add(ticket);
            if (TicketNote.of(entry.value()).isShared()) {
                sharing.add(ticket);
            }
        }
        return new QueueView(holders, waiters);
    }

    /** Returns the first holder, or empty if there is none. */
    public Optional<Contender> holder() {
        return holders.stream().findFirst();
    }

    /** Returns the holders, followed by the waiters. */
    public List<Contender> all() {
        return Stream.concat(holders.stream(), waiters.stream()).toList();
    }
}
