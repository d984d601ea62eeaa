package io.quorate.inspector;

import io.quorate.Quorate;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigPublisher.Overview;
import io.quorate.config.ConfigPublisher.Revision;
import io.quorate.config.InvalidConfigException;
import io.quorate.recipe.Failures;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Caches the history and the keys of the configurations that pages show, because no watch has them. Thread-safe. */
final class ConfigDetails {

    private static final int MAX_CONFIGS = 16;

    /** A plain tree changes without a new number, and the numbers begin again after a deletion. */
    private static final Duration LIFETIME = Duration.ofMinutes(1);

    /** The history and the published keys of one configuration. */
    record Stored(List<Revision> history, List<String> keys) {}

    private record Query(Optional<Overview> head, CachedQuery<Stored> stored) {}

    private final Quorate quorate;

    /** The least recently used comes first. Guarded by this. */
    private final Map<String, Query> byName = new LinkedHashMap<>();

    ConfigDetails(Quorate quorate) {
        this.quorate = quorate;
    }

    /** Returns the details, which it reads again after a publish or a withdrawal. */
    Stored of(String name, Optional<Overview> head) throws InterruptedException {
        CachedQuery<Stored> stored = query(name, head);
        stored.await();
        return stored.known().orElseThrow();
    }

    private synchronized CachedQuery<Stored> query(String name, Optional<Overview> head) {
        Query query = byName.remove(name);
        if (query == null || !query.head().equals(head)) {
            ConfigPublisher publisher = quorate.configPublisher(name);
            query = new Query(head, new CachedQuery<>(() -> read(publisher), LIFETIME));
        }
        byName.put(name, query);
        if (byName.size() > MAX_CONFIGS) {
            byName.remove(byName.keySet().iterator().next());
        }
        return query.stored();
    }

    private static CompletableFuture<Stored> read(ConfigPublisher publisher) {
        CompletableFuture<List<String>> keys = publisher
                .readAsync()
                .thenApply(content -> List.copyOf(content.entries().keys()));
        return emptyIfDamaged(publisher.historyAsync()).thenCombine(emptyIfDamaged(keys), Stored::new);
    }

    /** The page still shows the instances of a damaged configuration. */
    private static <T> CompletableFuture<List<T>> emptyIfDamaged(CompletableFuture<List<T>> read) {
        return read.exceptionallyCompose(failure -> Failures.cause(failure) instanceof InvalidConfigException
                ? CompletableFuture.completedFuture(List.of())
                : CompletableFuture.failedFuture(failure));
    }
}
