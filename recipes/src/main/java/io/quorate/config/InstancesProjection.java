package io.quorate.config;

import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.config.ConfigPublisher.Status.Instance;
import io.quorate.recipe.Projection;
import io.quorate.spi.WatchBatch;
import java.util.List;
import java.util.SortedMap;

/** Computes which instances watch a configuration, and which revision each of them runs. */
final class InstancesProjection implements Projection<List<Instance>> {

    private final Projection<SortedMap<Key, Entry>> entries = Projection.entries();

    @Override
    public List<Instance> empty() {
        return List.of();
    }

    @Override
    public List<Instance> apply(WatchBatch batch) {
        return entries.apply(batch).values().stream()
                .flatMap(entry -> StatusEntry.parse(entry).stream())
                .toList();
    }
}
