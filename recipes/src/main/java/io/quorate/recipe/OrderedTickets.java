package io.quorate.recipe;

import io.quorate.Entry;
import io.quorate.ForAuthors;
import io.quorate.Key;
import io.quorate.internal.PersistentMap;
import io.quorate.spi.TicketName;
import io.quorate.spi.WatchBatch;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Keeps the tickets of one queue in the order of their creation, from the batches of a watch on its subtree. A ticket
 * is a child of the queue's key whose name has the form that is reserved for tickets; other entries are ignored. Used
 * by one thread at a time.
 *
 * @param <T> the decoded form of a ticket
 */
@ForAuthors
public final class OrderedTickets<T> {

    private final Key queue;
    private final Function<Entry, T> reader;

    /** The revisions at which the tickets were created. No two tickets of a queue share one. */
    private final Map<Key, Long> created = new HashMap<>();

    /** The tickets by these revisions. */
    private PersistentMap<Long, T> tickets = PersistentMap.empty();

    /** Creates an empty list. */
    public OrderedTickets(Key queue, Function<Entry, T> reader) {
        this.queue = queue;
        this.reader = reader;
    }

    /** Applies a batch and returns whether it may have changed the tickets. */
    public boolean apply(WatchBatch batch) {
        if (batch.initial()) {
            clear();
        }
        boolean changed = batch.initial();
        for (WatchBatch.Change change : batch.changes()) {
            changed |= apply(change);
        }
        return changed;
    }

    /** Applies one change and returns whether it concerns a ticket of the queue. */
    public boolean apply(WatchBatch.Change change) {
        return change instanceof WatchBatch.Change.Put put ? put(put.entry()) : remove(change.key());
    }

    /** Forgets all tickets, because a batch with the whole state follows. */
    public void clear() {
        created.clear();
        tickets = PersistentMap.empty();
    }

    private boolean put(Entry entry) {
        Key key = entry.key();
        if (!TicketName.isReserved(key.name()) || !key.isChildOf(queue)) {
            return false;
        }
        T ticket = reader.apply(entry);
        Long before = created.put(key, entry.createRevision());
        if (before != null) {
            tickets = tickets.without(before);
        }
        tickets = tickets.with(entry.createRevision(), ticket);
        return true;
    }

    private boolean remove(Key key) {
        Long before = created.remove(key);
        if (before != null) {
            tickets = tickets.without(before);
        }
        return before != null;
    }

    /** Returns the tickets as an immutable list, in constant time. */
    public List<T> list() {
        return tickets.values();
    }

    /** Returns the number of tickets. */
    public int size() {
        return tickets.size();
    }

    /** Returns the first ticket. */
    public Optional<T> first() {
        return tickets.isEmpty()
                ? Optional.empty()
                : Optional.of(tickets.values().get(0));
    }
}
