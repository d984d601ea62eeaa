package io.quorate.breaker;

import io.quorate.Key;
import io.quorate.recipe.Projection;
import io.quorate.spi.WatchBatch;
import java.util.List;
import java.util.Optional;

/** Computes what users see of a circuit breaker. */
final class BreakerProjection implements Projection<BreakerSnapshot> {

    private static final BreakerSnapshot NOTHING = new BreakerSnapshot(Optional.empty(), Optional.empty(), List.of());

    private final Key root;
    private BreakerEntries entries;

    /** Creates a projection of a breaker without entries. */
    BreakerProjection(Key root) {
        this.root = root;
        this.entries = new BreakerEntries(root);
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
