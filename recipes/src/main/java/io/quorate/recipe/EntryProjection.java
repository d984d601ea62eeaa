package io.quorate.recipe;

import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.spi.WatchBatch;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Keeps a sorted copy of all entries of a watched subtree, see {@link Projection#entries()}. Used by one thread at a
 * time.
 */
final class EntryProjection implements Projection<SortedMap<Key, Entry>> {

    private SortedMap<Key, Entry> latest = empty();

    EntryProjection() {}

    @Override
    public SortedMap<Key, Entry> empty() {
        return Collections.emptySortedMap();
    }

    @Override
    public SortedMap<Key, Entry> apply(WatchBatch batch) {
        TreeMap<Key, Entry> next = batch.initial() ? new TreeMap<>() : new TreeMap<>(latest);
        for (WatchBatch.Change change : batch.changes()) {
            if (change instanceof WatchBatch.Change.Put put) {
                next.put(put.key(), put.entry());
            } else {
                next.remove(change.key());
            }
        }
        // A new session reads everything again, mostly without a difference.
        if (!next.equals(latest)) {
            latest = Collections.unmodifiableSortedMap(next);
        }
        return latest;
    }
}
