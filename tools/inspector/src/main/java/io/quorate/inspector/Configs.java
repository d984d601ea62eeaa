package io.quorate.inspector;

import io.quorate.config.ConfigEntries;
import io.quorate.config.ConfigPublisher.Canary;
import io.quorate.config.ConfigPublisher.Content;
import io.quorate.config.ConfigPublisher.Publication;
import io.quorate.config.ConfigPublisher.Status;
import io.quorate.config.ConfigSnapshot.Origin;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeSet;

/** Configurations, with the instances that run them. Any caller may ask for them, so they have no values. */
final class Configs extends Section<Configs.Config> {

    private final StateCache stateCache;

    /** A configuration and its instances at one moment. */
    record Config(Content content, Status status) {

        /** An override file hides the origin, but only a canary is newer than the published revision. */
        boolean runsCanary(Status.Instance instance) {
            return instance.origin()
                    .filter(origin -> origin == Origin.CANARY
                            || (origin == Origin.OVERRIDE_FILE && instance.revision() > content.revision()))
                    .isPresent();
        }

        boolean isBehind(Status.Instance instance) {
            return instance.revision() != content.revision() && !runsCanary(instance);
        }
    }

    Configs(StateCache stateCache) {
        super(stateCache.configs, stateCache.configInstances);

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
        long old = config.status().instances().stream().filter(config::isBehind).count();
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
        row.put(
                "onCanary",
                config.status().instances().stream().filter(config::runsCanary).count());
    }

    @Override
    void details(String name, Config config, Map<String, Object> item) throws InterruptedException {
        item.put(
                "watchers",
                config.status().instances().stream()
                        .sorted(Comparator.comparingLong(Status.Instance::revision)
                                .thenComparing(Status.Instance::owner))
                        .limit(MOST)
                        .map(instance -> instance(config, instance))
                        .toList());
        item.put(
                "history",
                stateCache.configDetails.history(name, config.status()).stream()
                        .map(Configs::publication)
                        .toList());
        item.put(
                "keys",
                config.content().entries().keys().stream()
                        .limit(ConfigValues.MAX_KEYS)
                        .toList());
        item.put("keyCount", config.content().entries().size());
        stateCache.configDetails.canary(name, config.status()).ifPresent(canary -> item.put("canary", canary(canary)));
    }

    private static Map<String, Object> canary(Canary canary) {
        return Map.of(
                "revision", Long.toString(canary.revision()),
                "instances", canary.instances().stream().limit(MOST).toList(),
                "author", canary.author(),
                "reason", canary.comment());
    }

    private static Map<String, Object> instance(Config config, Status.Instance instance) {
        return Map.of(
                "owner",
                instance.owner(),
                "revision",
                Long.toString(instance.revision()),
                "origin",
                instance.origin().map(Origin::name).orElse(""),
                "canary",
                config.runsCanary(instance),
                "behind",
                config.isBehind(instance),
                "ignores",
                instance.ignoredKeys().stream().limit(ConfigEditor.MAX_LISTED).toList(),
                "refuses",
                instance.refusal().map(Status.Refusal::reason).orElse(""));
    }

    private static Map<String, Object> publication(Publication publication) {
        return Map.of(
                "revision", Long.toString(publication.revision()),
                "author", publication.author(),
                "reason", publication.comment(),
                "at", publication.publishedAt().toEpochMilli());
    }
}
