package io.quorate.breaker.internal.sharing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.breaker.CircuitBreakerOptions;
import io.quorate.recipe.RecipeRoots;
import io.quorate.support.Gate;
import io.quorate.support.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the benefits and the limits of sharing. The control is the same fleet without sharing. */
final class SharingTest {

    /** Opens early, so that most failed calls are trials. */
    private static final CircuitBreakerOptions OPTIONS =
            CircuitBreakerOptions.builder().consecutiveFailureThreshold(10).build();

    private static final Duration BUSY = Duration.ofMillis(250);
    private static final Duration RARE = Duration.ofSeconds(30);

    static LongStream seeds() {
        return Seeds.stream(160);
    }

    private static Fleet fleet(boolean isShared, int size, Duration pause, Fleet.Service service) {
        Fleet fleet = new Fleet(1, isShared, service);
        for (int i = 0; i < size; i++) {
            fleet.add(OPTIONS, pause, (double) i / size);
        }
        return fleet.start();
    }

    /** Generates instances with different options and traffic. Each waits for at least five seconds. */
    private static Fleet anyFleet(long seed, boolean isShared, Fleet.Service service) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Duration> pauses = List.of(BUSY, Duration.ofSeconds(2), Duration.ofSeconds(7), RARE);
        Duration usual = pauses.get(random.nextInt(pauses.size()));
        double spread = random.nextInt(2);
        Fleet fleet = new Fleet(seed, isShared, service);
        for (int i = 2 + random.nextInt(15); i > 0; i--) {
            CircuitBreakerOptions options = CircuitBreakerOptions.builder()
                    .failureRateThreshold(10 + random.nextInt(90))
                    .consecutiveFailureThreshold(random.nextInt(12))
                    .slidingWindowSize(5 + random.nextInt(40))
                    .waitDurationInOpenState(Duration.ofSeconds(5 + random.nextInt(10)))
                    .build();
            Duration pause = random.nextInt(4) > 0 ? usual : pauses.get(random.nextInt(pauses.size()));
            fleet.add(options, pause, spread * random.nextDouble());
        }
        return fleet.start();
    }

    @Gate
    @ParameterizedTest
    @MethodSource("seeds")
    void instanceWhoseCallsSucceedStaysClosed(long seed) {
        Fleet fleet =
                anyFleet(seed, true, (instance, second, call) -> instance > 0).runUntil(120);

        assertThat(fleet.instances.get(0).rejected).isZero();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void failureShorterThanAWaitRunsAsWithoutSharing(long seed) {
        double length = new SplittableRandom(-seed).nextDouble(4.9);
        Function<Boolean, List<Long>> rejections =
                isShared -> anyFleet(seed, isShared, (instance, second, call) -> second >= 30 && second < 30 + length)
                        .runUntil(100)
                        .instances
                        .stream()
                        .map(instance -> instance.rejected)
                        .toList();

        assertThat(rejections.apply(true)).isEqualTo(rejections.apply(false));
    }

    @Test
    void instanceAppliesOnlyItsOwnOptions() {
        Fleet fleet = new Fleet(1, true, (instance, second, call) -> call % 3 == 0)
                .add(OPTIONS.toBuilder().failureRateThreshold(80).build(), BUSY, 0)
                .add(OPTIONS.toBuilder().failureRateThreshold(20).build(), BUSY, 0.5)
                .start()
                .runUntil(300);

        assertThat(fleet.instances.get(0).rejected).isZero();
        assertThat(fleet.instances.get(1).rejected).isPositive();
    }

    @Gate
    @ParameterizedTest
    @CsvSource({
        "250, 1, 150, 10, 58",
        "250, 0, 150, 10, 58",
        "4000, 1, 330, 13, 85",
        "7000, 1, 330, 14, 87",
        "7000, 0, 330, 21, 87",
        // Calls that are more than three waits apart all pass.
        "30000, 1, 630, 0, 100"
    })
    void instancesShareTrialsAndLearnOfTheRecovery(
            int pauseMillis, int spread, int recovery, int closesWithinSeconds, int percentOfCalls) {
        Function<Boolean, Fleet> outage = isShared -> {
            Fleet fleet = new Fleet(1, isShared, (instance, second, call) -> second >= 30 && second < recovery);
            for (int i = 0; i < 20; i++) {
                fleet.add(OPTIONS, Duration.ofMillis(pauseMillis), spread * i / 20.0);
            }
            return fleet.start().runUntil(recovery + Math.max(40, 2 * closesWithinSeconds));
        };
        Fleet shared = outage.apply(true);

        assertThat(100 * shared.sum(each -> each.failed))
                .isLessThanOrEqualTo(percentOfCalls * outage.apply(false).sum(each -> each.failed));
        assertThat(shared.instances).allMatch(each -> each.lastRejection < recovery + closesWithinSeconds);
    }

    @Test
    void oneFailureDoesNotOpenBesideInstancesThatFailedForLonger() {
        // The pause is longer than one wait, but short enough for an open breaker to reject the next call.
        Fleet fleet = fleet(true, 20, Duration.ofSeconds(7), (instance, second, call) -> instance > 0 || call % 4 == 0)
                .runUntil(140);

        assertThat(fleet.instances.get(0).rejected).isZero();
    }

    @Test
    void instanceDoesNotTakeTurnsWithAZoneThatWasCutOffEarlier() {
        Function<Boolean, Long> rejected = isShared -> fleet(
                        isShared, 10, BUSY, (instance, second, call) -> instance > 0 || (second > 30 && second < 60))
                .runUntil(120)
                .instances
                .get(0)
                .goodRejected;

        assertThat(rejected.apply(true)).isEqualTo(rejected.apply(false));
    }

    @Test
    void instanceGetsItsTurnBesideOneWithAShorterWait() {
        Fleet fleet = new Fleet(1, true, (instance, second, call) -> second > 10 && (instance > 0 || second < 100))
                .add(OPTIONS.toBuilder().waitDurationInOpenState(RARE).build(), BUSY, 0)
                .add(OPTIONS, BUSY, 0.5)
                .start()
                .runUntil(300);

        assertThat(fleet.instances.get(0).lastRejection).isLessThan(100 + 2 * 30);
    }

    @Test
    void failingInstancesThatRestartDoNotKeepTheTurn() {
        Fleet fleet = fleet(true, 1, BUSY, (instance, second, call) -> instance > 0 || second < 60);
        for (int second = 0; second < 150; second += 4) {
            fleet.runUntil(second).add(OPTIONS, BUSY, 0).start();
            if (fleet.instances.size() > 4) {
                fleet.instances.get(fleet.instances.size() - 4).client.closeAsync();
            }
        }

        assertThat(fleet.instances.get(0).lastRejection).isLessThan(60 + 4 * 5);
    }

    @Test
    void instancesWithoutCallsDoNotKeepTheTurn() {
        Fleet fleet = fleet(true, 10, BUSY, (instance, second, call) -> second > 10 && second < 60)
                .runUntil(40);
        fleet.instances.stream().skip(1).forEach(each -> each.isCalling = false);

        assertThat(fleet.runUntil(120).instances.get(0).lastRejection).isLessThan(60 + 10);
    }

    @Test
    void withoutTheBackendEachInstanceMakesItsOwnTrials() {
        Fleet fleet = fleet(true, 10, BUSY, (instance, second, call) -> second > 10 && second < 60)
                .runUntil(40);
        fleet.stopBackend();

        assertThat(fleet.runUntil(120).instances).allMatch(each -> each.lastRejection < 60 + 6);
    }

    @Test
    void fleetSharesAnOutageBesideAnInstanceThatAlwaysFails() {
        Function<Boolean, Long> failed =
                isShared -> fleet(isShared, 10, BUSY, (instance, second, call) -> instance == 0 || second > 60)
                        .runUntil(360)
                        .sum(each -> each.failed);

        assertThat(failed.apply(true)).isLessThan(failed.apply(false) * 55 / 100);
    }

    /** With a service that fails most calls, some instance opens or closes at each moment. */
    @ParameterizedTest
    @CsvSource({"3, 100", "60, 100", "60, 70"})
    void watchedEntriesChangeAFewTimesInEachWait(int size, int percentFailing) {
        SplittableRandom random = new SplittableRandom(1);
        Fleet fleet = fleet(true, size, BUSY, (instance, second, call) -> random.nextInt(100) < percentFailing);
        AtomicInteger changes = new AtomicInteger();
        fleet.instances.get(0).client.watch(RecipeRoots.BREAKERS).onChange(change -> changes.incrementAndGet());
        int waits = 20;

        fleet.runUntil(5 * waits);

        assertThat(changes).hasValueBetween(waits / 2, 3 * waits);
    }
}
