package io.quorate.breaker.internal.sharing;

import io.quorate.Key;
import io.quorate.Watcher;
import io.quorate.breaker.BreakerSnapshot;
import io.quorate.recipe.CachingWatcher;
import io.quorate.recipe.Projection;
import io.quorate.recipe.RecipeHost;
import io.quorate.recipe.RecipeRoots;
import io.quorate.spi.WatchBatch;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Turns the batches of a watch into the snapshot of one breaker, for the tools that list all breakers. The watcher
 * calls it on one thread at a time.
 */
public final class BreakerProjection implements Projection<BreakerSnapshot> {

    private static final BreakerSnapshot NOTHING = new BreakerSnapshot(Optional.empty(), Optional.empty(), List.of());

    private final Key root;
    private BreakerEntries entries;

    private BreakerProjection(Key root) {
        this.root = root;
        this.entries = new BreakerEntries(root);
    }

    /** Watches the breakers that have recent calls or an override, by their names. Starts no breaker. */
    public static Watcher<SortedMap<String, BreakerSnapshot>> watchAll(RecipeHost host) {
        Key all = RecipeRoots.BREAKERS;
        return CachingWatcher.start(
                host, "all circuit breakers", all.toString(), all, Projection.byName(all, BreakerProjection::new));
    }

    @Override
    public BreakerSnapshot empty() {
        return NOTHING;
    }

    @Override
    public BreakerSnapshot apply(WatchBatch batch) {
        if (batch.initial()) {
            entries = new BreakerEntries(root);
        }
        entries.apply(batch, 0, 0);
        return entries.snapshot();
    }
}
