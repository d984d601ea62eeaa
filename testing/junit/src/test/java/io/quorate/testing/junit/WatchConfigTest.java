package io.quorate.testing.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.SessionClosedException;
import io.quorate.config.ConfigSnapshot.Origin;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.config.DefaultValue;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The wait of the typed {@code watchConfig} for the backend's first answer, in virtual time. */
final class WatchConfigTest {

    private static final Duration MINUTE = Duration.ofMinutes(1);

    record Pool(int size) {}

    record UsualPool(@DefaultValue("3") int size) {}

    private final VirtualEnsemble ensemble = VirtualEnsemble.start(1);
    private final VirtualClient client = ensemble.client("shop");
    private final Quorate quorate = client.quorate();

    @AfterEach
    void close() {
        ensemble.close();
    }

    private void publish(String size) throws InterruptedException {
        quorate.configPublisher("pool")
                .publish(ConfigUpdate.create().set("size", size).force());
    }

    private ConfigWatcher<Pool> watchWithoutDelay() throws InterruptedException {
        Duration before = ensemble.clock().elapsed();
        ConfigWatcher<Pool> watcher = quorate.watchConfig("pool", Pool.class);
        assertThat(ensemble.clock().elapsed().minus(before)).isLessThan(Duration.ofMillis(400));
        return watcher;
    }

    @Test
    void newestValidValueIsCurrentAtOnce() throws InterruptedException {
        publish("8");
        assertThat(watchWithoutDelay().current().value().size()).isEqualTo(8);

        publish("many");
        assertThat(watchWithoutDelay().current().value().size()).isEqualTo(8);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 3})
    void missingOrInvalidValueNeitherDelaysNorFails(int invalidRevisions) throws InterruptedException {
        for (int i = 0; i < invalidRevisions; i++) {
            publish("many " + i);
        }

        ConfigWatcher<Pool> watcher = watchWithoutDelay();

        assertThat(watcher.latest()).isEmpty();
        assertThat(watcher.rejection().isPresent()).isEqualTo(invalidRevisions > 0);
        publish("8");
        assertThat(watcher.await(MINUTE).value().size()).isEqualTo(8);
    }

    @Test
    void lazyClientStartsDuringAnOutage() throws InterruptedException {
        publish("8");
        ensemble.stop(1);
        Quorate lazy = client.builder().openLazily(client.backend());

        ConfigWatcher<UsualPool> usual = lazy.watchConfig("pool", UsualPool.class);
        ConfigWatcher<Pool> withoutDefaults = lazy.watchConfig("pool", Pool.class);

        assertThat(usual.current().origin()).isEqualTo(Origin.DEFAULTS);
        ensemble.restart(1);
        assertThat(withoutDefaults.await(MINUTE).value().size()).isEqualTo(8);
        ensemble.await(lazy.closeAsync());
    }

    @Test
    void closingClientEndsTheWait() {
        ensemble.await(quorate.context().session());
        client.hang();
        ensemble.clock().after(Duration.ofSeconds(1), quorate::closeAsync);

        assertThatThrownBy(() -> quorate.watchConfig("pool", Pool.class)).isInstanceOf(SessionClosedException.class);
    }
}
