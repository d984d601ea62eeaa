package io.quorate.config.internal.storage;

import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.Watcher;
import io.quorate.config.ConfigPublisher.Overview;
import io.quorate.config.ConfigPublisher.Status.Instance;
import io.quorate.recipe.CachingWatcher;
import io.quorate.recipe.Projection;
import io.quorate.recipe.RecipeHost;
import io.quorate.recipe.RecipeRoots;
import io.quorate.spi.WatchBatch;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;

/** Watches all configurations of a namespace, by their names. {@code Admin} offers these views to tools. */
public final class ConfigCatalog {

    private ConfigCatalog() {}

    /** Watches which configurations exist. */
    public static Watcher<SortedMap<String, Overview>> watchAll(RecipeHost host) {
        Overview none = new Overview(-1, 0, Optional.empty());
        return watch(
                host,
                "all configurations",
                RecipeRoots.CONFIGS,
                root -> mapped(
                        none,
                        entries -> new ConfigTree(root, entries).overview().orElse(none)));
    }

    /** Watches which instance runs which revision. */
    public static Watcher<SortedMap<String, List<Instance>>> watchAllInstances(RecipeHost host) {
        Function<SortedMap<Key, Entry>, List<Instance>> instances =
                entries -> InstanceEntry.parseAll(entries.values()).stream()
                        .map(InstanceEntry::instance)
                        .toList();
        return watch(
                host, "all instances of configurations", ConfigKeys.INSTANCES, queue -> mapped(List.of(), instances));
    }

    private static <T> Watcher<SortedMap<String, T>> watch(
            RecipeHost host, String description, Key root, Function<Key, Projection<T>> projections) {
        return CachingWatcher.start(host, description, root.toString(), root, Projection.byName(root, projections));
    }

    /** Returns a projection that computes its state from all entries of a subtree. */
    private static <T> Projection<T> mapped(T empty, Function<SortedMap<Key, Entry>, T> mapping) {
        Projection<SortedMap<Key, Entry>> entries = Projection.entries();
        return new Projection<>() {
            @Override
            public T empty() {
                return empty;
            }

            @Override
            public T apply(WatchBatch batch) {
                return mapping.apply(entries.apply(batch));
            }
        };
    }
}
