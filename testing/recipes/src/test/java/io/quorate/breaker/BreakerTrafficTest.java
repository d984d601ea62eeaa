package io.quorate.breaker;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.breaker.CircuitBreaker.State;
import io.quorate.spi.testing.VirtualTime;
import io.quorate.support.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** With the default options, a breaker opens and closes at any traffic. */
final class BreakerTrafficTest {

    private static final CircuitBreakerOptions DEFAULTS =
            CircuitBreakerOptions.builder().build();
    private static final int[] PAUSES_MILLIS = {100, 700, 2_000, 4_000, 8_000, 30_000, 60_000};

    private BreakerWorld world = new BreakerWorld(1, DEFAULTS);
    private final List<Caller> callers = new ArrayList<>();
    private Predicate<Caller> succeeds = caller -> true;
    private Duration responseTime = Duration.ofMillis(5);

    /** An instance that makes some calls at once, at regular times. */
    private final class Caller {
        final Instance instance = world.join("i" + callers.size());
        final Duration pause;
        final int burst;
        boolean isCalling = true;
        int made;
        int rejected;

        Caller(long pauseMillis, int burst, boolean isAligned) {
            this.pause = Duration.ofMillis(pauseMillis);
            this.burst = burst;
            callers.add(this);
            long toNext = pause.toNanos() - Math.floorMod(time().ticker().nanos(), pause.toNanos());
            time().after(Duration.ofNanos(isAligned ? toNext : time().random().nextLong(pause.toNanos())), this::call);
        }

        private void call() {
            time().after(pause, this::call);
            boolean outcome = succeeds.test(this);
            for (int i = 0; isCalling && i < burst; i++) {
                world.begin(instance)
                        .ifPresentOrElse(
                                call -> {
                                    made++;
                                    time().after(responseTime, () -> call.end(outcome));
                                },
                                () -> rejected++);
            }
        }
    }

    static LongStream seeds() {
        return Seeds.stream(400);
    }

    /** Instances call at different rates, some in bursts or at the same moment, and sessions expire meanwhile. */
    @ParameterizedTest
    @MethodSource("seeds")
    void breakerClosesWithinTenSecondsOrTwoCallsOfEach(long seed) {
        world = new BreakerWorld(seed, DEFAULTS);
        RandomGenerator random = time().random();
        boolean isAligned = random.nextBoolean();
        int fastest = random.nextInt(PAUSES_MILLIS.length);
        int slowest = random.nextInt(fastest, PAUSES_MILLIS.length);
        for (int i = random.nextInt(8); i >= 0; i--) {
            new Caller(PAUSES_MILLIS[random.nextInt(fastest, slowest + 1)], 1 + 3 * random.nextInt(2), isAligned);
        }
        Duration pause = callers.stream()
                .map(caller -> caller.pause)
                .max(Duration::compareTo)
                .orElseThrow();
        succeeds = caller -> false;
        await(() -> world.history.size() > 1, pause.multipliedBy(21).plusSeconds(3));
        world.fixture.expire(callers.get(0).instance.session().orElseThrow());
        pass(Duration.ofMillis(10_000 + random.nextInt(60_000)));

        succeeds = caller -> true;

        await(this::areClosed, Duration.ofMillis(Math.max(10_000, 2 * pause.toMillis())));
    }

    @ParameterizedTest
    @CsvSource({"1, 200, 5", "3, 2000, 5", "8, 10000, 10000", "20, 30000, 5"})
    void mostCallsSpareADeadService(int instances, int pauseMillis, int responseMillis) {
        start(instances, pauseMillis);
        succeeds = caller -> false;
        responseTime = Duration.ofMillis(responseMillis);

        pass(Duration.ofMinutes(10));

        assertThat(callers.stream().mapToInt(caller -> caller.made).sum()).isLessThan(rejected() * 2 / 3);
    }

    @Test
    void serviceThatIsSlowerThanTheProbeTimeoutClosesTheBreaker() {
        start(4, 1_000);
        succeeds = caller -> false;
        pass(Duration.ofSeconds(30));

        succeeds = caller -> true;
        responseTime = Duration.ofSeconds(12);

        await(this::areClosed, Duration.ofSeconds(5 + 1 + 12 + 1));
    }

    @Test
    void callsThatNeverEndCountAsSlow() {
        world = new BreakerWorld(
                1,
                DEFAULTS.toBuilder()
                        .slowCallDurationThreshold(Duration.ofSeconds(2))
                        .build());
        responseTime = Duration.ofDays(1);
        start(2, 100);

        await(() -> world.history.size() > 1, Duration.ofSeconds(7));
    }

    @Test
    void failuresBelowTheThresholdRejectNothing() {
        start(5, 50);
        pass(Duration.ofSeconds(5));
        succeeds = caller -> time().random().nextInt(100) >= 20;

        pass(Duration.ofMinutes(2));

        assertThat(rejected()).isZero();
    }

    /** The busy instance fails each round of probes long before the other one calls. */
    @Test
    void busyInstanceThatStaysBrokenDoesNotBlockARareOne() {
        new Caller(50, 1, false);
        Caller rare = new Caller(30_000, 1, false);
        succeeds = caller -> false;
        pass(Duration.ofMinutes(3));
        assertThat(rare.rejected).isPositive();
        rare.rejected = 0;

        succeeds = caller -> caller == rare;

        pass(Duration.ofMinutes(10));
        assertThat(rare.rejected).isLessThanOrEqualTo(1);
    }

    @Test
    void healthyInstanceKeepsItsVoteBetweenItsBursts() {
        Caller healthy = new Caller(200, 1, false);
        new Caller(200, 1, false);

        for (int burst = 0; burst < 20; burst++) {
            healthy.isCalling = true;
            pass(Duration.ofSeconds(12));
            succeeds = burst == 0 ? succeeds : caller -> caller == healthy;
            healthy.isCalling = false;
            pass(Duration.ofSeconds(30 - burst / 4));
        }

        assertThat(world.history).hasSize(1);
    }

    @Test
    void instancesThatStopCallingReturnTheirPermits() {
        start(3, 8_000);
        succeeds = caller -> false;
        pass(Duration.ofMinutes(2));
        callers.forEach(caller -> caller.isCalling = false);
        pass(Duration.ofMinutes(1));
        succeeds = caller -> true;

        Caller late = new Caller(30_000, 1, false);

        await(this::areClosed, Duration.ofSeconds(62));
        assertThat(late.rejected).isLessThanOrEqualTo(1);
    }

    private void start(int instances, int pauseMillis) {
        for (int i = 0; i < instances; i++) {
            new Caller(pauseMillis, 1, false);
        }
    }

    private int rejected() {
        return callers.stream().mapToInt(caller -> caller.rejected).sum();
    }

    private boolean areClosed() {
        return callers.stream().allMatch(caller -> caller.instance.breaker.state() == State.CLOSED);
    }

    private void await(BooleanSupplier condition, Duration limit) {
        assertThat(time().runUntil(condition, limit))
                .as(() -> "within " + limit + ", with the pauses "
                        + callers.stream().map(caller -> caller.pause).toList())
                .isTrue();
        world.holds();
    }

    private void pass(Duration duration) {
        world.every(Duration.ofMillis(250), duration, () -> {});
    }

    private VirtualTime time() {
        return world.fixture.time();
    }
}
