package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.spi.Session;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.testing.RecipeContract;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Live configurations in virtual time: restarts, releases side by side, outages, and user code that fails or hangs. */
@ParameterizedClass
@MethodSource("io.quorate.support.Seeds#ofContracts")
final class ConfigDeploymentTest extends RecipeContract {

    private static final String NAME = "shop";

    record Limit(int max) {}

    /** The record of the next release, which has another component. */
    record Limits(int max, @DefaultValue("1") int min) {}

    private final ModelFixture model;

    ConfigDeploymentTest(long seed) {
        this.model = new ModelFixture(seed, Duration.ofMillis(seed % 4 * 3));
    }

    @Override
    public BackendFixture newFixture() {
        return model;
    }

    @ParameterizedTest
    @ValueSource(strings = {"codec throws", "validator throws", "validator refuses"})
    void revisionIsAdoptedOnceUserCodeWorksAgain(String fault) {
        AtomicBoolean down = new AtomicBoolean();
        ConfigCodec<Limit> codec = entries -> {
            failIf(down.get() && fault.equals("codec throws"));
            return ConfigCodec.ofRecord(Limit.class).decode(entries);
        };
        ConfigWatcher.Builder<Limit> builder = ConfigWatcher.builder(NAME, codec)
                .validator(limit -> {
                    failIf(down.get() && fault.equals("validator throws"));
                    return down.get() ? List.of("the database does not answer") : List.of();
                });
        Quorate client = open("a");
        publish(client, 1);
        ConfigWatcher<Limit> watcher = started(client, builder);
        List<ConfigWatcher.Rejection> rejections = new ArrayList<>();
        watcher.onRejection(rejections::add);

        down.set(true);
        publish(client, 2);
        pass(60);
        assertThat(watcher.current().value().max()).isEqualTo(1);
        down.set(false);
        pass(11);

        assertThat(watcher.current().value().max()).isEqualTo(2);
        assertThat(watcher.rejection()).isEmpty();
        assertThat(rejections).hasSize(1);
        assertThat(status(client).upToDate()).hasSize(1);
        assertThat(status(client).refusing()).isEmpty();
    }

    @Test
    void watcherStopsValidatingOnceItAdoptsOrCloses() {
        AtomicInteger validations = new AtomicInteger();
        Quorate client = open("a");
        publish(client, 1);
        ConfigWatcher<Limit> watcher =
                started(client, positiveLimit().require(limit -> validations.incrementAndGet() > 0, "never"));
        List<Integer> adopted = new ArrayList<>();
        watcher.onChange(change -> adopted.add(change.after().value().max()));
        publish(client, -1);
        pass(100);
        assertThat(validations).as("with growing delays").hasValueLessThan(25);

        publish(client, 2);
        pass(100);
        assertThat(adopted).containsExactly(1, 2);

        publish(client, -2);
        pass(1);
        watcher.close();
        validations.set(0);
        pass(100);
        assertThat(validations).hasValue(0);
    }

    @Test
    void instanceThatIsBehindCatchesUpAfterARollback() {
        Quorate operator = open("operator");
        long good = publish(operator, 1);
        publish(operator, -1);
        ConfigWatcher<Limit> watcher = positiveLimit().start(open("a"));
        pass(30);
        assertThat(status(operator).toString()).contains("a kept " + good + ": max is not positive");

        await(operator.configPublisher(NAME)
                .publishAsync(ConfigUpdate.rollbackTo(good).by("ana")));

        assertThat(await(watcher.awaitAsync(any -> any.revision() > good)).value())
                .isEqualTo(new Limit(1));
    }

    @Test
    void statusOfAKilledPredecessorEndsWithItsSession() {
        Quorate operator = open("operator");
        publish(operator, 1);
        Quorate killed = open("a");
        ConfigWatcher<Limit> dead = started(killed, positiveLimit());
        eventually(() -> status(operator).instances().size() == 1, "the status is published");
        Session old = session(killed);
        model.hang(old);
        dead.close();
        Quorate restarted = open("a");
        started(restarted, positiveLimit());
        publish(operator, 2);

        pass(9);

        assertThat(status(operator).instances()).isEqualTo(status(operator).upToDate());
        assertThat(status(operator).instances())
                .extracting(ConfigPublisher.Status.Instance::session)
                .containsExactly(session(restarted).id());
        model.restore(old);
    }

    @Test
    void oldReleaseIgnoresAndReportsANewKey() {
        Quorate client = open("old");
        publish(client, 1);
        ConfigWatcher<Limit> old = started(client, positiveLimit());
        ConfigWatcher<Limits> next = started(open("new"), ConfigWatcher.builder(NAME, Limits.class));

        await(client.configPublisher(NAME)
                .publishAsync(ConfigUpdate.create().set("max", "5").set("min", "2")));
        pass(1);

        assertThat(next.current().value()).isEqualTo(new Limits(5, 2));
        assertThat(old.current().value()).isEqualTo(new Limit(5));
        assertThat(status(client).upToDate())
                .extracting(ConfigPublisher.Status.Instance::ignoredKeys)
                .containsExactly(List.of("min"), List.of());
    }

    @Test
    void watcherThatMissesADeletionAdoptsTheNewTree() {
        Quorate operator = open("operator");
        await(operator.configPublisher(NAME)
                .publishAsync(ConfigUpdate.create().set("max", "5").set("min", "2")));
        Quorate client = open("a");
        ConfigWatcher<Limits> watcher = started(client, ConfigWatcher.builder(NAME, Limits.class));
        Session session = session(client);
        model.cut(session);

        model.deleteRaw(Key.of("/config/shop"));
        long revision = publish(operator, 5);
        model.restore(session);

        eventually(() -> watcher.current().revision() == revision, "the new tree arrives");
        assertThat(watcher.current().value()).isEqualTo(new Limits(5, 1));
    }

    private static ConfigWatcher.Builder<Limit> positiveLimit() {
        return ConfigWatcher.builder(NAME, Limit.class).require(limit -> limit.max() > 0, "max is not positive");
    }

    private static void failIf(boolean fails) {
        if (fails) {
            throw new IllegalStateException("the database is down");
        }
    }

    private <T> ConfigWatcher<T> started(Quorate client, ConfigWatcher.Builder<T> builder) {
        ConfigWatcher<T> watcher = builder.start(client);
        await(watcher.awaitAsync(any -> true));
        return watcher;
    }

    private long publish(Quorate client, int max) {
        return await(client.configPublisher(NAME)
                        .publishAsync(ConfigUpdate.create().set("max", "" + max).force()))
                .revision();
    }

    private ConfigPublisher.Status status(Quorate client) {
        return await(client.configPublisher(NAME).statusAsync());
    }

    private void pass(int seconds) {
        model.time().advance(Duration.ofSeconds(seconds));
    }
}
