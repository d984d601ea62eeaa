package io.quorate.barrier;

import static io.quorate.spi.kit.BackendText.printable;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.lease.TicketNote;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A barrier at one revision: a ticket (an entry that ends with its session) for each party that has arrived, and the
 * latest round, which names the tickets that entered together. From this state alone, each {@link Party} decides what
 * to do next.
 *
 * @param revision the revision of the state
 * @param roundRevision the revision at which the round was last changed
 * @param round the latest round
 * @param tickets all tickets, in the order of their creation
 */
record BarrierState(long revision, long roundRevision, Round round, List<Entry> tickets) {

    /** A party adds this {@linkplain TicketNote field} to its ticket when it has ended its work. */
    private static final String LEFT = "left";

    /** Returns the value of a ticket whose party has ended its work. */
    static Bytes left(Bytes ownerName) {
        return TicketNote.ownedBy(ownerName.utf8()).with(LEFT, "true").toBytes();
    }

    private static boolean hasLeft(Entry ticket) {
        return TicketNote.of(ticket.value()).field(LEFT).isPresent();
    }

    /** Returns the owner names of some tickets, as a part of a sentence. */
    static String owners(List<Entry> tickets) {
        return tickets.stream()
                .map(ticket -> printable(TicketNote.of(ticket.value()).owner()))
                .collect(Collectors.joining(", "));
    }

    boolean has(Key ticket) {
        return tickets.stream().anyMatch(each -> each.key().equals(ticket));
    }

    /** Returns whether the party of a ticket is asked to prove that it is alive; see {@link Namesakes}. */
    boolean isAsked(Key ticket) {
        return tickets.stream().anyMatch(each -> each.key().equals(ticket) && Namesakes.isAsked(each));
    }

    /** Returns the tickets of the latest round that exist. */
    List<Entry> entered() {
        return tickets.stream().filter(each -> round.has(each.key())).toList();
    }

    /** Returns the first ticket that waits for the next round. There must be one. */
    Entry firstWaiting() {
        return tickets.stream()
                .filter(each -> !round.has(each.key()))
                .findFirst()
                .orElseThrow();
    }

    /** Returns whether a ticket of the latest round is gone. */
    boolean isBroken() {
        return entered().size() < round.tickets().size();
    }

    /** Returns the parties of the latest round that still work. */
    List<Entry> working() {
        return entered().stream().filter(each -> !hasLeft(each)).toList();
    }

    /** Returns whether a party closes the round: all others have left, or all have left and this one was the last. */
    boolean isClosedBy(Key ticket) {
        List<Entry> working = working();
        Entry last = working.isEmpty()
                ? Collections.max(entered(), Comparator.comparingLong(Entry::modRevision))
                : working.get(0);
        return working.size() <= 1 && last.key().equals(ticket);
    }
}
