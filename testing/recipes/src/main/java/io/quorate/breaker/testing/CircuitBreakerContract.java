package io.quorate.breaker.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.Watcher;
import io.quorate.breaker.BreakerSnapshot;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import io.quorate.breaker.CircuitBreaker.State;
import io.quorate.breaker.CircuitBreakerOpenException;
import io.quorate.breaker.CircuitBreakerOptions;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import io.quorate.spi.testing.FaultKind;
import io.quorate.spi.testing.OneThread;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Contract of shared circuit breakers, for every backend. It checks what the instances share.
 * {@link BreakerCallContract} checks the calls of one instance.
 *
 * <p>A backend's test module extends this class and supplies a fixture.
 */
public abstract class CircuitBreakerContract extends OneBreakerWorld {

    private static final ManualOverride MAINTENANCE = ManualOverride.forcedOpen("maintenance", Duration.ofHours(1));

    @Test
    void instanceWhoseCallsSucceedStaysClosed() {
        CircuitBreaker good = breaker(open("good"), QUICK);
        succeed(good);
        trip(breaker(open("bad"), LASTING));
        breaker(open("manual"), LASTING).transitionTo(State.OPEN);

        awaitReports("bad", "manual");

        catchUp(clients().get(0));
        assertThat(good.tryAcquirePermission()).isPresent();
        assertThat(breaker(open("late"), LASTING).tryAcquirePermission()).isPresent();
    }

    @Test
    void allInstancesCloseAfterFailedTrials() {
        CircuitBreaker a = breaker(open("a"), QUICK);
        CircuitBreaker b = breaker(open("b"), QUICK);
        shareAnOutage(a, b);

        recover(a, b);

        awaitReports();
    }

    @Test
    void trialOfAnotherInstanceThatHangsBlocksNothing() {
        CircuitBreaker a = breaker(open("a"), QUICK);
        CircuitBreaker b = breaker(
                open("b"), QUICK.toBuilder().trialTimeout(Duration.ofHours(1)).build());
        shareAnOutage(a, b);
        trialOf(b);

        recover(a);

        assertThat(b.state()).isEqualTo(State.HALF_OPEN);
    }

    @Test
    void probeThatDoesNotComeBackCountsAsFailed() {
        CircuitBreaker breaker = breaker(
                open("a"),
                QUICK.toBuilder()
                        .trialTimeout(Duration.ofMillis(300))
                        .permittedNumberOfCallsInHalfOpenState(1)
                        .build());
        trip(breaker);
        trialOf(breaker);
        CircuitBreakerOptions quick = breaker.options();
        // In real time, the test could miss a short open state.
        breaker.reconfigure(
                quick.toBuilder().waitDurationInOpenState(Duration.ofHours(1)).build());

        eventually(() -> isOpen(breaker), "the trial has failed");

        breaker.reconfigure(quick);
        recover(breaker);
    }

    @Test
    void cutOffInstanceDecidesAloneAndRejoins() {
        fixture().require(FaultKind.CUT);
        Quorate cut = open("a");
        CircuitBreaker a = breaker(cut, QUICK);
        CircuitBreaker b = breaker(open("b"), QUICK);
        shareAnOutage(a, b);
        Session session = session(cut);
        fixture().cut(session);
        eventually(() -> !a.view().isShared(), "it knows that it is alone");

        recover(a);
        a.reconfigure(LASTING);
        trip(a);
        assertThat(isOpen(a)).isTrue();
        a.reconfigure(QUICK);
        recover(a, b);

        fixture().restore(session);
        eventually(() -> a.view().isShared(), "it rejoins");
        awaitReports();
    }

    @Test
    void breakersCloseAfterTheDeathOfTheLeader() {
        fixture().require(FaultKind.KILL_LEADER);
        CircuitBreaker a = breaker(open("a"), QUICK);
        CircuitBreaker b = breaker(open("b"), QUICK);
        shareAnOutage(a, b);

        fixture().killLeader();

        recover(a, b);
        awaitReports();
    }

    @Test
    void instanceContinuesWithItsNextSession() {
        fixture().require(FaultKind.EXPIRE);
        Quorate client = open("a");
        CircuitBreaker breaker = breaker(client, LASTING);
        trip(breaker);
        awaitReports("a");
        Session first = session(client);

        fixture().expire(first);

        eventually(() -> first.state() == SessionState.EXPIRED, "the session expires");
        awaitReports("a");
        assertThat(breaker.tryAcquirePermission()).isEmpty();
    }

    @Test
    void deletedReportComesBackWithTheNextOutage() {
        fixture().require(FaultKind.DELETE_RAW);
        CircuitBreaker breaker = breaker(open("a"), QUICK);
        trip(breaker);
        awaitReports("a");
        fixture().deleteRaw(REPORTS);
        awaitReports();

        recover(breaker);
        catchUp(clients().get(0));
        fail(breaker, 100);

        awaitReports("a");
    }

    @Test
    void overrideHoldsForAllAndEndsForAll() {
        CircuitBreaker a = breaker(open("a"), LASTING);
        CircuitBreaker b = breaker(open("b"), LASTING);

        await(a.overrideAsync(MAINTENANCE));
        eventually(() -> isOpen(a) && isOpen(b), "both are forced open");
        b.transitionTo(State.CLOSED);
        assertThatThrownBy(() -> b.call(() -> 1))
                .isInstanceOf(CircuitBreakerOpenException.class)
                .hasMessageContaining("maintenance");
        assertThat(CircuitBreaker.of(open("late"), NAME, LASTING).tryAcquirePermission())
                .as("the first call of a new instance")
                .isEmpty();

        await(b.overrideAsync(ManualOverride.metricsOnly("watching", Duration.ofHours(1))));
        eventually(() -> isClosed(a) && isClosed(b), "both pass calls");
        fail(a, 40);
        assertThat(a.view().window().failures()).isEqualTo(40);
        assertThat(isClosed(a)).isTrue();

        await(a.clearOverrideAsync());
        eventually(() -> a.view().override().isEmpty() && b.view().override().isEmpty(), "the override is gone");
        assertThat(a.view().window()).isEqualTo(CircuitBreaker.CallCounts.NONE);
        trip(a);
        assertThat(isOpen(a)).isTrue();
        await(a.clearOverrideAsync());
    }

    @Test
    void overrideEndsByItselfWhenItsTimeIsOver() {
        CircuitBreaker a = breaker(open("a"), QUICK);
        CircuitBreaker b = breaker(open("b"), QUICK);
        // A test that polled the state could miss the override, and would not need the breaker's timer.
        List<State> states = new CopyOnWriteArrayList<>();
        b.onChange(change -> states.add(change.to()));

        await(a.overrideAsync(ManualOverride.forcedOpen("restart", Duration.ofSeconds(2))));

        eventually(() -> states.equals(List.of(State.OPEN, State.CLOSED)), "it holds and ends");
        assertThat(b.view().override()).isEmpty();
    }

    @Test
    void firstOverridesOfTwoInstancesAtOnceLeaveOneForAll() {
        CircuitBreaker a = breaker(open("a"), QUICK);
        CircuitBreaker b = breaker(open("b"), QUICK);
        ManualOverride open = ManualOverride.forcedOpen("by a", Duration.ofHours(1));
        ManualOverride disabled = ManualOverride.disabled("by b", Duration.ofHours(1));

        CompletableFuture<Void> one = a.overrideAsync(open);
        CompletableFuture<Void> other = b.overrideAsync(disabled);
        await(one);
        await(other);

        eventually(
                () -> a.view().override().isPresent()
                        && a.view().override().equals(b.view().override()),
                "both see the same override");
        assertThat(a.view().override().orElseThrow()).isIn(open, disabled);
        await(a.clearOverrideAsync());
        eventually(() -> a.view().override().isEmpty() && b.view().override().isEmpty(), "no override is left");
    }

    @Tag("real-time")
    @Test
    void callbackOnTheOnlyThreadMayWaitForAnOverride() throws Exception {
        assumeRealTime();
        OneThread callbacks = new OneThread();
        CircuitBreaker breaker = breaker(open("a", options -> options.callbackExecutor(callbacks)), QUICK);

        callbacks.call(() -> {
            breaker.override(ManualOverride.forcedOpen("maintenance", Duration.ofHours(1)));
            return breaker;
        });
        eventually(() -> isOpen(breaker), "it holds");

        callbacks.call(() -> {
            breaker.clearOverride();
            return breaker;
        });
        eventually(() -> isClosed(breaker), "it has ended");
    }

    @Test
    void disabledBreakerPassesCallsAndCountsNone() {
        CircuitBreaker breaker = breaker(open("a"), QUICK);
        await(breaker.overrideAsync(ManualOverride.disabled("incident 7", Duration.ofHours(1))));
        eventually(() -> breaker.view().override().isPresent(), "it is disabled");

        fail(breaker, 100);

        assertThat(breaker.view().window()).isEqualTo(CircuitBreaker.CallCounts.NONE);
        assertThat(breaker.view().state()).isEqualTo(CircuitBreaker.State.CLOSED);
    }

    @Test
    void breakerWhoseNameIsAPrefixOfAnotherIsIndependent() {
        Quorate client = open("a");
        CircuitBreaker outer = CircuitBreaker.of(client, "shop", LASTING);
        CircuitBreaker inner = CircuitBreaker.of(client, "shop/override", LASTING);

        await(inner.overrideAsync(MAINTENANCE));

        eventually(() -> isOpen(inner), "the inner one is open");
        assertThat(isClosed(outer)).isTrue();
    }

    /** Opens the breakers and fails a trial of each, so that they take turns from now on. */
    private void shareAnOutage(CircuitBreaker a, CircuitBreaker b) {
        trip(a);
        trip(b);
        for (CircuitBreaker breaker : List.of(a, b)) {
            // Five failures decide a trial of ten calls.
            for (int call = 0; call < 5; call++) {
                trialOf(breaker).onError(new IOException("still down"));
            }
        }
        awaitReports("a", "b");
    }

    /** Waits until an open breaker lets a call pass. */
    private CircuitBreaker.Permission trialOf(CircuitBreaker breaker) {
        List<CircuitBreaker.Permission> calls = new ArrayList<>();
        eventually(
                () -> !calls.isEmpty()
                        || breaker.tryAcquirePermission().map(calls::add).isPresent(),
                "a trial begins");
        return calls.get(0);
    }

    /** Waits until an operator who connects now sees exactly these open instances. */
    private void awaitReports(String... sorted) {
        Quorate operator = open("operator");
        Watcher<SortedMap<String, BreakerSnapshot>> all = operator.admin().watchCircuitBreakers();
        eventually(
                () -> all.isConnected()
                        && all.current().values().stream()
                                .flatMap(snapshot -> snapshot.openInstances().stream())
                                .sorted()
                                .toList()
                                .equals(List.of(sorted)),
                "the reports are " + List.of(sorted));
        await(operator.closeAsync());
    }
}
