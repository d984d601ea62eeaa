package io.quorate.config.internal.publishing;

import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.SessionId;
import io.quorate.config.ConfigPublisher.Status;
import io.quorate.config.ConfigPublisher.Status.Instance;
import io.quorate.config.InvalidConfigException;
import io.quorate.config.internal.storage.ConfigStore;
import io.quorate.config.internal.storage.ConfigTree;
import io.quorate.config.internal.storage.Head;
import io.quorate.config.internal.storage.InstanceEntry;
import io.quorate.config.internal.storage.OrderlyStops;
import io.quorate.recipe.Projection;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.WatchListener;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A rollout's copy of the head and of the instances' status entries, which two watches keep up to date. It decides
 * nothing, and only data from the backend changes it. Confined to the executor of the rollout.
 */
final class RolloutView {

    private final ConfigStore store;
    private final Key marker;
    private final Executor executor;
    private final Runnable onChange;
    private final Consumer<QuorateException> onFailure;
    private final List<Watch> watches = new ArrayList<>();
    private final SortedMap<Key, InstanceEntry> instances = new TreeMap<>();

    /** All instances that were seen, for the names of those that disappear. */
    private final Set<Instance> known = new TreeSet<>(
            Comparator.comparingLong(instance -> instance.session().value()));

    private Head head = Head.NONE;

    /** How many of the two watches, on the tree and on the instances, still lack their first batch. */
    private int missingWatches = 2;

    /** The instances that have announced their shutdown, by adding their session to the marker's value. */
    private OrderlyStops stops = OrderlyStops.NONE;

    RolloutView(
            ConfigStore store, Key marker, Executor executor, Runnable onChange, Consumer<QuorateException> onFailure) {
        this.store = store;
        this.marker = marker;
        this.executor = executor;
        this.onChange = onChange;
        this.onFailure = onFailure;
    }

    void start() {
        Projection<SortedMap<Key, Entry>> tree = Projection.entries();
        follow(store.keys().root(), batch -> {
            ConfigTree next = new ConfigTree(store.keys().root(), tree.apply(batch));
            head = next.head();
            stops = next.stops(marker.name());
        });
        follow(
                store.keys().instances(),
                batch -> batch.changes().forEach(change -> {
                    instances.remove(change.key());
                    if (change instanceof WatchBatch.Change.Put put) {
                        InstanceEntry.parse(put.entry()).ifPresent(entry -> {
                            instances.put(entry.key(), entry);
                            known.add(entry.instance());
                        });
                    }
                }));
    }

    void close() {
        watches.forEach(Watch::close);
    }

    boolean isLoaded() {
        return missingWatches == 0;
    }

    Head head() {
        return head;
    }

    Stream<InstanceEntry> instances() {
        return instances.values().stream();
    }

    Collection<Instance> known() {
        return Collections.unmodifiableSet(known);
    }

    boolean hasAnnouncedStop(SessionId session) {
        return stops.contains(session);
    }

    Status status() {
        return new Status(
                head.published(),
                instances.values().stream().map(InstanceEntry::instance).toList(),
                head.canary());
    }

    /** Reads the announced stops, because the watch may not have reported the latest one yet, and then continues. */
    <T> CompletableFuture<T> afterReadingStops(Supplier<CompletableFuture<T>> next) {
        return store.tree()
                .thenComposeAsync(
                        tree -> {
                            stops = tree.stops(marker.name());
                            return next.get();
                        },
                        executor);
    }

    private void follow(Key key, Consumer<WatchBatch> view) {
        watches.add(store.session().watch(key, Watch.Scope.SUBTREE, new WatchListener() {
            @Override
            public void onBatch(WatchBatch batch) {
                executor.execute(() -> {
                    try {
                        view.accept(batch);
                    } catch (InvalidConfigException e) {
                        onEnd(e);
                    }
                    missingWatches -= batch.initial() ? 1 : 0;
                    onChange.run();
                });
            }

            @Override
            public void onEnd(QuorateException cause) {
                onFailure.accept(cause);
            }
        }));
    }
}
