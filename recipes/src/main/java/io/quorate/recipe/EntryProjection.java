package io.quorate.recipe;

import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.internal.PersistentMap;
import io.quorate.spi.WatchBatch;
import java.util.Collections;
import java.util.Objects;
import java.util.SortedMap;

/**
 * Keeps a sorted copy of all entries of a watched subtree, see {@link Projection#entries()}. Used by one thread at a
 * time.
 */
final class EntryProjection implements Projection<SortedMap<Key, Entry>> {

    private PersistentMap<Key, Entry> entries = PersistentMap.empty();
    private SortedMap<Key, Entry> latest = empty();

    EntryProjection() {}

    @Override
    public SortedMap<Key, Entry> empty() {
        return Collections.emptySortedMap();
    }

    @Override
    public SortedMap<Key, Entry> apply(WatchBatch batch) {
        PersistentMap<Key, Entry> next = batch.initial() ? PersistentMap.empty() : entries;
        for (WatchBatch.Change change : batch.changes()) {
            next = change instanceof WatchBatch.Change.Put put
                    ? next.with(put.key(), put.entry())
                    : next.without(change.key());
        }
        if (differs(next, batch)) {
            entries = next;
            latest = Collections.unmodifiableSortedMap(next);
        }
        return latest;
    }

    private boolean differs(PersistentMap<Key, Entry> next, WatchBatch batch) {
        // A new session reads everything again, mostly without a difference.
        return next.size() != entries.size()
                || batch.changes().stream()
                        .anyMatch(change -> !Objects.equals(next.get(change.key()), entries.get(change.key())));
    }
}
