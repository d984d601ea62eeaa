package io.quorate.breaker;

import io.quorate.Key;
import io.quorate.Watcher;
import io.quorate.recipe.CachingWatcher;
import io.quorate.recipe.Projection;
import io.quorate.recipe.RecipeHost;
import io.quorate.spi.WatchBatch;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/** Computes what users see of a circuit breaker. */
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
        Key all = CircuitBreaker.ROOT;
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
