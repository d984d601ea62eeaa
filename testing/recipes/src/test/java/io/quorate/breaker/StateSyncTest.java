package io.quorate.breaker;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Quorate;
import io.quorate.breaker.CircuitBreaker.Authority;
import io.quorate.breaker.CircuitBreaker.CallCounts;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import io.quorate.breaker.CircuitBreaker.State;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The commits of one instance, also if they are late or refused. */
final class StateSyncTest extends BreakerClients {

    @Test
    void steadyCallsCostNoWriteWhenInstancesJoin() {
        CircuitBreaker breaker = openAltered().circuitBreaker(NAME);
        call(breaker, 100, true);

        callEvery(1, 4, breaker);
        callEvery(3, 3, breaker, open("altered").circuitBreaker(NAME));

        assertThat(commits()).isOne();
    }

    @Test
    void windowShowsAtOnceThatItsInstanceIsOpenAlone() {
        CircuitBreaker breaker =
                breaker(DEFAULTS.toBuilder().minimumVotingInstances(2).minimumNumberOfCalls(21));
        call(breaker, 20, false);
        pass(1);
        assertThat(window().isOpenAlone()).isFalse();

        breaker.reconfigure(
                breaker.options().toBuilder().minimumNumberOfCalls(20).build());
        settle();

        assertThat(window())
                .isEqualTo(new PublishedWindow(0, new RecentCalls(new CallCounts(20, 20, 0), 20), 16, "a", true));
    }

    @Test
    void equalCallsArePublishedAgainInANewEpoch() {
        CircuitBreaker breaker = breaker();
        callEvery(1, 1, breaker);
        share(OPEN.to(State.CLOSED));

        callEvery(1, 1, breaker);

        assertThat(window().epoch()).isEqualTo(2);
    }

    @Test
    void openBreakerKeepsTheCallsThatOpenedIt() {
        call(breaker(DEFAULTS.toBuilder().waitDurationInOpenState(Duration.ofSeconds(20))), 20, false);

        pass(19);
        assertThat(window().calls().counts()).isEqualTo(new CallCounts(20, 20, 0));
        assertThat(window().pause()).isEqualTo(CallPace.INACTIVE);
        pass(2);
        assertThat(children("windows")).isEmpty();
    }

    @Test
    void instanceProbesAloneAfterTenSecondsOfRefusals() {
        CircuitBreaker breaker = openAltered().circuitBreaker(NAME);
        pass(20);
        refuse("commit");
        share(OPEN);

        pass(10);
        assertIs(breaker, State.OPEN, Authority.CLUSTER);
        assertThat(commits()).as("one attempt in each second").isEqualTo(10);
        pass(1);
        assertIs(breaker, State.HALF_OPEN, Authority.DETACHED);

        call(breaker, 10, true);
        altered.clear();
        pass(2);
        assertIs(breaker, State.CLOSED, Authority.CLUSTER);
    }

    @Test
    void successfulCommitEndsTheTimeOfRefusals() {
        CircuitBreaker breaker = openAltered().circuitBreaker(NAME);
        refuse("commit");
        share(OPEN);
        pass(8);

        altered.put("commit", call -> {
            refuse("commit");
            return call;
        });
        pass(8);

        assertIs(breaker, State.HALF_OPEN, Authority.CLUSTER);
    }

    @Test
    void transitionThatLosesARaceIsRepeatedAtOnce() {
        CircuitBreaker breaker = openAltered().circuitBreaker(NAME);
        SharedState closed = OPEN.to(State.CLOSED);
        share(closed);
        Runnable send = delayNextCommit();
        breaker.transitionTo(State.OPEN);
        SharedState later = closed.to(State.OPEN).to(State.CLOSED);
        share(later);

        send.run();

        assertThat(shared()).isEqualTo(later.to(State.OPEN));
    }

    @Test
    void lateEndOfAnOverrideLeavesTheNextOne() {
        openAltered().circuitBreaker(NAME);
        SharedState first =
                SharedState.INITIAL.overriddenBy(ManualOverride.disabled("first", Duration.ofSeconds(1)), 0);
        SharedState next = first.overriddenBy(ManualOverride.forcedOpen("next", MINUTE), 0);
        Runnable send = delayNextCommit();
        share(first);
        pass(2);
        share(next);

        send.run();

        assertThat(shared()).isEqualTo(next);
    }

    @Test
    void instanceWithoutAPermitLetsTheHolderEndTheWait() {
        CircuitBreaker breaker = breaker(DEFAULTS.toBuilder().permittedNumberOfCallsInHalfOpenState(1));
        write(ROOT.child("permits").child("0"), Bytes.EMPTY);
        share(OPEN);

        pass(5.05);
        assertThat(breaker.state()).isEqualTo(State.OPEN);
        pass(0.11);
        assertThat(breaker.state()).isEqualTo(State.HALF_OPEN);
    }

    @Test
    void callsThatHaveRecoveredSinceTheirWindowOpenNothing() {
        CircuitBreaker breaker = breaker();
        call(breaker, 10, false);
        pass(3);
        call(breaker, 9, true);
        breaker.reconfigure(DEFAULTS.toBuilder()
                .minimumNumberOfCalls(10)
                .failureRateThreshold(60)
                .build());

        pass(2);

        assertThat(shared()).isEqualTo(SharedState.INITIAL);
    }

    @Test
    void clientWithManyNamesPublishesWhereItsVoteMatters() {
        Quorate client = open("a");
        for (int host = 0; host < EntryQuota.HEALTHY_LIMIT; host++) {
            call(client.circuitBreaker("hosts/" + host), 1, true);
        }
        pass(1.1);
        CircuitBreaker healthy = client.circuitBreaker(NAME);
        CircuitBreaker failing = peer().circuitBreaker(NAME);
        callEvery(1, 2, healthy, failing);
        assertThat(children("windows")).hasSize(1);

        call(failing, 20, false);
        pass(3);

        assertThat(children("windows")).hasSize(2);
        assertThat(shared()).isEqualTo(SharedState.INITIAL);
        call(healthy, 20, false);
        pass(0.2);
        assertThat(shared()).isEqualTo(OPEN);
    }

    @Test
    void windowReturnsAfterAnIdleTime() {
        CircuitBreaker breaker = breaker();
        callEvery(12, 1, breaker);
        assertThat(children("windows")).isEmpty();

        callEvery(2, 1, breaker);

        assertThat(window().calls().counts().calls()).isEqualTo(2);
    }

    private PublishedWindow window() {
        return PublishedWindow.decode(
                        valueOf(peer(), children("windows").get(0)).orElseThrow())
                .orElseThrow();
    }
}
