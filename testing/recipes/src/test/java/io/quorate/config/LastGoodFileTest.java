package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.spi.Backend;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.testing.ModelFixture;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When the last good file is used, and what gets into it. */
final class LastGoodFileTest {

    private static final String NAME = "shop";
    private static final int IN_THE_FILE = 7;
    private static final int OVERRIDDEN = 1_000;

    record Limit(int max) {}

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path directory;

    /** The published configuration may be good or bad, or there may be none. */
    @ParameterizedTest
    @ValueSource(strings = {"1", "-1", "many", ""})
    void fileIsUsedOnlyIfTheBackendIsSilentOrInvalid(String published) throws IOException {
        for (long seed = 1; seed <= 40; seed++) {
            ModelFixture model = new ModelFixture(seed, Duration.ofMillis(2));
            RandomGenerator random = model.time().random();
            Duration fallbackDelay = Duration.ofMillis(200 + random.nextInt(3_000));
            Duration silence = Duration.ofMillis(random.nextInt(6_000));
            Path path = directory.resolve("last-good-" + seed);
            new LastGoodConfig(path, NAME)
                    .write(new ConfigPublisher.Content(99, ConfigEntries.ofText(Map.of("max", "" + IN_THE_FILE))));
            publish(model, published);

            Quorate client = options(model).openLazily(silentFor(silence, model));
            List<Integer> seen = new ArrayList<>();
            limits().lastGoodFile(path)
                    .fallbackDelay(fallbackDelay)
                    .start(client)
                    .onChange(change -> seen.add(change.after().value().max()));
            model.time().advance(Duration.ofSeconds(10));

            List<Integer> expected = new ArrayList<>();
            if (silence.compareTo(fallbackDelay) > 0 || !published.equals("1")) {
                expected.add(IN_THE_FILE);
            }
            if (published.equals("1")) {
                expected.add(1);
            }
            boolean isClose = silence.minus(fallbackDelay).abs().compareTo(Duration.ofMillis(100)) < 0;
            if (!isClose) {
                assertThat(seen)
                        .as("seed %d, silent for %s, fallbackDelay %s", seed, silence, fallbackDelay)
                        .isEqualTo(expected);
            }
            model.await(client.closeAsync());
            model.close();
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
    void fileHoldsWhatWasPublishedAndNeverAnOverride(long seed) throws IOException {
        ModelFixture model = new ModelFixture(seed, Duration.ofMillis(2));
        RandomGenerator random = model.time().random();
        Path path = directory.resolve("last-good");
        Path override = directory.resolve("override");
        Quorate client = model.await(options(model).openAsync(model.backend()));
        limits().lastGoodFile(path)
                .overrideFile(override)
                .overridePollInterval(Duration.ofMillis(50))
                .start(client);
        Map<Long, ConfigEntries> published = new HashMap<>();
        for (int i = 0; i < 60; i++) {
            switch (random.nextInt(5)) {
                case 0 -> Files.writeString(override, "max=" + (OVERRIDDEN + i));
                case 1 -> Files.writeString(override, "max=-1");
                case 2 -> Files.deleteIfExists(override);
                default -> {
                    ConfigEntries entries = ConfigEntries.ofText(Map.of("max", "" + (i - 10)));
                    ConfigPublisher.Publication publication = model.await(client.configPublisher(NAME)
                            .publishAsync(ConfigUpdate.replaceAll(entries).force()));
                    published.put(publication.revision(), entries);
                }
            }
            model.time().advance(Duration.ofMillis(random.nextInt(150)));
            new LastGoodConfig(path, NAME).read().ifPresent(kept -> {
                assertThat(published).containsEntry(kept.revision(), kept.entries());
                assertThat(Integer.parseInt(kept.entries().text("max").orElseThrow()))
                        .as("good without an override")
                        .isNotNegative();
            });
        }
        Files.deleteIfExists(override);
        model.await(
                client.configPublisher(NAME).publishAsync(ConfigUpdate.create().set("max", "500")));
        model.time().advance(Duration.ofSeconds(1));
        assertThat(new LastGoodConfig(path, NAME).read().orElseThrow().entries().text("max"))
                .contains("500");
        model.await(client.closeAsync());
        model.close();
    }

    private static ConfigWatcher.Builder<Limit> limits() {
        return ConfigWatcher.builder(NAME, Limit.class).require(limit -> limit.max() >= 0, "max is negative");
    }

    private static Quorate.Builder options(ModelFixture model) {
        return Quorate.builder()
                .sessionTimeout(model.sessionTimeout())
                .callbackExecutor(model.time().newEventLoop("callbacks"));
    }

    private static void publish(ModelFixture model, String max) {
        if (!max.isEmpty()) {
            Quorate publisher = model.await(options(model).openAsync(model.newBackend()));
            model.await(publisher
                    .configPublisher(NAME)
                    .publishAsync(ConfigUpdate.create().set("max", max)));
            model.await(publisher.closeAsync());
        }
    }

    /** Returns a backend that opens its session only after a while, and says nothing until then. */
    private static Backend silentFor(Duration silence, ModelFixture model) {
        Backend backend = model.backend();
        return (Backend) Proxy.newProxyInstance(
                Backend.class.getClassLoader(), new Class<?>[] {Backend.class}, (proxy, method, arguments) -> {
                    if (!method.getName().equals("open")) {
                        return method.invoke(backend, arguments);
                    }
                    CompletableFuture<Session> opened = new CompletableFuture<>();
                    model.time()
                            .after(
                                    silence,
                                    () -> backend.open((SessionOptions) arguments[0])
                                            .whenComplete((session, failure) -> {
                                                if (failure == null) {
                                                    opened.complete(session);
                                                } else {
                                                    opened.completeExceptionally(failure);
                                                }
                                            }));
                    return opened;
                });
    }
}
