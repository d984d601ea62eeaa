package io.quorate.config.internal.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.QuorateException;
import io.quorate.config.ConfigEntries;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigSnapshot;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.config.InvalidConfigException;
import io.quorate.config.UpdateParts;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.testing.ModelFixture;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Data of other programs, damaged data and data of a newer version of Quorate, at every place that belongs to a
 * configuration: it never becomes current, and nothing breaks on it.
 */
final class ForeignDataTest {

    private static final Key ROOT = Key.of("/config/shop");
    private static final Key HEAD = ROOT.child(".head");

    record Limit(int max) {}

    private final ModelFixture model = new ModelFixture(1, Duration.ZERO);
    private final Quorate client = model.await(Quorate.builder()
            .sessionTimeout(model.sessionTimeout())
            .callbackExecutor(Runnable::run)
            .openAsync(model.backend()));
    private final Session session = model.await(client.context().session());
    private final ConfigPublisher publisher = client.configPublisher("shop");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "quorate configuration 2\nlast=2\nhistory=2\nlimit=20\n",
                "quorate configuration 17\r\n",
                "quorate configuration 1\n",
                "quorate configuration 1\nlast=2\nhistory=two\nlimit=20\n",
                "quorate configuration 1\nlast=2\nhistory=-3\nlimit=20\n",
                "quorate configuration 1\nlast=2\nhistory=3\nlimit=20\n",
                "quorate configuration 1\nlast=2\nhistory=\nlimit=20\n",
                "quorate configuration 1\nlast=2\nhistory=1\nlimit=0\n",
                "quorate configuration 1\nlast=2\nhistory=1\nlimit=20\ncanary=2\nsessions=x\n",
                "max=666"
            })
    void headThatIsNotUnderstoodIsRefusedWithItsReason(String head) {
        publish(1);
        ConfigWatcher<Limit> watcher = watch();
        Bytes good = model.await(session.get(HEAD, Read.LATEST))
                .flatMap(Entry::optionalValue)
                .orElseThrow();

        model.await(
                session.commit(Commit.builder().update(HEAD, Bytes.utf8(head)).build()));
        model.eventually(() -> watcher.rejection().isPresent(), "the state is refused");

        assertThat(watcher.current().value()).isEqualTo(new Limit(1));
        assertThat(watcher.rejection().orElseThrow().reasons())
                .singleElement()
                .asString()
                .contains("/config/shop")
                .containsAnyOf("update this program", "is damaged");
        assertThat(failureOf(publisher.publishAsync(ConfigUpdate.create().set("max", "3"))))
                .isInstanceOf(InvalidConfigException.class);
        assertThat(model.await(session.get(HEAD, Read.LATEST)).orElseThrow().value())
                .as("nothing was changed")
                .isEqualTo(Bytes.utf8(head));

        model.await(session.commit(Commit.builder().update(HEAD, good).build()));
        publish(4);
        model.eventually(() -> watcher.current().value().max() == 4, "the next publish arrives");
        close();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void foreignDataBesideTheKeysChangesNothing(long seed) {
        Random random = new Random(seed);
        publish(1);
        ConfigWatcher<Limit> watcher = watch();
        for (Key place : places()) {
            model.await(session.commit(
                    Commit.builder().create(place, foreign(random)).build()));
        }

        for (CompletableFuture<?> question : List.of(
                publisher.readAsync(),
                publisher.historyAsync(),
                publisher.statusAsync(),
                publisher.diffAsync(1, 2),
                publisher.publishAsync(ConfigUpdate.rollbackTo(3).by("ana")))) {
            Throwable failure = failureOf(question);
            assertThat(failure == null || failure instanceof QuorateException)
                    .as("%s", failure)
                    .isTrue();
        }
        // More than the history keeps, so that old records are deleted.
        for (int max = 2; max < 30; max++) {
            publish(max);
        }
        publish(30);
        model.eventually(
                () -> watcher.latest().map(ConfigSnapshot::value).orElseThrow().max() == 30, "all publishes arrive");
        assertThat(model.await(publisher.historyAsync())).hasSize(UpdateParts.DEFAULT_HISTORY);
        for (Key place : places()) {
            if (!place.startsWith(ROOT)) {
                assertThat(model.await(session.get(place, Read.LATEST)))
                        .as("%s", place)
                        .isPresent();
            }
        }
        close();
    }

    @Test
    void damagedRevisionIsSkippedAndCanBeReplaced() {
        publish(1);
        publish(2);
        model.await(session.commit(Commit.builder()
                .update(Key.of("/config-revisions/shop/2"), Bytes.utf8("torn"))
                .build()));

        ConfigWatcher<Limit> watcher = watch();

        assertThat(watcher.current().revision()).isEqualTo(1);
        assertThat(watcher.rejection().orElseThrow().reasons().get(0)).contains("damaged");
        assertThat(failureOf(publisher.publishAsync(ConfigUpdate.create().set("max", "3"))))
                .hasMessageContaining("roll back, or replace the whole configuration");
        publish(3);
        model.eventually(() -> watcher.current().value().max() == 3, "the replacement arrives");
        close();
    }

    @Test
    void configurationWithADamagedHeadCanBeDeleted() {
        publish(1);
        model.await(
                session.commit(Commit.builder().update(HEAD, Bytes.utf8("torn")).build()));

        model.await(publisher.deleteAsync());
        publish(2);

        assertThat(watch().current().revision()).isEqualTo(1);
        close();
    }

    @Test
    void startSkipsADamagedRevisionInTheHistory() {
        publish(1);
        publish(2);
        publish(3);
        model.deleteRaw(Key.of("/config-revisions/shop/2"));
        model.deleteRaw(Key.of("/config-revisions/shop/3"));

        ConfigWatcher<Limit> watcher = watch();

        assertThat(watcher.current().revision()).isEqualTo(1);
        assertThat(watcher.rejection().orElseThrow().reasons().get(0))
                .startsWith("/config-revisions/shop/3 is missing");
        assertThat(model.await(publisher.publishAsync(
                                ConfigUpdate.replaceAll(ConfigEntries.EMPTY).force()))
                        .isChange())
                .isTrue();
        close();
    }

    /** Places below each part of a configuration. Some have children, which keep their parent from being deleted. */
    private static List<Key> places() {
        List<Key> places = new ArrayList<>();
        places.add(ROOT.resolve(".foreign/max"));
        places.add(ROOT.child("max"));
        for (String part : List.of("revisions", "status")) {
            Key root = Key.of("/config-" + part).resolve("shop");
            for (String name : List.of("foreign", "07", "-1", "x-1", "orders/1", "orders/5")) {
                places.add(root.resolve(name));
            }
        }
        return places;
    }

    private static Bytes foreign(Random random) {
        List<String> headings = List.of(
                "quorate configuration revision 2",
                "quorate configuration revision 1\n",
                "quorate configuration status 2",
                "\u0000\u0016",
                "");
        byte[] heading = headings.get(random.nextInt(headings.size())).getBytes(StandardCharsets.UTF_8);
        byte[] bytes = new byte[heading.length + random.nextInt(40)];
        random.nextBytes(bytes);
        System.arraycopy(heading, 0, bytes, 0, heading.length);
        return Bytes.of(bytes);
    }

    private ConfigWatcher<Limit> watch() {
        ConfigWatcher<Limit> watcher =
                ConfigWatcher.builder("shop", Limit.class).start(client);
        model.await(watcher.awaitAsync(any -> true));
        return watcher;
    }

    private void publish(int max) {
        model.await(publisher.publishAsync(
                ConfigUpdate.replaceAll(ConfigEntries.ofText(Map.of("max", Integer.toString(max))))));
    }

    private @Nullable Throwable failureOf(CompletableFuture<?> future) {
        return model.await(future.handle((value, failure) -> failure));
    }

    private void close() {
        model.await(client.closeAsync());
        assertThat(model.time().uncaught()).isEmpty();
        model.close();
    }
}
