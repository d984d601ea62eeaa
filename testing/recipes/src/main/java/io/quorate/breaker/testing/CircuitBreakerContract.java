package io.quorate.breaker.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.Watcher;
import io.quorate.breaker.BreakerSnapshot;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import io.quorate.breaker.CircuitBreakerOpenException;
import io.quorate.breaker.CircuitBreakerOptions;
import io.quorate.spi.Read;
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
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Contract of shared circuit breakers, for every backend. This class checks the state that the instances share. Its
 * superclass checks the calls of one instance.
 *
 * <p>A backend's test module extends this class and supplies a fixture. Tests in which time passes inside a call need
 * virtual time.
 */
public abstract class CircuitBreakerContract extends BreakerCallContract {

    /** Opens only if the calls of most instances fail. */
    private static final CircuitBreakerOptions MAJORITY =
            LASTING.toBuilder().minimumVotingInstances(0).build();

    @Test
    void newInstanceIsClosedAndWritesNothing() {
        Quorate client = open("a");
        CircuitBreaker breaker = breaker(client, QUICK);

        assertThat(breaker.view().state()).isEqualTo(CircuitBreaker.State.CLOSED);
        assertThat(breaker.view().epoch()).isZero();
        pass(Duration.ofSeconds(3));
        assertThat(children(client, ROOT).parentExists()).isFalse();
    }

    @Test
    void callsOfAllInstancesTogetherOpenTheBreaker() {
        CircuitBreaker a = breaker(open("a"), MAJORITY);
        CircuitBreaker b = breaker(open("b"), MAJORITY);
        Watcher<SortedMap<String, BreakerSnapshot>> operator =
                open("operator").admin().watchCircuitBreakers();
        fail(a, 10);
        fail(b, 10);

        eventually(() -> isOpen(a) && isOpen(b), "both are open");
        assertThat(a.view().authority()).isEqualTo(CircuitBreaker.Authority.CLUSTER);
        assertThat(a.view().epoch()).isEqualTo(1).isEqualTo(b.view().epoch());
        assertThat(a.view().revision()).isPositive();
        eventually(
                () -> operator.isConnected()
                        && operator.current().values().stream()
                                .anyMatch(seen -> seen.state() == CircuitBreaker.State.OPEN
                                        && !seen.windows().isEmpty()),
                "an operator sees the calls that opened it");
    }

    @Test
    void instanceThatMadeNoCallsOpensWithTheOthers() {
        CircuitBreaker a = breaker(open("a"), MAJORITY);
        CircuitBreaker idle = breaker(open("idle"), MAJORITY);
        fail(a, 20);

        eventually(() -> isOpen(idle), "the idle instance is open");
        assertThat(idle.view().authority()).isEqualTo(CircuitBreaker.Authority.CLUSTER);
    }

    @Test
    void newInstanceFindsTheSharedState() {
        CircuitBreaker a = breaker(open("a"), LASTING);
        trip(a);

        CircuitBreaker late = breaker(open("late"), LASTING);

        assertThat(late.view().state()).isEqualTo(CircuitBreaker.State.OPEN);
        assertThat(late.view().epoch()).isEqualTo(1);
    }

    @Test
    void fewCallsDoNotOpenTheBreaker() {
        CircuitBreaker a = breaker(open("a"), QUICK);
        CircuitBreaker b = breaker(open("b"), QUICK);
        fail(a, 10);
        fail(b, 9);
        publishSomethingElse();

        assertThat(a.view().state()).isEqualTo(CircuitBreaker.State.CLOSED);
        assertThat(b.view().state()).isEqualTo(CircuitBreaker.State.CLOSED);
    }

    @Test
    void instanceThatFailsAloneOpensAlone() {
        CircuitBreaker bad = breaker(open("bad"), MAJORITY);
        CircuitBreaker good = breaker(open("good"), MAJORITY);
        CircuitBreaker alsoGood = breaker(open("also good"), MAJORITY);
        succeed(good, 5);
        succeed(alsoGood, 5);
        eventually(() -> windows(clients().get(0)) == 2, "the good ones have a voice");
        fail(bad, 100);

        assertThat(isOpen(bad)).isTrue();
        eventually(() -> windows(clients().get(0)) == 3, "the bad one has voted");
        pass(Duration.ofSeconds(3));
        assertThat(bad.view().authority()).isEqualTo(CircuitBreaker.Authority.INSTANCE);
        assertThat(good.view().state()).isEqualTo(CircuitBreaker.State.CLOSED);
        assertThat(alsoGood.view().state()).isEqualTo(CircuitBreaker.State.CLOSED);
        assertThat(exists(clients().get(0), STATE)).isFalse();
    }

    @Test
    void breakerClosesForAllWhenAllProbesHaveSucceeded() {
        CircuitBreaker a = breaker(open("a"), QUICK);
        CircuitBreaker b = breaker(open("b"), QUICK);
        fail(a, 20);
        eventually(() -> a.view().epoch() >= 1 && b.view().epoch() >= 1, "both have opened");
        AtomicInteger probes = new AtomicInteger();

        eventually(
                () -> {
                    probe(a, probes);
                    probe(b, probes);
                    return closedForAll(a) && closedForAll(b);
                },
                "both are closed");
        assertThat(a.view().authority()).isEqualTo(CircuitBreaker.Authority.CLUSTER);
        assertThat(a.view().epoch()).isEqualTo(3).isEqualTo(b.view().epoch());
        assertThat(probes).as("probes of the round").hasValueBetween(1, QUICK.permittedNumberOfCallsInHalfOpenState());
        assertThat(a.view().window()).as("a new beginning").isEqualTo(CircuitBreaker.CallCounts.NONE);
    }

    @Test
    void failedProbeOpensTheBreakerAgain() {
        CircuitBreaker a = breaker(open("a"), QUICK);
        CircuitBreaker b = breaker(open("b"), QUICK);
        fail(a, 20);
        eventually(() -> b.view().epoch() >= 1, "the breaker has opened");

        eventually(
                () -> {
                    fail(a, 1);
                    return b.view().epoch() >= 3;
                },
                "a probe has failed");
        AtomicInteger probes = new AtomicInteger();
        eventually(
                () -> {
                    probe(b, probes);
                    return isClosed(b);
                },
                "the next round succeeds");
    }

    @Test
    void noMoreProbesPassThanPermittedInTheWholeCluster() {
        CircuitBreakerOptions one =
                QUICK.toBuilder().permittedNumberOfCallsInHalfOpenState(1).build();
        CircuitBreaker a = breaker(open("a"), one);
        CircuitBreaker b = breaker(open("b"), one);
        trip(a);
        CircuitBreaker.Permission probe = probeOf(a);

        for (int i = 0; i < 20; i++) {
            assertThat(a.tryAcquirePermission()).isEmpty();
            assertThat(b.tryAcquirePermission()).isEmpty();
        }
        publishSomethingElse();
        assertThat(b.tryAcquirePermission()).isEmpty();

        probe.onSuccess();
        eventually(() -> isClosed(a) && isClosed(b), "the breaker is closed");
    }

    @Test
    void permitOfADeadInstanceIsFree() {
        fixture().require(FaultKind.EXPIRE);
        CircuitBreakerOptions one = QUICK.toBuilder()
                .permittedNumberOfCallsInHalfOpenState(1)
                .probeTimeout(Duration.ofHours(1))
                .build();
        Quorate dying = open("dying");
        CircuitBreaker a = breaker(dying, one);
        CircuitBreaker b = breaker(open("b"), one);
        trip(a);
        probeOf(a);

        fixture().expire(session(dying));

        AtomicInteger probes = new AtomicInteger();
        eventually(
                () -> {
                    probe(b, probes);
                    return isClosed(b);
                },
                "the other one has probed");
        eventually(() -> isClosed(a), "the dead instance follows with its next session");
    }

    @Test
    void probeThatDoesNotComeBackCountsAsFailed() {
        CircuitBreakerOptions one = QUICK.toBuilder()
                .permittedNumberOfCallsInHalfOpenState(1)
                .probeTimeout(Duration.ofMillis(500))
                .build();
        CircuitBreaker a = breaker(open("a"), one);
        CircuitBreaker b = breaker(open("b"), one);
        trip(a);
        CircuitBreaker.Permission lost = probeOf(a);

        eventually(
                () -> {
                    // If the connection was lost for a moment, the first probe was not one of the shared round.
                    a.tryAcquirePermission();
                    return b.view().epoch() >= 3;
                },
                "the round has failed");
        long epoch = b.view().epoch();
        lost.onSuccess();
        assertThat(b.view().epoch()).isGreaterThanOrEqualTo(epoch);
        eventually(
                () -> {
                    probe(b, new AtomicInteger());
                    return isClosed(b);
                },
                "the breaker closes");
    }

    @Test
    void overrideHoldsForAllAndEndsForAll() {
        CircuitBreaker a = breaker(open("a"), QUICK);
        CircuitBreaker b = breaker(open("b"), QUICK);

        await(a.overrideAsync(ManualOverride.forcedOpen("maintenance", Duration.ofHours(1))));
        eventually(() -> isOpen(a) && isOpen(b), "both are forced open");
        assertThat(b.view().override()).hasValue(ManualOverride.forcedOpen("maintenance", Duration.ofHours(1)));
        assertThatThrownBy(() -> b.execute(() -> 1))
                .isInstanceOf(CircuitBreakerOpenException.class)
                .hasMessageContaining("maintenance");

        await(b.overrideAsync(ManualOverride.metricsOnly("watching", Duration.ofHours(1))));
        eventually(() -> isClosed(a) && isClosed(b), "both pass calls");
        fail(a, 40);
        // The rejected call has made the other instance active, so it publishes a window, too.
        Watcher<SortedMap<String, BreakerSnapshot>> operator =
                clients().get(1).admin().watchCircuitBreakers();
        eventually(
                () -> operator.isConnected()
                        && operator.current().values().stream()
                                .flatMap(seen -> seen.windows().stream())
                                .anyMatch(window -> window.calls().failures() == 40),
                "the calls are published");
        publishSomethingElse();
        assertThat(b.view().epoch()).as("nothing opens").isZero();
        assertThat(a.view().window().failures()).isEqualTo(40);

        await(a.clearOverrideAsync());
        eventually(() -> b.view().override().isEmpty(), "the override is gone");
        await(a.clearOverrideAsync());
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

    /** With fewer probes permitted than have succeeded, no slot would be left for another. */
    @Tag("virtual-time")
    @Test
    void halfOpenBreakerClosesIfNewOptionsNeedFewerProbes() {
        Assumptions.assumeTrue(fixture().virtualTime().isPresent(), "two probes begin within a second");
        CircuitBreakerOptions many =
                QUICK.toBuilder().permittedNumberOfCallsInHalfOpenState(20).build();
        CircuitBreaker a = breaker(open("a"), many);
        trip(a);
        probeOf(a).onSuccess();
        CircuitBreaker.Permission second = probeOf(a);

        a.reconfigure(many.toBuilder().permittedNumberOfCallsInHalfOpenState(1).build());

        assertThat(isClosed(a)).as("one success is enough now").isTrue();
        second.onError(new IOException("late"));
        assertThat(isClosed(a)).isTrue();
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
    void overrideEndsByItselfWhenItsTimeIsOver() {
        CircuitBreaker a = breaker(open("a"), QUICK);
        CircuitBreaker b = breaker(open("b"), QUICK);

        // A test that polled the state could miss these three seconds.
        List<CircuitBreaker.State> states = new CopyOnWriteArrayList<>();
        b.onChange(change -> states.add(change.to()));

        await(a.overrideAsync(ManualOverride.forcedOpen("restart", Duration.ofSeconds(3))));
        eventually(() -> states.contains(CircuitBreaker.State.OPEN), "it holds");

        eventually(() -> isClosed(a) && isClosed(b), "it ends");
        assertThat(b.view().override()).isEmpty();
        assertThat(b.view().epoch()).isZero();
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
    void cutOffInstanceDecidesAloneAndRejoins() {
        fixture().require(FaultKind.CUT);
        Quorate cut = open("cut");
        CircuitBreaker a = breaker(cut, LASTING);
        CircuitBreaker b = breaker(open("b"), QUICK);
        Session session = session(cut);
        fixture().cut(session);
        eventually(() -> a.view().authority() == CircuitBreaker.Authority.DETACHED, "it knows that it is alone");
        fail(a, 20);
        eventually(() -> isOpen(a), "it opens alone");
        assertThat(a.view().authority()).isEqualTo(CircuitBreaker.Authority.DETACHED);
        assertThat(isClosed(b)).isTrue();

        fail(b, 20);
        eventually(() -> b.view().epoch() >= 1, "the others open without it");
        eventually(
                () -> {
                    probe(b, new AtomicInteger());
                    return closedForAll(b);
                },
                "and close");
        fixture().restore(session);

        eventually(() -> a.view().epoch() == b.view().epoch() && isClosed(a), "it rejoins");
        assertThat(a.view().authority()).isEqualTo(CircuitBreaker.Authority.CLUSTER);
    }

    @Test
    void breakerClosesForAllAfterTheDeathOfTheLeader() {
        fixture().require(FaultKind.KILL_LEADER);
        CircuitBreaker a = breaker(open("a"), QUICK);
        CircuitBreaker b = breaker(open("b"), QUICK);
        fail(a, 20);
        eventually(() -> a.view().epoch() >= 1 && b.view().epoch() >= 1, "both have opened");

        fixture().killLeader();

        eventually(
                () -> {
                    probe(a, new AtomicInteger());
                    probe(b, new AtomicInteger());
                    return closedForAll(a)
                            && closedForAll(b)
                            && a.view().epoch() == b.view().epoch();
                },
                "both are closed by what they agree on");
        // An instance that has probed while it was cut off closes the open state directly.
        assertThat(a.view().epoch()).isGreaterThanOrEqualTo(2);
    }

    @Test
    void instanceContinuesWithItsNextSession() {
        fixture().require(FaultKind.EXPIRE);
        Quorate client = open("a");
        CircuitBreaker a = breaker(client, LASTING);
        CircuitBreaker b = breaker(open("b"), LASTING);
        Session first = session(client);
        fixture().expire(first);
        eventually(() -> first.state() == SessionState.EXPIRED, "the session expired");
        eventually(() -> a.view().authority() == CircuitBreaker.Authority.CLUSTER, "it is back");

        fail(a, 20);

        eventually(() -> isOpen(b), "what it sees counts");
    }

    @Test
    void disabledInstanceWithdrawsAndPassesCalls() {
        Quorate client = open("a");
        CircuitBreaker breaker = breaker(client, LASTING);
        fail(breaker, 5);
        eventually(() -> windows(client) == 1, "its calls are published");

        breaker.reconfigure(LASTING.toBuilder().enabled(false).build());

        eventually(() -> windows(client) == 0, "it has withdrawn its calls");
        fail(breaker, 100);
        assertThat(breaker.view().window()).isEqualTo(CircuitBreaker.CallCounts.NONE);
        assertThat(isClosed(breaker)).isTrue();
    }

    @Test
    void stateOfAnotherVersionIsLeftAlone() {
        Quorate client = open("a");
        await(session(client)
                .commit(Commit.builder()
                        .create(STATE, Bytes.utf8("quorate breaker 99\nstate=MELTED"))
                        .build()));
        CircuitBreaker breaker = CircuitBreaker.of(client, NAME, LASTING);
        fail(breaker, 40);

        eventually(() -> isOpen(breaker), "it decides alone");
        assertThat(breaker.view().authority()).isEqualTo(CircuitBreaker.Authority.DETACHED);
        assertThatThrownBy(() -> await(breaker.clearOverrideAsync())).hasMessageContaining("nothing was changed");
        assertThat(await(session(client).get(STATE, Read.LATEST))
                        .orElseThrow()
                        .optionalValue()
                        .orElseThrow()
                        .utf8())
                .contains("MELTED");
    }

    @Test
    void stateThatAnOperatorDeletedIsClosed() {
        fixture().require(FaultKind.DELETE_RAW);
        CircuitBreaker a = breaker(open("a"), LASTING);
        trip(a);

        fixture().deleteRaw(ROOT);

        eventually(() -> isClosed(a), "it is closed");
        fail(a, 20);
        eventually(() -> isOpen(a), "it opens again");
    }

    @Test
    void breakerWhoseNameIsAPrefixOfAnotherIsIndependent() {
        Quorate client = open("a");
        CircuitBreaker outer = CircuitBreaker.of(client, "shop", LASTING);
        CircuitBreaker inner = CircuitBreaker.of(client, "shop/windows/state", LASTING);
        eventually(() -> seesSharedState(outer) && seesSharedState(inner), "both are attached");
        fail(inner, 20);

        eventually(() -> inner.view().epoch() > 0, "the inner one is open");
        assertThat(isClosed(outer)).isTrue();
        assertThat(outer.view().epoch()).isZero();
    }

    @Test
    void manualTransitionHoldsAtOnceAndThenForAll() {
        CircuitBreaker a = breaker(open("a"), LASTING);
        CircuitBreaker b = breaker(open("b"), LASTING);

        a.transitionTo(CircuitBreaker.State.OPEN);
        assertThat(a.tryAcquirePermission()).isEmpty();
        eventually(() -> isOpen(b) && a.view().authority() == CircuitBreaker.Authority.CLUSTER, "both are open");

        b.transitionTo(CircuitBreaker.State.HALF_OPEN);
        b.acquirePermission().onSuccess();
        eventually(() -> closedForAll(a) && closedForAll(b), "the probe closes both");
    }

    @Test
    void firstCallOfANewBreakerObeysTheSharedState() {
        trip(breaker(open("a"), LASTING));

        assertThat(CircuitBreaker.of(open("late"), NAME, LASTING).tryAcquirePermission())
                .isEmpty();
    }

    private static boolean closedForAll(CircuitBreaker breaker) {
        return isClosed(breaker) && breaker.view().authority() == CircuitBreaker.Authority.CLUSTER;
    }

    private static void succeed(CircuitBreaker breaker, int times) {
        for (int i = 0; i < times; i++) {
            breaker.decorateRunnable(() -> {}).run();
        }
    }

    /** Waits until the open breaker probes, and returns the permission of one. */
    private CircuitBreaker.Permission probeOf(CircuitBreaker breaker) {
        eventually(() -> breaker.view().state() == CircuitBreaker.State.HALF_OPEN, "the breaker is half-open");
        List<CircuitBreaker.Permission> probes = new ArrayList<>();
        eventually(
                () -> {
                    breaker.tryAcquirePermission().ifPresent(probes::add);
                    return !probes.isEmpty();
                },
                "a probe passes");
        return probes.get(0);
    }

    /** Waits until all instances have seen everything that was published before. */
    private void publishSomethingElse() {
        Quorate other = clients().get(0);
        CircuitBreaker marker = CircuitBreaker.of(other, "marker", LASTING);
        eventually(() -> seesSharedState(marker), "the marker is attached");
        BooleanSupplier passes = () -> {
            fail(marker, 30);
            return marker.view().epoch() > 0;
        };
        eventually(passes, "a breaker that begins later has opened");
    }

    private boolean exists(Quorate client, Key key) {
        return await(session(client).get(key, Read.LATEST)).isPresent();
    }

    /** Lets virtual time pass. In real time, the test does not wait for an event that must not happen. */
    private void pass(Duration duration) {
        fixture().virtualTime().ifPresent(world -> world.advance(duration));
    }
}
