package io.quorate.breaker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.AuditRecord;
import io.quorate.Quorate;
import io.quorate.QuorateListener;
import io.quorate.breaker.CircuitBreaker.Authority;
import io.quorate.breaker.CircuitBreaker.CallCounts;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import io.quorate.breaker.CircuitBreaker.Permission;
import io.quorate.breaker.CircuitBreaker.State;
import io.quorate.breaker.CircuitBreakerOptions.SlidingWindowType;
import io.quorate.spi.Session;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One instance combines its own calls and transitions with the shared state. */
final class CircuitTest extends BreakerClients {

    @Test
    void auditLogHoldsOnlyManualChanges() throws InterruptedException {
        CircuitBreaker breaker = breaker();
        for (State state : List.of(State.CLOSED, State.OPEN)) {
            breaker.transitionTo(state);
            pass(6);
        }
        call(breaker, 10, true);
        settle();
        breaker.override(ManualOverride.forcedOpen("repair", MINUTE));
        breaker.clearOverride();
        CircuitBreaker.clearOverrideByName(peer(), NAME);

        assertThat(await(peer().admin().auditLog()))
                .map(AuditRecord::toString)
                .satisfiesExactly(
                        record -> assertThat(record).contains("breaker clear", "forced-open for 60 s: repair"),
                        record -> assertThat(record)
                                .contains("breaker override", "payments: forced-open for 60 s", "no override"),
                        record -> assertThat(record).contains("breaker transition", "payments: OPEN", "CLOSED"));
    }

    @Test
    void closingAClosedBreakerResetsAllInstances() {
        CircuitBreaker breaker = breaker();
        CircuitBreaker other = breaker();
        call(breaker, 5, false);
        call(other, 20, false);

        breaker.transitionTo(State.CLOSED);
        assertThat(breaker.view().window()).isEqualTo(CallCounts.NONE);
        settle();

        assertIs(other, State.CLOSED, Authority.CLUSTER);
        assertThat(other.view().epoch()).isOne();
    }

    @ParameterizedTest
    @CsvSource({"true, CLOSED", "false, OPEN"})
    void manualProbesShareTheirResult(boolean succeed, State after) {
        CircuitBreaker breaker = breaker();
        breaker.transitionTo(State.HALF_OPEN);
        pass(1);
        assertIs(breaker, State.HALF_OPEN, Authority.INSTANCE);
        assertThat(children("permits")).isEmpty();
        assertThat(shared()).isEqualTo(OPEN);

        call(breaker, 10, succeed);
        pass(1);

        assertIs(breaker, after, Authority.CLUSTER);
    }

    @Test
    void manualProbesEndWhenTheOthersClose() {
        CircuitBreaker breaker = breaker();
        breaker.transitionTo(State.HALF_OPEN);
        settle();

        share(OPEN.to(State.CLOSED));

        assertIs(breaker, State.CLOSED, Authority.CLUSTER);
    }

    @Test
    void recoveryOvertakesTheCommitThatOpens() {
        CircuitBreaker breaker = breaker();
        breaker.transitionTo(State.HALF_OPEN);

        call(breaker, 10, true);
        // Any further event must keep the recovery, although the shared state still looks closed.
        breaker.reconfigure(DEFAULTS);
        settle();

        assertIs(breaker, State.CLOSED, Authority.CLUSTER);
    }

    @Test
    void probeOfAnAbandonedStateYieldsToTheOthers() {
        share(HALF_OPEN);
        CircuitBreaker breaker = breaker();
        assertIs(breaker, State.HALF_OPEN, Authority.INSTANCE);

        share(HALF_OPEN.to(State.OPEN));

        assertIs(breaker, State.OPEN, Authority.CLUSTER);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void recoveryWithoutTheBackendYieldsToANewerFailure(boolean isOwnFailure) {
        Quorate client = open("a", MINUTE);
        Session session = session(client);
        CircuitBreaker breaker = client.circuitBreaker(NAME);
        share(OPEN);
        fixture().cut(session);
        pass(6);
        call(breaker, 10, true);
        assertIs(breaker, State.CLOSED, Authority.DETACHED);

        if (isOwnFailure) {
            call(breaker, 20, false);
        } else {
            share(HALF_OPEN.to(State.OPEN));
        }
        fixture().restore(session);
        pass(3);

        assertThat(breaker.view().authority()).isEqualTo(Authority.CLUSTER);
        assertThat(shared().circuitState().period()).as("the same outage").isOne();
    }

    @Test
    void overrideDiscardsATransitionThatIsNotSharedYet() {
        CircuitBreaker breaker = openAltered().circuitBreaker(NAME);
        Runnable send = delayNextCommit();
        breaker.transitionTo(State.OPEN);
        SharedState overridden = SharedState.INITIAL.overriddenBy(ManualOverride.metricsOnly("looking", MINUTE), 0);
        share(overridden);

        send.run();

        assertThat(shared()).isEqualTo(overridden);
    }

    @Test
    void overrideEndsAlthoughTheBackendRefusesWrites() {
        CircuitBreaker breaker = openAltered().circuitBreaker(NAME);
        refuse("commit");
        share(SharedState.INITIAL.overriddenBy(ManualOverride.forcedOpen("repair", Duration.ofSeconds(2)), 0));

        pass(2.9);
        assertIs(breaker, State.OPEN, Authority.CLUSTER);
        assertThat(breaker.view().retryAfter()).contains(Duration.ZERO);
        pass(0.1);
        assertIs(breaker, State.CLOSED, Authority.INSTANCE);
    }

    @ParameterizedTest
    @CsvSource({
        "slidingWindowSize, 50, 0",
        "slidingWindowType, TIME_BASED, 0",
        "enabled, false, 0",
        "probeTimeout, 1s, 5"
    })
    void onlyANewWindowForgetsTheCalls(String option, String value, int calls) {
        CircuitBreaker breaker = breaker();
        call(breaker, 5, false);

        breaker.reconfigure(
                DEFAULTS.toBuilder().properties(Map.of(option, value)).build());

        assertThat(breaker.view().window().calls()).isEqualTo(calls);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void callsLeaveTheWindowOfAnIdleBreaker(int laterCalls) {
        CircuitBreaker breaker = breaker(DEFAULTS.toBuilder()
                .slidingWindowType(SlidingWindowType.TIME_BASED)
                .slidingWindowSize(20)
                .slowCallDurationThreshold(MINUTE));
        call(breaker, 19, false);
        pass(22);

        call(breaker, laterCalls, false);

        assertThat(breaker.view().window()).isEqualTo(new CallCounts(laterCalls, laterCalls, 0));
    }

    @Test
    void callThatHangsLongerThanTheActiveTimeIsSlowOnce() {
        CircuitBreaker breaker = breaker(DEFAULTS.toBuilder().slowCallDurationThreshold(Duration.ofSeconds(15)));
        pass(20);
        Permission hanging = breaker.acquirePermission();

        pass(14);
        assertThat(breaker.view().window()).isEqualTo(CallCounts.NONE);
        pass(2);
        assertThat(breaker.view().window()).isEqualTo(new CallCounts(1, 0, 1));
        hanging.onSuccess();
        assertThat(breaker.view().window()).isEqualTo(new CallCounts(1, 0, 1));
    }

    @Test
    void eventsCountProbesAndTheCallsOfAReplacedWindow() {
        List<QuorateListener.Event> events = new ArrayList<>();
        CircuitBreaker breaker =
                open("a", options -> options.listener(events::add)).circuitBreaker(NAME);
        call(breaker, 2, false);
        breaker.transitionTo(State.HALF_OPEN);

        call(breaker, 4, true);
        call(breaker, 1, false);
        pass(3);

        assertThat(events)
                .filteredOn(BreakerEvent.Calls.class::isInstance)
                .containsExactly(new BreakerEvent.Calls(NAME, 4, 3, 0, 0));
    }

    @Test
    void stateOfAClosedClientFollowsTheTimeWithoutACall() {
        Quorate client = open("a");
        CircuitBreaker breaker = client.circuitBreaker(NAME);
        await(client.closeAsync());
        breaker.transitionTo(State.OPEN);

        pass(5);

        assertThat(breaker.state()).isEqualTo(State.HALF_OPEN);
    }

    @Test
    void lateSuccessClosesABreakerThatDecidesAlone() {
        CircuitBreaker breaker =
                breaker(DEFAULTS.toBuilder().minimumVotingInstances(2).probeTimeout(Duration.ofMillis(10)));
        call(breaker, 20, false);
        pass(5);
        Permission probe = breaker.acquirePermission();
        pass(0.01);
        assertIs(breaker, State.OPEN, Authority.INSTANCE);

        probe.onSuccess();

        assertIs(breaker, State.CLOSED, Authority.CLUSTER);
    }

    @Test
    void releaseOfTheLastRunningProbeEndsTheRound() {
        CircuitBreaker breaker = breaker();
        breaker.transitionTo(State.HALF_OPEN);
        call(breaker, 1, true);
        Permission unused = breaker.acquirePermission();
        pass(2);

        unused.release();

        assertThat(breaker.state()).isEqualTo(State.CLOSED);
    }

    @Test
    void failureIsCountedBeforeItsFutureCompletes() {
        List<Throwable> judged = new ArrayList<>();
        CircuitBreaker breaker = breaker(DEFAULTS.toBuilder().recordException(judged::add));
        CompletableFuture<String> answer = new CompletableFuture<>();
        CompletableFuture<Long> failures = breaker.executeAsync(() -> answer.thenApply(String::trim))
                .handle((result, failure) -> breaker.view().window().failures());
        IOException down = new IOException("it is down");
        TimeoutException timeout = new TimeoutException();

        answer.completeExceptionally(down);
        breaker.executeAsync(CompletableFuture<String>::new).completeExceptionally(timeout);

        assertThat(failures).isCompletedWithValue(1L);
        assertThat(judged).containsExactly(down, timeout);
    }

    @Test
    void rejectionNamesAnOverrideUntilAToolClearsIt() throws InterruptedException {
        CircuitBreaker breaker = breaker();
        String longest = "x".repeat(ManualOverride.MAX_REASON);
        breaker.override(ManualOverride.forcedOpen(longest, MINUTE));
        settle();
        assertThatThrownBy(breaker::acquirePermission).hasMessageContaining("forced by an override: " + longest);

        CircuitBreaker.clearOverrideByName(peer(), breaker.name());
        settle();

        assertThat(call(breaker, 1, true)).isOne();
    }

    @Test
    void instanceKeepsItsVoteWhileItIsHalfOpenAlone() {
        CircuitBreakerOptions.Builder two = DEFAULTS.toBuilder().minimumVotingInstances(2);
        call(breaker(two), 20, false);
        pass(7);

        call(breaker(two), 20, false);
        pass(2);

        assertThat(shared()).isEqualTo(OPEN);
    }

    @Test
    void limitOfOpenBreakersCountsThoseOfOtherClients() {
        for (int host = 0; host < EntryQuota.LIMIT; host++) {
            write(BreakerEntries.stateKey(BreakerEntries.rootOf("host-" + host)), OPEN.encode());
        }
        CircuitBreaker breaker = breaker();
        call(breaker, 20, false);
        pass(2);
        assertIs(breaker, State.OPEN, Authority.INSTANCE);

        write(
                BreakerEntries.stateKey(BreakerEntries.rootOf("host-0")),
                OPEN.to(State.CLOSED).encode());
        pass(2);

        assertIs(breaker, State.OPEN, Authority.CLUSTER);
    }

    @Test
    void slowCallThatReachesTheThresholdOpensAtOnce() {
        CircuitBreaker breaker =
                breaker(DEFAULTS.toBuilder().minimumNumberOfCalls(1).slowCallDurationThreshold(Duration.ofMillis(1)));
        Permission slow = breaker.acquirePermission();
        pass(0.001);

        slow.onSuccess();

        assertThat(breaker.state()).isEqualTo(State.OPEN);
    }
}
