package io.quorate.inspector;

import io.quorate.Quorate;
import io.quorate.config.ConfigEntries;
import io.quorate.config.ConfigPublisher.Content;
import io.quorate.config.ConfigPublisher.Publication;
import io.quorate.config.ConfigPublisher.Status;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Configurations, with the instances that run them. The page shows keys and no values, which may be secrets. */
final class Configs extends Section<Configs.Config> {

    /** A publication changes the history, and the page then asks for it again. */
    private static final Duration LONG = Duration.ofDays(1);

    private final Quorate quorate;
    private final StateCache stateCache;
    private @Nullable History last;

    /** A configuration and its instances at one moment. */
    record Config(Content content, Status status) {}

    private record History(String name, long revision, CachedQuery<List<Publication>> publications) {}

    Configs(Quorate quorate, StateCache stateCache) {
        super(stateCache.configs, stateCache.configInstances);
        this.quorate = quorate;
        this.stateCache = stateCache;
    }

    @Override
    Map<String, Config> all() {
        SortedMap<String, Content> contents = stateCache.configs.all();
        SortedMap<String, List<Status.Instance>> instances = stateCache.configInstances.all();
        // Instances may wait for a configuration that was never published.
        TreeSet<String> names = new TreeSet<>(contents.keySet());
        names.addAll(instances.keySet());
        Map<String, Config> all = new LinkedHashMap<>();
        for (String name : names) {
            Content content = contents.getOrDefault(name, new Content(0, ConfigEntries.EMPTY));
            all.put(name, new Config(content, new Status(content.revision(), instances.getOrDefault(name, List.of()))));
        }
        return all;
    }

    @Override
    Optional<String> problem(Config config) {
        int refusing = config.status().refusing().size();
        int old =
                config.status().instances().size() - config.status().upToDate().size();
        if (refusing > 0) {
            return Optional.of(refusing == 1 ? "1 refuses it" : refusing + " refuse it");
        }
        return old > 0 ? Optional.of(old + " not up to date") : Optional.empty();
    }

    @Override
    void row(Config config, Map<String, Object> row) {
        row.put("revision", Long.toString(config.content().revision()));
        row.put("instances", config.status().instances().size());
        row.put("upToDate", config.status().upToDate().size());
    }

    @Override
    void details(String name, Config config, Map<String, Object> item) throws InterruptedException {
        item.put(
                "watchers",
                config.status().instances().stream()
                        .sorted(Comparator.comparingLong(Status.Instance::revision)
                                .thenComparing(Status.Instance::owner))
                        .limit(MOST)
                        .map(Configs::instance)
                        .toList());
        item.put(
                "history",
                history(name, config.content().revision()).stream()
                        .map(Configs::publication)
                        .toList());
        item.put("keys", List.copyOf(config.content().entries().keys()));
    }

    private List<Publication> history(String name, long revision) throws InterruptedException {
        CachedQuery<List<Publication>> publications;
        synchronized (this) {
            if (last == null || !last.name().equals(name) || last.revision() != revision) {
                last = new History(
                        name,
                        revision,
                        new CachedQuery<>(() -> quorate.configPublisher(name).historyAsync(), LONG));
            }
            publications = last.publications();
        }
        publications.await();
        return publications.known().orElse(List.of());
    }

    private static Map<String, Object> instance(Status.Instance instance) {
        return Map.of(
                "owner", instance.owner(),
                "revision", Long.toString(instance.revision()),
                "refuses", instance.refusal().map(Status.Refusal::reason).orElse(""));
    }

    private static Map<String, Object> publication(Publication publication) {
        return Map.of(
                "revision", Long.toString(publication.revision()),
                "author", publication.author(),
                "reason", publication.comment(),
                "at", publication.publishedAt().toEpochMilli());
    }
}
