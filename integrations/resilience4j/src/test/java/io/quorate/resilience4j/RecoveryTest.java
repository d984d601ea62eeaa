package io.quorate.resilience4j;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.resilience4j.Caller.CancelAfter;
import io.quorate.resilience4j.Caller.Nested;
import io.quorate.resilience4j.Caller.OtherService;
import io.quorate.resilience4j.Caller.Outbox;
import io.quorate.resilience4j.Caller.Single;
import io.quorate.resilience4j.Caller.TimeoutInside;
import io.quorate.resilience4j.Caller.Zip;
import io.quorate.resilience4j.SimulatedOutage.Fault;
import io.quorate.resilience4j.SimulatedOutage.Plan;
import io.quorate.resilience4j.SimulatedOutage.Result;
import io.quorate.support.Gate;
import io.quorate.support.Seeds;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares Quorate's own breaker with that of Resilience4j, for generated callers and outages. The application must
 * work again about as soon, and the failing service must get about as few calls. These are the margins:
 *
 * <ul>
 *   <li>The last rejection may be later by one cycle of the breaker: a wait, a trial, and the time for which the last
 *       calls of the outage hang. Where the recovery falls within that cycle is chance.
 *   <li>Twice as many calls may reach the service or wait for it, and one trial more.
 * </ul>
 *
 * <p>Some callers never work again with Resilience4j, for example if the permitted calls of a trial are no multiple of
 * their parallel calls. With Quorate, they must work again within two minutes.
 */
@Gate
final class RecoveryTest {

    private static final Duration WAIT_AND_TRIAL = Duration.ofSeconds(5 + 3);
    private static final int TRIAL_CALLS = 10;
    private static final Duration NEVER = SimulatedOutage.AFTERWARDS.dividedBy(2);
    private static final Fault DOWN = new Fault(100, 1, 0);
    private static final Caller SINGLE = new Single();

    static LongStream seeds() {
        return Seeds.stream(192);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void generatedCallerFaresAsWithResilience4j(long seed) {
        Plan plan = anyPlan(seed);

        Result control = SimulatedOutage.withResilience4j(plan);

        assertWithinTheMargins(plan, SimulatedOutage.withQuorate(plan), control);
    }

    static Plan anyPlan(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        return new Plan(
                seed,
                Caller.any(random),
                Duration.ofMillis(oneOf(random, 100, 500, 2_000)),
                new Fault(
                        oneOf(random, 100, 100, 95, 70),
                        oneOf(random, 1, 200, 5_000, 30_000),
                        oneOf(random, 5, 1_500, 4_000)),
                oneOf(random, 5, 20, 20, 20));
    }

    private static int oneOf(SplittableRandom random, int... choices) {
        return choices[random.nextInt(choices.length)];
    }

    static Stream<Named<Plan>> knownPlans() {
        return Stream.of(
                plan("an outbox whose first record is refused", new Outbox(SINGLE, 20, 0), 1_000, DOWN),
                plan("a nested call", new Nested(), 100, DOWN),
                plan("two parallel calls", new Zip(List.of(SINGLE, SINGLE)), 100, DOWN),
                plan("parallel calls to two services", new Zip(List.of(new OtherService(), SINGLE)), 100, DOWN),
                plan(
                        "calls hang beyond a read timeout",
                        new TimeoutInside(Duration.ofSeconds(30)),
                        100,
                        new Fault(100, 600_000, 0)),
                plan("some calls succeed at once, and the others fail slowly", SINGLE, 100, new Fault(70, 2_000, 5)),
                plan("70 % of the calls hang", SINGLE, 100, new Fault(70, 30_000, 5)),
                plan("95 % hang, and the others succeed slowly", SINGLE, 100, new Fault(95, 60_000, 1_500)));
    }

    private static Named<Plan> plan(String name, Caller caller, long pauseMillis, Fault fault) {
        return Named.of(name, new Plan(1, caller, Duration.ofMillis(pauseMillis), fault, 20));
    }

    @ParameterizedTest
    @MethodSource("knownPlans")
    void knownCallerFaresAsWithResilience4j(Plan plan) {
        Result control = SimulatedOutage.withResilience4j(plan);
        Result quorate = SimulatedOutage.withQuorate(plan);

        assertWithinTheMargins(plan, quorate, control);
        assertThat(quorate.rejectedOfOther()).isZero();
    }

    /** Resilience4j does not count this timeout, so it sends all 3,000 calls. */
    @Test
    void shortTimeoutThatCancelsOpensTheBreaker() {
        Caller caller = new CancelAfter(SINGLE, Duration.ofMillis(20));

        Result result = SimulatedOutage.withQuorate(
                new Plan(1, caller, Duration.ofMillis(100), new Fault(100, 600_000, 0), 20));

        assertThat(result.reached()).isLessThan(400);
        assertThat(result.recovery()).isLessThan(WAIT_AND_TRIAL);
    }

    /** Each rejection cancels the call in the trial's last place. Resilience4j then starts a call for each request. */
    @Test
    void parallelCallsDoNotReuseTheLastPlaceOfATrial() {
        Caller caller = new Zip(Collections.nCopies(3, new TimeoutInside(Duration.ofSeconds(2))));

        Result result =
                SimulatedOutage.withQuorate(new Plan(1, caller, Duration.ofMillis(20), new Fault(100, 600_000, 0), 20));

        // About 330 calls begin before the breaker opens, and each of at most 60 trials has ten.
        assertThat(result.reached()).isLessThan(1_000);
        assertThat(result.recovery()).isLessThan(WAIT_AND_TRIAL);
    }

    private static void assertWithinTheMargins(Plan plan, Result quorate, Result control) {
        String all = plan + "\nQuorate: " + quorate + "\nResilience4j: " + control;
        Duration cycle = WAIT_AND_TRIAL
                .plus(plan.pause())
                .plus(plan.fault().failsAfter())
                .plus(plan.fault().succeedsAfter());
        if (control.recovery().compareTo(NEVER) >= 0) {
            assertThat(quorate.recovery()).as(all).isLessThan(NEVER);
            return;
        }
        assertThat(quorate.recovery())
                .as(all)
                .isLessThanOrEqualTo(control.recovery().plus(cycle));
        assertThat(quorate.reached()).as(all).isLessThanOrEqualTo(2 * control.reached() + TRIAL_CALLS);
        // The count begins at the first rejection, and Resilience4j rejects nothing if each call is cancelled.
        if (control.mostAtOnce() > 0) {
            assertThat(quorate.mostAtOnce()).as(all).isLessThanOrEqualTo(2 * control.mostAtOnce() + TRIAL_CALLS);
        }
    }
}
