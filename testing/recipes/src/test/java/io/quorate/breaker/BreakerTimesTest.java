package io.quorate.breaker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.QuorateListener;
import io.quorate.breaker.CircuitBreaker.Authority;
import io.quorate.breaker.CircuitBreaker.CallCounts;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import io.quorate.breaker.CircuitBreaker.Permission;
import io.quorate.breaker.CircuitBreaker.State;
import io.quorate.spi.Session;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.testing.RecipeContract;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The times and counts that a breaker reports, and its probes, with and without the shared state. */
final class BreakerTimesTest extends RecipeContract {

    private static final String NAME = "payments";
    private static final Key ROOT = BreakerEntries.rootOf(NAME);
    private static final Duration SLOW = Duration.ofMillis(100);
    private static final CircuitBreakerOptions OPTIONS = CircuitBreakerOptions.builder()
            .minimumVotingInstances(1)
            .slowCallDurationThreshold(SLOW)
            .waitIntervalFunctionInOpenState(round -> Duration.ofSeconds(round == 1 ? 5 : 8))
            .permittedNumberOfCallsInHalfOpenState(1)
            .build();

    private final ModelFixture model = new ModelFixture(1, Duration.ZERO);
    private final List<QuorateListener.Event> events = new ArrayList<>();

    @Override
    public BackendFixture newFixture() {
        return model;
    }

    @Test
    void eachCallIsReportedInOneEvent() throws Exception {
        CircuitBreaker breaker = breaker(client());
        breaker.execute(() -> pass(SLOW));
        breaker.execute(() -> pass(SLOW.minusNanos(1)));
        assertThatThrownBy(() -> breaker.execute(() -> {
                    pass(SLOW);
                    throw new IOException("the service is down");
                }))
                .isInstanceOf(IOException.class);
        pass(2);
        await(breaker.overrideAsync(ManualOverride.forcedOpen("maintenance", Duration.ofMinutes(1))));
        pass(1);
        for (int i = 0; i < 2; i++) {
            assertThat(breaker.tryAcquirePermission()).isEmpty();
            pass(3);
        }

        assertThat(events)
                .filteredOn(BreakerEvent.Calls.class::isInstance)
                .containsExactly(
                        // The first tick comes during these calls.
                        new BreakerEvent.Calls(NAME, 1, 0, 1, 0),
                        new BreakerEvent.Calls(NAME, 1, 1, 1, 0),
                        new BreakerEvent.Calls(NAME, 0, 0, 0, 1),
                        new BreakerEvent.Calls(NAME, 0, 0, 0, 1));
        assertThat(events)
                .filteredOn(BreakerEvent.class::isInstance)
                .allMatch(event -> event.toString().contains(NAME))
                .contains(new BreakerEvent.Changed(
                        NAME, State.CLOSED, State.OPEN, 0, "shared by all instances, overridden: maintenance"));
        assertThat(breaker.view().rejected()).isEqualTo(2);
    }

    @Test
    void rejectionSaysWhenToTryAgain() {
        CircuitBreaker breaker = breaker(client());
        assertThat(breaker.view().retryAfter()).isEmpty();
        fail(breaker);
        pass(2);

        assertThat(breaker.view().retryAfter()).contains(Duration.ofSeconds(3));
        assertThatThrownBy(breaker::acquirePermission)
                .isInstanceOfSatisfying(CircuitBreakerOpenException.class, rejection -> {
                    assertThat(rejection.retryAfter()).isEqualTo(Duration.ofSeconds(3));
                    assertThat(rejection.epoch()).isOne();
                    assertThat(rejection.authority()).isEqualTo(Authority.CLUSTER);
                });
        pass(Duration.ofMillis(3_150));
        assertThat(breaker.view().state()).isEqualTo(State.HALF_OPEN);
        assertThat(breaker.view().retryAfter()).contains(Duration.ofSeconds(1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void releasedProbeIsRepeatedAndASlowOneFails(boolean isShared) {
        CircuitBreaker breaker = breaker(client());
        trip(breaker);
        if (!isShared) {
            model.stopService();
        }
        probe(breaker).release();
        Permission second = breaker.acquirePermission();
        assertThat(breaker.tryAcquirePermission()).isEmpty();
        pass(SLOW);

        second.onSuccess();

        settle(isShared);
        assertThat(breaker.view().state()).isEqualTo(State.OPEN);
        assertThat(breaker.view().retryAfter().orElseThrow()).isBetween(Duration.ofSeconds(7), Duration.ofSeconds(8));
        probe(breaker).onSuccess();
        settle(isShared);
        assertThat(breaker.view().state()).isEqualTo(State.CLOSED);
        assertThat(breaker.view().window()).isEqualTo(CallCounts.NONE);
        if (!isShared) {
            model.startService();
        }
    }

    @Test
    void instanceThatIsCutOffWhileHalfOpenLeavesTheRoundToOthers() {
        Quorate client = open("a");
        CircuitBreaker breaker = breaker(client);
        trip(breaker);
        pass(6);
        Session session = session(client);

        model.cut(session);

        eventually(() -> breaker.view().authority() == Authority.DETACHED, "it decides alone");
        assertThat(breaker.view().retryAfter().orElseThrow())
                .as("the wait, from the start of the round")
                .isBetween(Duration.ofMillis(3_800), Duration.ofSeconds(4));
        model.restore(session);
    }

    @Test
    void overrideEndsInTimeWithoutTheBackend() {
        CircuitBreaker breaker = breaker(client());
        await(breaker.overrideAsync(ManualOverride.forcedOpen("maintenance", Duration.ofMinutes(1))));
        pass(1);
        List<State> states = new ArrayList<>();
        breaker.onChange(change -> states.add(change.to()));

        model.stopService();

        pass(58);
        assertThat(states).containsOnly(State.OPEN);
        pass(3);
        assertThat(states).endsWith(State.CLOSED);
        model.startService();
    }

    @Test
    void blockingOverrideForgetsTheCallsUnlessItOnlyCounts() throws InterruptedException {
        CircuitBreaker breaker = breaker(client());
        breaker.acquirePermission().onSuccess();

        breaker.override(ManualOverride.metricsOnly("looking", Duration.ofMinutes(1)));
        pass(1);
        assertThat(breaker.view().window().calls()).isOne();
        breaker.override(ManualOverride.disabled("repair", Duration.ofMinutes(1)));
        pass(1);
        assertThat(breaker.view().window().calls()).isZero();
        assertThat(breaker.view().override()).isPresent();
        breaker.clearOverride();
        pass(1);
        assertThat(breaker.view().override()).isEmpty();
    }

    @Test
    void permitIsReleasedWhenItsProbeIsNoLongerNeeded() {
        CircuitBreaker breaker = breaker(client());
        trip(breaker);
        Permission underOverride = probe(breaker);
        await(breaker.overrideAsync(ManualOverride.disabled("repair", Duration.ofSeconds(2))));
        pass(1);
        assertThat(permits()).isEmpty();
        underOverride.onSuccess();
        pass(2);
        assertThat(breaker.view().state()).as("the probe did not count").isEqualTo(State.HALF_OPEN);

        probe(breaker).release();
        breaker.reconfigure(OPTIONS.toBuilder().enabled(false).build());

        settle(true);
        assertThat(permits()).isEmpty();
    }

    @Test
    void permitThatArrivesAfterTheBreakerWasDisabledIsReleased() {
        CircuitBreaker breaker = breaker(client());
        trip(breaker);
        assertThat(permits()).as("the request is under way").isEmpty();

        breaker.reconfigure(OPTIONS.toBuilder().enabled(false).build());

        settle(true);
        assertThat(permits()).isEmpty();
    }

    @Test
    void probeWhosePermitAnOperatorDeletedDoesNotCount() {
        CircuitBreaker breaker = breaker(client());
        trip(breaker);
        Permission probe = probe(breaker);
        permits().forEach(model::deleteRaw);
        settle(true);

        probe.onError(new IOException("the service is down"));

        probe(breaker).onSuccess();
        settle(true);
        assertThat(breaker.view().state()).isEqualTo(State.CLOSED);
        assertThat(breaker.view().epoch()).isEqualTo(3);
    }

    @Test
    void toolSeesTheStateOfEachBreaker() {
        Quorate client = client();
        var all = CircuitBreaker.watchAll(client);
        CircuitBreaker breaker = breaker(client);

        trip(breaker);

        settle(true);
        assertThat(all.current())
                .hasEntrySatisfying(NAME, seen -> assertThat(seen.state()).isEqualTo(State.OPEN));
        assertThat(breaker.view().toString()).contains(NAME, "OPEN");
        assertThat(breaker).hasToString("circuit breaker 'payments'");
    }

    @Test
    void listenerSeesTheWaitEndWithoutASessionOrACall() {
        model.stopService();
        Quorate client = openLazily("a");
        CircuitBreaker.connect(client);
        CircuitBreaker breaker = CircuitBreaker.of(client, NAME, OPTIONS);
        List<State> states = new ArrayList<>();
        breaker.onChange(change -> states.add(change.to()));
        fail(breaker);

        pass(9);

        assertThat(states).containsExactly(State.CLOSED, State.OPEN, State.HALF_OPEN);
        model.startService();
    }

    @Test
    void callsDriveTheBreakerOfAClosedClient() {
        Quorate client = client();
        CircuitBreaker breaker = breaker(client);
        await(client.closeAsync());
        breaker.reconfigure(OPTIONS.toBuilder().waitDurationInOpenState(SLOW).build());
        pass(1);
        fail(breaker);
        assertThat(breaker.view().state()).isEqualTo(State.OPEN);

        pass(SLOW);

        breaker.acquirePermission().onSuccess();
        assertThat(breaker.view().state()).isEqualTo(State.CLOSED);
        assertThat(breaker.view().window()).as("the old failures are forgotten").isEqualTo(CallCounts.NONE);
    }

    @Test
    void overrideEndsTheDecisionOfASingleInstance() {
        CircuitBreaker breaker = breaker(client());
        breaker.reconfigure(OPTIONS.toBuilder()
                .minimumVotingInstances(2)
                .waitDurationInOpenState(Duration.ofHours(1))
                .build());
        fail(breaker);
        pass(3);
        assertThat(breaker.view().authority()).isEqualTo(Authority.INSTANCE);

        await(breaker.overrideAsync(ManualOverride.disabled("repair", Duration.ofSeconds(1))));

        pass(3);
        assertThat(breaker.view().override()).isEmpty();
        assertThat(breaker.view().state()).isEqualTo(State.CLOSED);
    }

    @Test
    void firstInstanceThatFailsWaitsForTheCallsOfOthers() {
        CircuitBreaker breaker = breaker(client());
        breaker.reconfigure(OPTIONS.toBuilder().minimumVotingInstances(0).build());

        fail(breaker);

        pass(Duration.ofMillis(1_090));
        assertThat(breaker.view().authority()).isEqualTo(Authority.INSTANCE);
        pass(Duration.ofMillis(50));
        assertThat(breaker.view().epoch()).isOne();
    }

    @Test
    void unpairedOutcomeCountsOnlyInTheStateWhereItsCallBegan() {
        CircuitBreaker breaker = breaker(client());
        breaker.reconfigure(
                OPTIONS.toBuilder().slowCallDurationThreshold(Duration.ZERO).build());
        UnpairedCalls calls = UnpairedCalls.of(breaker);
        trip(breaker);
        pass(6);
        assertThat(calls.tryAcquire()).isTrue();
        assertThat(calls.tryAcquire()).isFalse();
        pass(1);

        calls.record(true, Duration.ofSeconds(8).toNanos());
        calls.record(false, Duration.ofSeconds(1).toNanos());
        calls.record(true, Duration.ofSeconds(8).toNanos());

        assertThat(breaker.state()).isEqualTo(State.CLOSED);
        assertThat(breaker.view().window()).isEqualTo(CallCounts.NONE);
    }

    @Test
    void successThatCompletesTheMinimumOpensAtOnce() {
        CircuitBreaker breaker = breaker(client());
        UnpairedCalls calls = UnpairedCalls.of(breaker);

        for (int i = 0; i < 20; i++) {
            assertThat(calls.tryAcquire()).isTrue();
            calls.record(i < 10, 0);
        }

        assertThat(calls.tryAcquire()).isFalse();
    }

    private Quorate client() {
        return open("a", options -> options.listener(events::add));
    }

    private CircuitBreaker breaker(Quorate client) {
        CircuitBreaker breaker = CircuitBreaker.of(client, NAME, OPTIONS);
        eventually(() -> breaker.view().authority() == Authority.CLUSTER, "the breaker sees the shared state");
        return breaker;
    }

    private static void fail(CircuitBreaker breaker) {
        for (int i = 0; i < OPTIONS.minimumNumberOfCalls(); i++) {
            breaker.acquirePermission().onError(new IOException("the service is down"));
        }
    }

    private void trip(CircuitBreaker breaker) {
        fail(breaker);
        eventually(() -> breaker.view().epoch() > 0, "the breaker opens for all");
    }

    /** Tries calls until one may pass. */
    private Permission probe(CircuitBreaker breaker) {
        for (int i = 0; i < 100; i++) {
            Optional<Permission> permission = breaker.tryAcquirePermission();
            if (permission.isPresent()) {
                return permission.get();
            }
            pass(Duration.ofMillis(100));
        }
        throw new AssertionError("no call passed: " + breaker.view());
    }

    private List<Key> permits() {
        return model.service().keys().stream()
                .filter(key -> key.isChildOf(ROOT.child("permits")))
                .toList();
    }

    /** Waits for a commit and its watch, if the breaker makes one. */
    private void settle(boolean isShared) {
        pass(Duration.ofMillis(isShared ? 20 : 0));
    }

    private void pass(int seconds) {
        pass(Duration.ofSeconds(seconds));
    }

    private Duration pass(Duration time) {
        model.time().advance(time);
        return time;
    }
}
