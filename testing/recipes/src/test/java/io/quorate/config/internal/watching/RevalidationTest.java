package io.quorate.config.internal.watching;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.config.ConfigCodec;
import io.quorate.config.ConfigModel;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A watcher validates a refused revision again, with growing delays, until it adopts one or closes. */
@ParameterizedClass
@MethodSource("io.quorate.support.Seeds#ofContracts")
final class RevalidationTest extends ConfigModel {

    record Limit(int max) {}

    RevalidationTest(long seed) {
        super(seed);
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
    void rejectionCarriesTheTimeOfTheRefusal() {
        Quorate client = open("a");
        publish(client, 1);
        ConfigWatcher<Limit> watcher = started(client, positiveLimit());
        List<ConfigWatcher.Rejection> rejections = new ArrayList<>();
        watcher.onRejection(rejections::add);
        pass(60);
        Instant published = client.context().clock().instant();

        publish(client, -1);
        pass(60);

        assertThat(rejections).hasSize(1);
        assertThat(rejections.get(0).at()).isBetween(published, published.plusSeconds(1));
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
}
