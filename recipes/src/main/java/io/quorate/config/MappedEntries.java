package io.quorate.config;

import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.recipe.Projection;
import io.quorate.spi.WatchBatch;
import java.util.SortedMap;
import java.util.function.Function;

/** Computes a state from all entries of a subtree. */
final class MappedEntries<T> implements Projection<T> {

    private final Projection<SortedMap<Key, Entry>> entries = Projection.entries();
    private final T empty;
    private final Function<SortedMap<Key, Entry>, T> mapping;

    MappedEntries(T empty, Function<SortedMap<Key, Entry>, T> mapping) {
        this.empty = empty;
        this.mapping = mapping;
    }

    @Override
    public T empty() {
        return empty;
    }

    @Override
    public T apply(WatchBatch batch) {
        return mapping.apply(entries.apply(batch));
    }
}
