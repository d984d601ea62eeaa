package io.quorate.config.internal.watching;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.config.ConfigCodec;
import io.quorate.config.internal.binding.CheckedCodec;
import io.quorate.config.internal.storage.ConfigKeys;
import io.quorate.config.internal.storage.InstanceEntry;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.testing.RecipeContract;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The result of a health check counts only for the canary for which the check began. */
@SuppressWarnings("NullAway.Init")
final class HealthProbeTest extends RecipeContract {

    private final ModelFixture model = new ModelFixture(1, Duration.ZERO);
    private Supplier<List<String>> check = List::of;
    private int calls;
    private HealthProbe probe;

    @Override
    public BackendFixture newFixture() {
        return model;
    }

    @BeforeEach
    void followACanary() {
        Quorate client = open("a");
        Supplier<List<String>> counting = () -> {
            calls++;
            return check.get();
        };
        var settings = new ConfigSettings<>(
                "shop",
                ConfigKeys.of(client, "shop"),
                new CheckedCodec<>(ConfigCodec.raw(), List.of()),
                Optional.of(counting),
                Optional.empty(),
                Optional.empty(),
                Duration.ZERO,
                true,
                InstantSource.fixed(Instant.EPOCH));
        probe = new HealthProbe(client.context(), settings, Runnable::run, () -> {}, () -> {});
        probe.follow(Optional.of(1L));
        pass(2);
    }

    @AfterEach
    void leaveTheCanary() {
        probe.follow(Optional.empty());
    }

    @Test
    void nextCanaryMustPassItsOwnCheck() {
        assertThat(probe.state()).isEqualTo(InstanceEntry.Health.PASSED);

        probe.follow(Optional.of(2L));

        assertThat(probe.state()).isEqualTo(InstanceEntry.Health.PENDING);
    }

    @Test
    void firstFailureHoldsUntilTheCanaryEnds() {
        check = () -> List.of("no orders");
        pass(2);
        check = List::of;
        probe.follow(Optional.of(1L));
        pass(20);
        assertThat(probe.problem()).contains("is unhealthy: no orders");

        probe.follow(Optional.of(2L));

        assertThat(probe.problem()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void failureThatArrivesAfterItsCanaryIsIgnored(boolean hasSuccessor) {
        check = () -> {
            check = List::of;
            probe.follow(hasSuccessor ? Optional.of(2L) : Optional.empty());
            return List.of("no orders");
        };

        pass(2);

        assertThat(probe.problem()).isEmpty();
    }

    @Test
    void checksEndWithTheCanary() {
        probe.follow(Optional.empty());
        calls = 0;

        pass(20);

        assertThat(calls).isZero();
    }

    /** Ends between two checks. */
    private void pass(int seconds) {
        model.time().advance(Duration.ofSeconds(seconds).plusMillis(100));
    }
}
