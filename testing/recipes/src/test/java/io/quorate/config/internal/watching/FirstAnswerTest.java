package io.quorate.config.internal.watching;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.config.ConfigSnapshot.Origin;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.DefaultValue;
import io.quorate.recipe.ModelClients;
import io.quorate.testing.AlteredBackend;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How long the typed {@code watchConfig} waits for a backend that refuses it for a second. */
final class FirstAnswerTest extends ModelClients {

    record Pool(int size) {}

    record PoolWithDefaults(@DefaultValue("3") int size) {}

    private boolean isDown = true;

    @BeforeEach
    void publish() throws InterruptedException {
        open("operator").configPublisher("pool").publish(ConfigUpdate.create().set("size", "8"));
        time().after(Duration.ofSeconds(1), () -> {
            isDown = false;
            altered.clear();
        });
    }

    @Test
    void refusedConnectionEndsTheWaitIfThereAreDefaults() throws InterruptedException {
        try (Quorate lazy = openDuringTheOutage()) {
            for (String name : List.of("pool", "cache", "limits")) {
                assertThat(lazy.watchConfig(name, PoolWithDefaults.class)
                                .current()
                                .origin())
                        .isEqualTo(Origin.DEFAULTS);
            }

            assertThat(isDown).isTrue();
        }
    }

    @Test
    void recordWithoutDefaultsWaitsForTheNextAttempts() throws InterruptedException {
        try (Quorate lazy = openDuringTheOutage()) {
            assertThat(lazy.watchConfig("pool", Pool.class).current().value().size())
                    .isEqualTo(8);
        }
    }

    @Test
    void connectedClientWaitsThroughARefusedWatch() throws InterruptedException {
        Quorate client = openAltered();
        refuseAtOnce("watch(SUBTREE)");

        assertThat(client.watchConfig("pool", PoolWithDefaults.class)
                        .current()
                        .value()
                        .size())
                .isEqualTo(8);
        assertThat(isDown).isFalse();
    }

    private Quorate openDuringTheOutage() {
        return options("lazy")
                .openLazily(AlteredBackend.intercepting(
                        fixture().backend(),
                        (target, method, arguments, call) -> method.equals("open") && isDown
                                ? CompletableFuture.failedFuture(refusal())
                                : call.get()));
    }
}
