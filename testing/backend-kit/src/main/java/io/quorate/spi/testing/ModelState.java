package io.quorate.spi.testing;

import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.SessionId;
import io.quorate.spi.QueueEntry;
import io.quorate.spi.TicketName;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All that the model service stores, as of one revision. Immutable: a commit makes a new one, which is what makes
 * commits atomic and snapshots true.
 *
 * <p>Keys are absolute, whatever the namespace of the session that asks.
 *
 * @param revision the revision of the last commit
 * @param entries what is stored
 * @param containers the keys among them that were created implicitly for a queue and go away once they are empty
 * @param sequences for each queue, the sequence number of its next ticket
 */
record ModelState(long revision, NavigableMap<Key, Entry> entries, Set<Key> containers, Map<Key, Integer> sequences) {

    static final ModelState EMPTY = new ModelState(0, new TreeMap<>(), Set.of(), Map.of());

    ModelState {
        entries = Collections.unmodifiableNavigableMap(new TreeMap<>(entries));
        containers = Set.copyOf(containers);
        sequences = Map.copyOf(sequences);
    }

    Draft draft() {
        return new Draft(this);
    }

    @Nullable
    Entry entry(Key key) {
        return entries.get(key);
    }

    boolean exists(Key key) {
        return key.isRoot() || entries.containsKey(key);
    }

    /** The children in creation order; those of one commit in the order of their keys. */
    List<Entry> children(Key parent) {
        return near(entries, parent)
                .filter(entry -> entry.key().isChildOf(parent))
                .sorted(Comparator.comparingLong(Entry::createRevision).thenComparing(Entry::key))
                .toList();
    }

    /** The tickets of a queue, first come first. */
    List<QueueEntry> tickets(Key queue) {
        return children(queue).stream()
                .flatMap(entry -> place(entry.key()).stream())
                .sorted(Comparator.comparing(QueueEntry::name, TicketName.FIFO))
                .toList();
    }

    List<Key> ownedBy(SessionId session) {
        return entries.values().stream()
                .filter(entry -> session.equals(entry.owner()))
                .map(Entry::key)
                .toList();
    }

    /** Returns the entries that a watch observes. */
    NavigableMap<Key, Entry> view(Key key, Watch.Scope scope) {
        NavigableMap<Key, Entry> view = new TreeMap<>();
        near(entries, key)
                .filter(entry -> isInScope(entry.key(), key, scope))
                .forEach(entry -> view.put(entry.key(), entry));
        return view;
    }

    /**
     * Returns the entry of a key, all below it, and neighbours whose path begins in the same way, as that of
     * {@code /a-b} and {@code /a}.
     */
    private static Stream<Entry> near(NavigableMap<Key, Entry> entries, Key key) {
        return entries.tailMap(key, true).values().stream()
                .takeWhile(entry -> entry.key().toString().startsWith(key.toString()));
    }

    static boolean isInScope(Key changed, Key key, Watch.Scope scope) {
        return switch (scope) {
            case ENTRY -> changed.equals(key);
            case SUBTREE -> changed.startsWith(key);
            case QUEUE -> changed.isChildOf(key) && place(changed).isPresent();
        };
    }

    /** Returns the changes between two views. Two entries are equal if both their revisions are. */
    static List<WatchBatch.Change> changes(Map<Key, Entry> before, Map<Key, Entry> after, Watch.Scope scope) {
        Collection<Key> keys = new TreeSet<>(before.keySet());
        keys.addAll(after.keySet());
        List<WatchBatch.Change> changes = new ArrayList<>();
        for (Key key : keys) {
            change(key, before.get(key), after.get(key), scope).ifPresent(changes::add);
        }
        return changes;
    }

    /** Returns what a watch shows of the change of an entry: nothing, if both revisions stayed the same. */
    static Optional<WatchBatch.Change> change(
            Key key, @Nullable Entry before, @Nullable Entry after, Watch.Scope scope) {
        if (scope == Watch.Scope.QUEUE) {
            QueueEntry place = place(key).orElseThrow();
            if (before == null) {
                return Optional.of(new WatchBatch.Change.Joined(place));
            }
            return after == null ? Optional.of(new WatchBatch.Change.Left(place)) : Optional.empty();
        }
        if (after == null) {
            return Optional.of(new WatchBatch.Change.Removed(key));
        }
        return isSame(before, after) ? Optional.empty() : Optional.of(new WatchBatch.Change.Put(after));
    }

    private static boolean isSame(@Nullable Entry before, Entry after) {
        return before != null
                && before.createRevision() == after.createRevision()
                && before.modRevision() == after.modRevision();
    }

    static Optional<QueueEntry> place(Key key) {
        return TicketName.parse(key.name()).map(name -> new QueueEntry(key, name));
    }

    /**
     * Returns the keys of the entries that a commit created, replaced or removed. It keeps the objects of all others.
     */
    static SortedSet<Key> differences(ModelState before, ModelState after) {
        Set<Entry> removed = Collections.newSetFromMap(new IdentityHashMap<>());
        removed.addAll(before.entries.values());
        SortedSet<Key> differences = new TreeSet<>();
        for (Entry entry : after.entries.values()) {
            if (!removed.remove(entry)) {
                differences.add(entry.key());
            }
        }
        removed.forEach(entry -> differences.add(entry.key()));
        return differences;
    }

    /** A state that is being changed into the next one. */
    static final class Draft {

        final NavigableMap<Key, Entry> entries;
        final Set<Key> containers;
        final Map<Key, Integer> sequences;

        private Draft(ModelState state) {
            entries = new TreeMap<>(state.entries);
            containers = new TreeSet<>(state.containers);
            sequences = new HashMap<>(state.sequences);
        }

        boolean hasChildren(Key parent) {
            return near(entries, parent).anyMatch(entry -> entry.key().isChildOf(parent));
        }

        void remove(Key key) {
            entries.remove(key);
            containers.remove(key);
            sequences.remove(key);
        }

        ModelState finish(long revision) {
            return new ModelState(revision, entries, containers, sequences);
        }
    }
}
