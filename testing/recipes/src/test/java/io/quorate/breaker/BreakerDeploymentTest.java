package io.quorate.breaker;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.breaker.CircuitBreaker.Authority;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import io.quorate.breaker.CircuitBreaker.State;
import io.quorate.spi.Session;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.testing.RecipeContract;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Circuit breakers in virtual time: restarts, releases side by side, outages, and user code that fails or hangs. */
@ParameterizedClass
@MethodSource("io.quorate.support.Seeds#ofContracts")
final class BreakerDeploymentTest extends RecipeContract {

    private static final CircuitBreakerOptions DEFAULTS =
            CircuitBreakerOptions.builder().build();
    private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(15);

    private final ModelFixture model;

    BreakerDeploymentTest(long seed) {
        this.model = new ModelFixture(seed, Duration.ofMillis(seed % 4 * 3));
    }

    @Override
    public BackendFixture newFixture() {
        return model;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void instanceThatRestartsHasOneVote(int minimumVotingInstances) {
        CircuitBreakerOptions options = DEFAULTS.toBuilder()
                .minimumVotingInstances(minimumVotingInstances)
                .build();
        CircuitBreaker good = breaker(open("good"), options);
        Quorate killed = open("bad", SESSION_TIMEOUT);
        CircuitBreaker bad = breaker(killed, options);
        call(good, 5, true);
        pass(2);
        call(bad, 15, false);
        pass(2);
        Session old = session(killed);
        model.hang(old);

        CircuitBreaker restarted = breaker(open("bad"), options);
        call(restarted, 30, false);
        pass(4);

        assertThat(good.view().epoch()).as("changes of the shared state").isZero();
        assertThat(restarted.view().state()).isEqualTo(State.OPEN);
        assertThat(restarted.view().authority()).isEqualTo(Authority.INSTANCE);
        model.restore(old);
    }

    /** The default owner name is the same in many containers. */
    @Test
    void liveInstancesWithOneNameHaveAVoteEach() {
        CircuitBreakerOptions three =
                DEFAULTS.toBuilder().minimumVotingInstances(3).build();
        CircuitBreaker idle = breaker(open("idle"), three);

        for (int i = 0; i < 3; i++) {
            call(breaker(open("pid-1"), three), 7, false);
            pass(2);
        }
        pass(1);

        assertThat(idle.view().state()).isEqualTo(State.OPEN);
    }

    @Test
    void healthyInstancesOutvoteANewOneWithTheirName() {
        CircuitBreaker idle = breaker(open("idle"), DEFAULTS);
        call(breaker(open("pid-1"), DEFAULTS), 5, true);
        call(breaker(open("pid-1"), DEFAULTS), 5, true);
        pass(2);

        call(breaker(open("pid-1"), DEFAULTS), 100, false);
        pass(4);

        assertThat(idle.view().epoch()).isZero();
    }

    @Test
    void overrideEndsInTimeAlthoughItsOnlyInstanceIsKilled() {
        Quorate killed = open("a");
        await(breaker(killed, DEFAULTS)
                .overrideAsync(ManualOverride.forcedOpen("maintenance", Duration.ofMinutes(10))));
        pass(575);
        Session old = session(killed);
        model.hang(old);
        // A client that is closed without a connection writes nothing, like one that is killed.
        killed.closeAsync();

        CircuitBreaker restarted = breaker(open("a"), DEFAULTS);

        pass(20);
        assertThat(restarted.view().state()).isEqualTo(State.OPEN);
        pass(7);
        assertThat(restarted.view().state()).isEqualTo(State.CLOSED);
    }

    @Test
    void overrideEndsInTimeAlthoughInstancesAreReplaced() {
        Quorate client = open("a");
        CircuitBreaker breaker = breaker(client, DEFAULTS);
        await(breaker.overrideAsync(ManualOverride.forcedOpen("maintenance", Duration.ofMinutes(10))));

        for (int deployment = 0; deployment < 3; deployment++) {
            pass(195);
            await(client.closeAsync());
            client = open("a");
            breaker = breaker(client, DEFAULTS);
        }

        pass(10);
        assertThat(breaker.view().state()).as("after 595 s").isEqualTo(State.OPEN);
        pass(9);
        assertThat(breaker.view().override()).isEmpty();
        assertThat(breaker.view().state()).isEqualTo(State.CLOSED);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 590, 610, 86_400})
    void overrideAgesWhileNoInstanceRuns(int seconds) throws InterruptedException {
        Quorate operator = open("operator");
        CircuitBreaker.overrideByName(
                operator, "payments", ManualOverride.forcedOpen("maintenance", Duration.ofMinutes(10)));
        await(operator.closeAsync());
        pass(seconds);

        CircuitBreaker breaker = open("job").circuitBreaker("payments");

        assertThat(breaker.tryAcquirePermission().isPresent())
                .as("the first call passes")
                .isEqualTo(seconds > 600);
    }

    @Test
    void onlyTheFirstBreakerWaitsForASilentBackend() {
        Quorate client = open("a");
        Session session = session(client);
        model.hang(session);
        assertThat(client.circuitBreaker("first").view().authority()).isEqualTo(Authority.DETACHED);
        long before = model.time().ticker().nanos();

        assertThat(client.circuitBreaker("second").tryAcquirePermission()).isPresent();

        assertThat(model.time().ticker().nanos()).isEqualTo(before);
        model.restore(session);
    }

    @Test
    void nextOverrideGetsItsWholeTime() {
        CircuitBreaker breaker = breaker(open("a"), DEFAULTS);
        ManualOverride override = ManualOverride.forcedOpen("maintenance", Duration.ofSeconds(60));
        await(breaker.overrideAsync(override));
        pass(50);

        await(breaker.overrideAsync(override));

        pass(58);
        assertThat(breaker.view().override()).contains(override);
        pass(4);
        assertThat(breaker.view().override()).isEmpty();
    }

    @Test
    void newReleaseAppliesItsOpenDurationToTheStoredState() {
        Quorate old = open("a");
        CircuitBreaker lasting = breaker(
                old,
                DEFAULTS.toBuilder().waitDurationInOpenState(Duration.ofDays(1)).build());
        trip(lasting);

        CircuitBreaker next = breaker(open("a"), DEFAULTS);
        await(old.closeAsync());

        assertThat(next.view().state()).isEqualTo(State.OPEN);
        pass(6);
        assertThat(next.view().state()).isEqualTo(State.HALF_OPEN);
    }

    @ParameterizedTest
    @ValueSource(ints = {11, 15, 60, 600})
    void breakerClosesIfCallsAreRarerThanTheProbeTimeout(int secondsBetweenCalls) {
        CircuitBreaker breaker = breaker(open("a"), DEFAULTS);
        trip(breaker);

        for (int i = 0; i < 10; i++) {
            pass(secondsBetweenCalls);
            call(breaker, 1, true);
        }

        assertThat(breaker.view().state()).isEqualTo(State.CLOSED);
    }

    @Test
    void instancesWithRareCallsYieldTheirPermitsToABusyOne() {
        CircuitBreakerOptions one =
                DEFAULTS.toBuilder().permittedNumberOfCallsInHalfOpenState(1).build();
        CircuitBreaker busy = breaker(open("busy"), one);
        List<CircuitBreaker> quiet = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            quiet.add(breaker(open("quiet-" + i), one));
        }
        trip(busy);
        pass(6);
        quiet.forEach(breaker -> call(breaker, 1, true));
        pass(90);

        for (int i = 0; i < 13; i++) {
            call(busy, 1, true);
            pass(1);
        }

        assertThat(busy.view().state()).isEqualTo(State.CLOSED);
    }

    @Test
    void instanceThatMissesAWholeCycleForgetsItsOldCalls() {
        CircuitBreakerOptions quick = DEFAULTS.toBuilder()
                .minimumVotingInstances(1)
                .waitDurationInOpenState(Duration.ofMillis(100))
                .permittedNumberOfCallsInHalfOpenState(1)
                .build();
        Quorate away = open("away", SESSION_TIMEOUT);
        CircuitBreaker late = breaker(away, quick);
        CircuitBreaker other = breaker(open("other"), quick);
        Session session = session(away);
        model.cut(session);
        call(late, 19, false);
        trip(other);
        while (other.view().state() != State.CLOSED) {
            call(other, 1, true);
            model.time().advance(Duration.ofMillis(100));
        }

        model.restore(session);

        eventually(() -> late.view().epoch() == 3, "it sees the state");
        assertThat(late.view().window()).isEqualTo(CircuitBreaker.CallCounts.NONE);
    }

    @Test
    void breakerIsSharedAgainAfterAnOutageLongerThanASession() {
        CircuitBreaker a = breaker(open("a"), DEFAULTS);
        CircuitBreaker b = breaker(open("b"), DEFAULTS);
        model.stopService();
        pass(120);
        model.startService();
        pass(15);

        trip(a);

        eventually(() -> b.view().state() == State.OPEN, "the other instance opens");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 6})
    void shortLivedProcessProbesAStateThatAnEarlierOneLeft(int secondsUntilExit) {
        Quorate first = open("job");
        trip(breaker(first, DEFAULTS));
        pass(secondsUntilExit);
        await(first.closeAsync());

        for (boolean succeeds : List.of(false, false, true)) {
            pass(3_600);
            Quorate job = open("job");
            CircuitBreaker breaker = job.circuitBreaker("payments");
            call(breaker, 5, succeeds);
            assertThat(breaker.view().rejected()).isEqualTo(succeeds ? 0 : 4);
            await(job.closeAsync());
        }
    }

    @Test
    void recoveryDuringAnOutageOfTheBackendStillHoldsAfterIt() {
        CircuitBreaker breaker = breaker(open("a"), DEFAULTS);
        trip(breaker);
        model.stopService();
        pass(60);
        call(breaker, 20, true);
        List<State> states = new ArrayList<>();
        breaker.onChange(change -> states.add(change.to()));

        model.startService();

        pass(20);
        assertThat(states).containsOnly(State.CLOSED);
        assertThat(breaker.view().authority()).isEqualTo(Authority.CLUSTER);
    }

    @Test
    void oldFailuresOpenNothingWhenTheBackendReturns() {
        Quorate client = open("a", SESSION_TIMEOUT);
        CircuitBreaker breaker = breaker(client, DEFAULTS);
        Session session = session(client);
        model.cut(session);
        pass(1);
        call(breaker, 20, false);
        pass(4);
        call(breaker, 1, false);
        pass(2);

        model.restore(session);

        pass(6);
        assertThat(breaker.view().epoch()).isZero();
        call(breaker, 1, false);
        pass(3);
        assertThat(breaker.view().epoch()).as("after a new failure").isOne();
    }

    private CircuitBreaker breaker(Quorate client, CircuitBreakerOptions options) {
        CircuitBreaker breaker = CircuitBreaker.of(client, "payments", options);
        eventually(() -> breaker.view().authority() == Authority.CLUSTER, "the breaker sees the shared state");
        return breaker;
    }

    private void trip(CircuitBreaker breaker) {
        call(breaker, 20, false);
        eventually(() -> breaker.view().epoch() > 0, "the breaker opens for all");
    }

    private static void call(CircuitBreaker breaker, int times, boolean succeeds) {
        for (int i = 0; i < times; i++) {
            breaker.tryAcquirePermission().ifPresent(permission -> {
                if (succeeds) {
                    permission.onSuccess();
                } else {
                    permission.onError(new IOException("the service is down"));
                }
            });
        }
    }

    private void pass(int seconds) {
        model.time().advance(Duration.ofSeconds(seconds));
    }
}
