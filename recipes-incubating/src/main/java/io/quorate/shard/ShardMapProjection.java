package io.quorate.shard;

import io.quorate.lease.Contender;
import io.quorate.recipe.Projection;
import io.quorate.spi.WatchBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Computes the {@link ShardMap} of one service, which says which instance owns which shard, from the batches of a
 * watch. Used by one thread at a time.
 */
final class ShardMapProjection implements Projection<ShardMap> {

    private final ShardView view;
    private ShardMap latest = empty();

    ShardMapProjection(ShardKeys keys) {
        this.view = new ShardView(keys);
    }

    @Override
    public ShardMap empty() {
        return new ShardMap(0, List.of());
    }

    @Override
    public ShardMap apply(WatchBatch batch) {
        view.apply(batch);
        // Without a plan, as after an operator has deleted it, the number of shards stays the same.
        int shards = view.plan().map(Plan::shards).orElse(latest.size());
        List<Optional<Contender>> owners = new ArrayList<>(shards);
        for (int shard = 0; shard < shards; shard++) {
            owners.add(view.owner(shard));
        }
        if (!owners.equals(latest.owners())) {
            latest = new ShardMap(batch.revision(), owners);
        }
        return latest;
    }
}
