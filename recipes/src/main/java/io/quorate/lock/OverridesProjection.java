package io.quorate.lock;

import static io.quorate.recipe.RecipeRoots.SEMAPHORE_PERMITS;

import io.quorate.Key;
import io.quorate.recipe.Projection;
import io.quorate.recipe.RecipeKeys;
import io.quorate.spi.WatchBatch;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Computes the state of {@link LockWatchers#permitOverrides} from the batches of a watch. */
final class OverridesProjection implements Projection<SortedMap<String, Integer>> {

    private SortedMap<String, Integer> latest = empty();

    @Override
    public SortedMap<String, Integer> empty() {
        return Collections.emptySortedMap();
    }

    @Override
    public SortedMap<String, Integer> apply(WatchBatch batch) {
        SortedMap<String, Integer> next = new TreeMap<>(batch.initial() ? empty() : latest);
        for (WatchBatch.Change change : batch.changes()) {
            nameOf(change.key()).ifPresent(name -> {
                if (change instanceof WatchBatch.Change.Put put) {
                    next.put(name, PermitsOverride.of(put.entry()).permits());
                } else {
                    next.remove(name);
                }
            });
        }
        if (!next.equals(latest)) {
            latest = Collections.unmodifiableSortedMap(next);
        }
        return latest;
    }

    private static Optional<String> nameOf(Key key) {
        return key.equals(SEMAPHORE_PERMITS) ? Optional.empty() : RecipeKeys.nameOf(SEMAPHORE_PERMITS, key);
    }
}
