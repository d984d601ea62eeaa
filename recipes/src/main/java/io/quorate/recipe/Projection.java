package io.quorate.recipe;

import io.quorate.Entry;
import io.quorate.ForAuthors;
import io.quorate.Key;
import io.quorate.spi.WatchBatch;
import java.util.SortedMap;
import java.util.function.Function;

/**
 * Computes a watcher's state from the batches of a watch. Used by one thread at a time.
 *
 * @param <T> the state; immutable
 */
@ForAuthors
public interface Projection<T> {

    /** Returns the state of a key where nothing has ever been. Any thread may call it. */
    T empty();

    /**
     * Applies a batch and returns the state at its revision, or the same object as before if the batch changes nothing
     * in it. Must not throw: any client can write any data, so skip what does not decode.
     */
    T apply(WatchBatch batch);

    /**
     * Returns a projection of all recipes of one kind. It maps their names to their states, except for the empty ones.
     *
     * @param root the key above all names
     * @param projections creates the projection of one recipe from its key
     */
    static <T> Projection<SortedMap<String, T>> byName(Key root, Function<Key, Projection<T>> projections) {
        return new ProjectionByName<>(root, projections);
    }

    /** Returns a projection to the entries themselves. */
    static Projection<SortedMap<Key, Entry>> entries() {
        return new EntryProjection();
    }
}
