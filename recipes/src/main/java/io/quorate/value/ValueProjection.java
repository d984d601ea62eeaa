package io.quorate.value;

import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.recipe.Projection;
import io.quorate.spi.WatchBatch;
import io.quorate.value.AtomicValue.Versioned;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;

/**
 * Computes the state that a watcher of an {@link AtomicValue} shows, from the batches of a watch on the value's entry.
 * The function {@code state} wraps the entry, or supplies the initial value if there is none.
 */
final class ValueProjection<T> implements Projection<Versioned<T>> {

    private final Projection<SortedMap<Key, Entry>> entries = Projection.entries();
    private final Key key;
    private final Function<Optional<Entry>, Versioned<T>> state;
    private SortedMap<Key, Entry> seen = entries.empty();
    private Versioned<T> latest;

    ValueProjection(Key key, Function<Optional<Entry>, Versioned<T>> state) {
        this.key = key;
        this.state = state;
        this.latest = empty();
    }

    @Override
    public Versioned<T> empty() {
        return state.apply(Optional.empty());
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public Versioned<T> apply(WatchBatch batch) {
        SortedMap<Key, Entry> now = entries.apply(batch);
        if (now != seen) {
            seen = now;
            latest = state.apply(Optional.ofNullable(now.get(key)));
        }
        return latest;
    }
}
