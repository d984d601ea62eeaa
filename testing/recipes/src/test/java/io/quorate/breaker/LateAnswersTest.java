package io.quorate.breaker;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Key;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import io.quorate.spi.Session;
import io.quorate.support.Gate;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.ToIntFunction;
import java.util.random.RandomGenerator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Calls that end in a later state than they began in count for nothing, except for probes that succeed.
 *
 * <p>Here such late calls lie: they succeed while the service is down, and fail while it is healthy. All other calls
 * tell the truth. So the breaker must not close while the service is down, and must not open again once it is healthy.
 */
@Gate
final class LateAnswersTest {

    private static final int SEEDS = 8;
    private static final Duration STEP = Duration.ofMillis(20);
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private enum Meanwhile {
        NOTHING_ELSE_HAPPENS,
        OVERRIDES_BEGIN_AND_END,
        INSTANCES_ARE_CUT_OFF,
        SESSIONS_EXPIRE,
        INSTANCES_ARE_SWITCHED_OFF_AND_ON,
        THE_STATE_IS_DELETED
    }

    @ParameterizedTest
    @EnumSource
    void lateAnswersNeitherOpenNorCloseABreaker(Meanwhile meanwhile) {
        for (long seed = 1; seed <= SEEDS; seed++) {
            CircuitBreakerOptions config = CircuitBreakerOptions.builder()
                    .waitDurationInOpenState(Duration.ofMillis(500))
                    .probeTimeout(Duration.ofSeconds(2))
                    .permittedNumberOfCallsInHalfOpenState((int) (1 + seed % 2))
                    .build();
            BreakerWorld.run(seed, config, world -> new Run(world, config, meanwhile).play());
        }
    }

    private static final class Run {

        private final BreakerWorld world;
        private final CircuitBreakerOptions config;
        private final Meanwhile meanwhile;
        private final RandomGenerator random;
        private final List<Instance> instances;
        private final Map<Instance, Phases> phases = new HashMap<>();
        private final Map<Instance, Phases> sharedPhases = new HashMap<>();
        private boolean healthy = true;

        /** Counts the phases of an instance: one more whenever the given text changes. */
        private static final class Phases {
            private String seen = "";
            private int count;

            int after(String now) {
                if (!now.equals(seen)) {
                    seen = now;
                    count++;
                }
                return count;
            }
        }

        Run(BreakerWorld world, CircuitBreakerOptions config, Meanwhile meanwhile) {
            this.world = world;
            this.config = config;
            this.meanwhile = meanwhile;
            this.random = world.fixture.time().random();
            this.instances = world.join(3);
            for (Instance instance : instances) {
                phases.put(instance, new Phases());
                sharedPhases.put(instance, new Phases());
            }
        }

        void play() {
            callFor(Duration.ofSeconds(2), true);
            healthy = false;
            callUntil(() -> all(CircuitBreaker.State.OPEN), "all open");
            int before = world.history.size();
            callFor(Duration.ofSeconds(25), true);
            calm();
            assertThat(world.history.subList(before, world.history.size()))
                    .as("while the service is down and %s", meanwhile)
                    .noneMatch(state -> state.circuitState().isClosed()
                            && state.circuitState().epoch() > 0);

            healthy = true;
            callUntil(() -> all(CircuitBreaker.State.CLOSED), "all close");
            int closed = world.history.size();
            callFor(Duration.ofSeconds(25), meanwhile != Meanwhile.THE_STATE_IS_DELETED);
            calm();
            assertThat(world.history.subList(closed, world.history.size()))
                    .as("once the service is healthy and %s", meanwhile)
                    .allMatch(state -> state.circuitState().isClosed());
            callUntil(() -> all(CircuitBreaker.State.CLOSED), "all are closed in the end");
        }

        private void callFor(Duration duration, boolean disturbed) {
            world.every(STEP, duration, () -> {
                if (disturbed && random.nextInt(60) == 0) {
                    disturb(instances.get(random.nextInt(instances.size())));
                }
                call();
            });
        }

        private void callUntil(BooleanSupplier condition, String what) {
            world.until(condition, what, LIMIT, this::call);
        }

        private void call() {
            for (Instance instance : instances) {
                phaseOf(instance);
                sharedPhaseOf(instance);
                instance.breaker.tryAcquirePermission().ifPresent(permission -> begin(instance, permission));
            }
        }

        /** One call in four takes long, and many of those outlive the state. */
        private void begin(Instance instance, CircuitBreaker.Permission permission) {
            boolean isProbe = !instance.is(CircuitBreaker.State.CLOSED);
            // The state of a shared probe is the shared one, whether or not its instance is cut off for a moment.
            boolean isShared = isProbe && instance.view().authority() == CircuitBreaker.Authority.CLUSTER;
            ToIntFunction<Instance> phaseNow = isShared ? this::sharedPhaseOf : this::phaseOf;
            int circuitState = phaseNow.applyAsInt(instance);
            Duration time = Duration.ofMillis(random.nextInt(4) == 0 ? random.nextInt(12_000) : random.nextInt(30));
            world.fixture.time().after(time, () -> {
                boolean late = phaseNow.applyAsInt(instance) != circuitState
                        || (isProbe && time.compareTo(config.probeTimeout()) > 0);
                instance.end(permission, late != healthy && (healthy || !isProbe));
            });
        }

        private int phaseOf(Instance instance) {
            CircuitBreaker.View view = instance.view();
            return requireNonNull(phases.get(instance)).after(view.state() + " " + sharedPhaseOf(instance));
        }

        private int sharedPhaseOf(Instance instance) {
            CircuitBreaker.View view = instance.view();
            return requireNonNull(sharedPhases.get(instance))
                    .after(view.epoch() + " " + view.override()
                            + instance.breaker.options().enabled());
        }

        private void disturb(Instance instance) {
            Session session = instance.session().orElseThrow();
            switch (meanwhile) {
                case NOTHING_ELSE_HAPPENS -> {}
                case OVERRIDES_BEGIN_AND_END -> override(instance);
                case INSTANCES_ARE_CUT_OFF -> {
                    world.fixture.cut(session);
                    later(() -> world.fixture.restore(session));
                }
                case SESSIONS_EXPIRE -> world.fixture.expire(session);
                case INSTANCES_ARE_SWITCHED_OFF_AND_ON -> {
                    instance.breaker.reconfigure(
                            config.toBuilder().enabled(false).build());
                    later(() -> instance.breaker.reconfigure(config));
                }
                case THE_STATE_IS_DELETED -> {
                    world.fixture.cut(session);
                    world.fixture.deleteRaw(Key.of("/breakers/payments/state"));
                    later(() -> world.fixture.restore(session));
                }
            }
        }

        private void override(Instance instance) {
            Duration hours = Duration.ofHours(1);
            instance.breaker.overrideAsync(
                    random.nextBoolean()
                            ? ManualOverride.forcedOpen("a try", hours)
                            : ManualOverride.disabled("a try", hours));
            later(instance.breaker::clearOverrideAsync);
        }

        private void later(Runnable end) {
            world.fixture.time().after(Duration.ofMillis(100 + random.nextInt(3_000)), end);
        }

        /** Waits until every disturbance has ended. */
        private void calm() {
            callFor(Duration.ofSeconds(4), false);
        }

        private boolean all(CircuitBreaker.State state) {
            return instances.stream()
                    .allMatch(instance ->
                            instance.is(state) && instance.view().override().isEmpty());
        }
    }
}
