package io.quorate.embedded.sim.recipes;

import io.quorate.Key;
import io.quorate.config.ConfigCodec;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigSnapshot;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.embedded.sim.SimulatedEngine;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Publishers that set three keys to one number and sometimes an additional key, or roll back a publication. Each client
 * also has a watcher.
 *
 * <p>N10: no watcher sees two numbers at once. It sees each revision exactly as committed, and its revisions increase.
 * A rollback restores the exact content. Finally all watchers see the last revision, even those whose codec failed when
 * it was published.
 */
final class ConfigWorkload implements Workload {

    private static final String NAME = "shop";
    private static final Key ROOT = Key.of("/config").resolve(NAME);
    private static final List<String> KEYS = List.of("a", "b/c", "d");

    private final SimulatedEngine engine;
    private final List<Watching> all = new ArrayList<>();

    /** The published revisions. */
    private final List<Long> published = new ArrayList<>();

    private int lastNumber;
    private long lastPublished;
    private @Nullable CompletableFuture<ConfigPublisher.Content> committed;

    ConfigWorkload(SimulatedEngine engine) {
        this.engine = engine;
    }

    /**
     * The content of a configuration.
     *
     * @param number the value of the three keys
     * @param all all keys with their values
     */
    private record Content(int number, Map<String, String> all) {}

    /** The watcher and publisher of one client. */
    private final class Watching {
        private final RecipeClient client;
        private final ConfigWatcher<Content> watcher;
        private final ConfigPublisher publisher;
        private long lastSeen = -1;

        Watching(RecipeClient client) {
            this.client = client;
            ConfigCodec<Content> codec = entries -> {
                if (client.userCode() == RecipeClient.UserCode.FAILS) {
                    throw new IllegalStateException("the codec fails");
                }
                int number = -1;
                for (String key : KEYS) {
                    int of = Integer.parseInt(entries.text(key).orElse("0"));
                    if (number >= 0 && of != number) {
                        engine.violated("OneRevision", client.name() + " sees " + entries);
                    }
                    number = of;
                }
                Map<String, String> all = new TreeMap<>();
                entries.keys().forEach(key -> all.put(key, entries.text(key).orElse("")));
                return new Content(number, all);
            };
            this.watcher = ConfigWatcher.builder(NAME, codec)
                    .publishStatus(client.release() % 2 == 0)
                    .clock(() -> Instant.ofEpochMilli(engine.now() / 1_000))
                    .start(client.quorate());
            this.publisher = client.quorate().configPublisher(NAME);
            watcher.onChange(change -> seen(change.after()));
        }

        private void seen(ConfigSnapshot<Content> snapshot) {
            client.trace(() -> "sees " + snapshot.value().number() + " of revision " + snapshot.revision());
            if (snapshot.revision() <= lastSeen) {
                engine.violated("RevisionsRise", client.name() + " sees " + snapshot + " after " + lastSeen);
            }
            lastSeen = snapshot.revision();
            Map<String, String> committed = contentAt(snapshot.revision());
            if (!committed.equals(snapshot.value().all())) {
                engine.violated(
                        "SeenIsCommitted",
                        client.name() + " sees " + snapshot + ", and revision " + snapshot.revision() + " is "
                                + committed);
            }
        }

        void publishLater() {
            client.later(250, this::publish);
        }

        private void publish() {
            if (engine.areFaultsOver() || client.isClosing()) {
                return;
            }
            if (published.size() > 1 && client.random().chance(0.2)) {
                takeBack(published.get(client.random().below(published.size())));
                return;
            }
            int number = ++lastNumber;
            ConfigUpdate update = ConfigUpdate.create();
            for (String key : KEYS) {
                update = update.set(key, Integer.toString(number));
            }
            String extra = "extra" + client.random().below(3);
            update = client.random().chance(0.4) ? update.set(extra, "x" + number) : update.remove(extra);
            if (client.random().chance(0.3)) {
                update = update.on(Math.max(0, lastSeen));
            }
            publisher.publishAsync(update).whenComplete((publication, failure) -> {
                if (publication != null) {
                    client.trace(() -> "has published " + number + " as revision " + publication.revision());
                    String committed = contentAt(publication.revision()).get(KEYS.get(0));
                    if (!Integer.toString(number).equals(committed)) {
                        engine.violated("PublishedIsCommitted", publication + " says " + committed + " for " + number);
                    }
                }
                isPublished(publication);
            });
        }

        private void takeBack(long revision) {
            publisher.rollbackToAsync(revision, client.name()).whenComplete((publication, failure) -> {
                if (publication != null) {
                    client.trace(() -> "has published revision " + revision + " again as " + publication.revision());
                    if (!contentAt(revision).equals(contentAt(publication.revision()))) {
                        engine.violated(
                                "TakenBackIsAsItWas",
                                "revision " + publication.revision() + " is "
                                        + contentAt(publication.revision()) + ", and revision " + revision
                                        + " was " + contentAt(revision));
                    }
                }
                isPublished(publication);
            });
        }

        private void isPublished(ConfigPublisher.@Nullable Publication publication) {
            if (publication != null) {
                published.add(publication.revision());
                lastPublished = Math.max(lastPublished, publication.revision());
            }
            publishLater();
        }
    }

    /** Returns the committed content of a revision. */
    private Map<String, String> contentAt(long revision) {
        Map<String, String> content = new TreeMap<>();
        String prefix = ROOT + "/";
        engine.committedBelow(ROOT, revision).forEach((key, entry) -> {
            if (entry.value() != null && !key.equals(ROOT)) {
                content.put(
                        key.toString().substring(prefix.length()), entry.value().utf8());
            }
        });
        return content;
    }

    @Override
    public void join(RecipeClient client) {
        Watching watching = new Watching(client);
        all.add(watching);
        watching.publishLater();
    }

    @Override
    public void check() {
        if (all.removeIf(watching -> !watching.client.isAlive())) {
            // The client that was asked may be dead.
            committed = null;
        }
    }

    /** Returns whether all watchers show the same revision, which is at least the last published one. */
    @Override
    public boolean hasProgressed() {
        CompletableFuture<ConfigPublisher.Content> asked = committed;
        if (asked == null) {
            if (!all.isEmpty()) {
                committed = all.get(0).publisher.currentAsync();
            }
            return all.isEmpty();
        }
        if (!asked.isDone()) {
            return false;
        }
        if (asked.isCompletedExceptionally()) {
            committed = null;
            return false;
        }
        long revision = asked.join().revision();
        boolean current = revision >= lastPublished
                && all.stream()
                        .allMatch(watching -> watching.watcher
                                        .latest()
                                        .map(ConfigSnapshot::revision)
                                        .orElse(0L)
                                == revision);
        if (!current) {
            // A publication may still have been in progress.
            committed = null;
        }
        return current;
    }

    @Override
    public String describe() {
        return "configuration: last published " + lastPublished + ", seen "
                + all.stream()
                        .map(watching -> watching.client.name() + " " + watching.lastSeen)
                        .toList();
    }
}
