package io.quorate.lease;

import io.quorate.spi.QueueEntry;
import io.quorate.spi.Ticket;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Indexes the tickets (queue entries) that one session has in one queue, for {@link QueueTracker}. It records three
 * facts about each ticket: whether it is <i>watched</i>; whether it is <i>listed</i>, which means that the tickets
 * ahead of it are known; and whether it is <i>certain</i>, which means that it was seen to exist after another ticket
 * last left. Only a certain ticket may be granted: any other may have been deleted unnoticed before its blocker left.
 *
 * <p>A ticket's revision is that of its creation, so revisions give the order of the queue. There may be very many
 * tickets, so no method takes time in proportion to their number unless it returns as many. Confined to the session's
 * event loop.
 */
final class OwnTickets {

    private final Map<QueueEntry, Ticket> tickets = new HashMap<>();

    /** The tickets without a watch, by their revisions. */
    private final NavigableMap<Long, QueueEntry> unwatched = new TreeMap<>();

    /** The tickets that came without a list and were not seen in the queue since, by their revisions. */
    private final NavigableMap<Long, QueueEntry> unlisted = new TreeMap<>();

    /** The tickets that were seen to be there after the last departure of another one. */
    private Set<QueueEntry> certain = new HashSet<>();

    void add(Ticket ticket) {
        tickets.put(ticket.place(), ticket);
        unwatched.put(ticket.revision(), ticket.place());
        certain.add(ticket.place());
    }

    /** Removes a ticket, and returns it, or {@code null} if it is not the session's. */
    @Nullable
    Ticket remove(QueueEntry entry) {
        Ticket ticket = tickets.remove(entry);
        if (ticket != null) {
            unwatched.remove(ticket.revision());
            unlisted.remove(ticket.revision());
            certain.remove(entry);
        }
        return ticket;
    }

    @Nullable
    Ticket get(QueueEntry entry) {
        return tickets.get(entry);
    }

    boolean contains(QueueEntry entry) {
        return tickets.containsKey(entry);
    }

    boolean isEmpty() {
        return tickets.isEmpty();
    }

    // ---- watches

    /** Returns the revision of the oldest ticket without a watch, or {@code null} if there is none. */
    @Nullable
    Long oldestUnwatched() {
        return unwatched.isEmpty() ? null : unwatched.firstKey();
    }

    /** Returns the revision of the newest ticket without a watch, or the smallest number if there is none. */
    long newestUnwatched() {
        return unwatched.isEmpty() ? Long.MIN_VALUE : unwatched.lastKey();
    }

    /** Marks a ticket as watched, and returns it; {@code null} if it was watched before. */
    @Nullable
    QueueEntry watch(long revision) {
        return unwatched.remove(revision);
    }

    // ---- lists

    /** Marks a ticket that came without a list of the tickets ahead of it. */
    void withoutList(Ticket ticket) {
        unlisted.put(ticket.revision(), ticket.place());
    }

    boolean isListed(Ticket ticket) {
        return !unlisted.containsKey(ticket.revision());
    }

    Collection<QueueEntry> unlisted() {
        return unlisted.values();
    }

    /** Returns the newest ticket without a list up to a revision, or {@code null} if there is none. */
    @Nullable
    Ticket newestUnlisted(long upTo) {
        Map.Entry<Long, QueueEntry> newest = unlisted.floorEntry(upTo);
        return newest == null ? null : tickets.get(newest.getValue());
    }

    /** Marks the tickets up to a revision as listed, and returns those that were not. */
    List<QueueEntry> listed(long upTo) {
        NavigableMap<Long, QueueEntry> older = unlisted.headMap(upTo, true);
        List<QueueEntry> listed = new ArrayList<>(older.values());
        older.clear();
        return listed;
    }

    // ---- certainty

    boolean isCertain(QueueEntry entry) {
        return certain.contains(entry);
    }

    /** Marks the session's tickets among these as seen. */
    void seen(Collection<QueueEntry> entries) {
        for (QueueEntry entry : entries) {
            if (tickets.containsKey(entry)) {
                certain.add(entry);
            }
        }
    }

    /** Marks all tickets as uncertain, because another one has left, except the confirmed ones. */
    void markUncertainExcept(Predicate<QueueEntry> isConfirmed) {
        // A new set: one from which thousands were removed would still take time in proportion to them.
        Set<QueueEntry> still = new HashSet<>();
        for (QueueEntry entry : certain) {
            if (isConfirmed.test(entry)) {
                still.add(entry);
            }
        }
        certain = still;
    }
}
