package io.quorate.inspector;

import io.quorate.Quorate;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigPublisher.Canary;
import io.quorate.config.ConfigPublisher.Publication;
import io.quorate.config.ConfigPublisher.Status;
import io.quorate.config.InvalidConfigException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Caches the history and the canary of the configurations that pages show. No watch reports them, so they are read
 * again when the revision or an instance changes. Thread-safe.
 */
final class ConfigDetails {

    private static final int MAX_CONFIGS = 16;
    private static final Duration UNTIL_CHANGED = Duration.ofDays(1);

    /** If the instances of a canary are gone, none of them reports its end. */
    private static final Duration WHILE_CANARY_RUNS = Duration.ofSeconds(5);

    private record Queries(
            Status status,
            CachedQuery<List<Publication>> history,
            CachedQuery<Optional<Canary>> firstCanary,
            CachedQuery<Optional<Canary>> latestCanary) {}

    private final Quorate quorate;

    /** The least recently used comes first. Guarded by this. */
    private final Map<String, Queries> byName = new LinkedHashMap<>();

    ConfigDetails(Quorate quorate) {
        this.quorate = quorate;
    }

    List<Publication> history(String name, Status status) throws InterruptedException {
        CachedQuery<List<Publication>> history = queries(name, status).history();
        history.await();
        return history.known().orElse(List.of());
    }

    Optional<Canary> canary(String name, Status status) throws InterruptedException {
        Queries queries = queries(name, status);
        queries.firstCanary().await();
        Optional<Canary> first = queries.firstCanary().known().orElse(Optional.empty());
        return first.isEmpty() ? first : queries.latestCanary().known().orElse(first);
    }

    /** Lets the next question read the backend. */
    synchronized void forget(String name) {
        byName.remove(name);
    }

    private synchronized Queries queries(String name, Status status) {
        Queries queries = byName.remove(name);
        if (queries == null || !queries.status().equals(status)) {
            ConfigPublisher publisher = quorate.configPublisher(name);
            queries = new Queries(
                    status,
                    queries != null && queries.status().revision() == status.revision()
                            ? queries.history()
                            : new CachedQuery<>(publisher::historyAsync, UNTIL_CHANGED),
                    new CachedQuery<>(() -> readCanary(publisher), UNTIL_CHANGED),
                    new CachedQuery<>(() -> readCanary(publisher), WHILE_CANARY_RUNS));
        }
        byName.put(name, queries);
        if (byName.size() > MAX_CONFIGS) {
            byName.remove(byName.keySet().iterator().next());
        }
        return queries;
    }

    /** A damaged configuration has no canary, and the page still shows its instances. */
    private static CompletableFuture<Optional<Canary>> readCanary(ConfigPublisher publisher) {
        return publisher
                .statusAsync()
                .thenApply(Status::canary)
                .exceptionallyCompose(failure -> failure.getCause() instanceof InvalidConfigException
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : CompletableFuture.failedFuture(failure));
    }
}
