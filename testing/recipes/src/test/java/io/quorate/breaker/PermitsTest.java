package io.quorate.breaker;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.breaker.CircuitBreaker.Authority;
import io.quorate.breaker.CircuitBreaker.Permission;
import io.quorate.breaker.CircuitBreaker.State;
import io.quorate.spi.Session;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which instance gets a permit, and how many probes the permit allows. */
final class PermitsTest extends BreakerClients {

    private static final Key MAIN = ROOT.child("permits").child("0");

    @ParameterizedTest
    @CsvSource({"1, 1, 1", "2, 1, 1", "3, 1, 2", "4, 1, 2", "10, 1, 8", "10, 3, 1"})
    void mainPermitLeavesAProbeForEachSpareOne(int permitted, int pause, int probes) {
        CircuitBreaker breaker = breaker(DEFAULTS.toBuilder().permittedNumberOfCallsInHalfOpenState(permitted));
        callEvery(pause, 4, breaker);
        share(HALF_OPEN);

        assertThat(call(breaker, probes - 1, true)).isEqualTo(probes - 1);
        assertThat(breaker.state()).isEqualTo(State.HALF_OPEN);
        call(breaker, 1, true);

        assertIs(breaker, State.CLOSED, Authority.INSTANCE);
        settle();
        assertIs(breaker, State.CLOSED, Authority.CLUSTER);
        assertThat(children("permits")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1, 4, 1", "3, 4, 2", "10, 4, 3", "10, 2, 1"})
    void onlyRareCallersTakeSparePermits(int permitted, int pause, int permits) {
        CircuitBreaker[] breakers = Stream.generate(
                        () -> breaker(DEFAULTS.toBuilder().permittedNumberOfCallsInHalfOpenState(permitted)))
                .limit(4)
                .toArray(CircuitBreaker[]::new);
        callEvery(pause, 3, breakers);

        share(HALF_OPEN);
        pass(0.5);

        assertThat(children("permits")).hasSize(permits);
    }

    @Test
    void busyInstanceTakesASparePermitAfterFourSeconds() {
        CircuitBreaker breaker = breaker();
        callEvery(1, 5, breaker);
        write(MAIN, Bytes.EMPTY);
        share(HALF_OPEN);

        callEvery(1, 3, breaker);
        assertThat(children("permits")).containsExactly(MAIN);
        callEvery(1, 2, breaker);

        assertThat(call(breaker, 1, true)).isOne();
        assertThat(breaker.state()).isEqualTo(State.CLOSED);
    }

    @Test
    void holderYieldsToAnInstanceThatCallsFourTimesAsOften() {
        CircuitBreaker breaker = breaker();
        callEvery(4, 3, breaker);
        share(OPEN);

        publishPeer(2);
        assertThat(children("permits")).containsExactly(MAIN);
        publishPeer(1);
        pass(0.2);

        assertThat(children("permits")).extracting(Key::name).containsExactly("1");
    }

    @Test
    void holderKeepsItsPermitOnceItsProbeRuns() {
        CircuitBreaker breaker = breaker();
        callEvery(4, 3, breaker);
        share(HALF_OPEN);
        breaker.acquirePermission();

        publishPeer(1);
        pass(2.9);
        assertThat(children("permits")).containsExactly(MAIN);
        assertThat(breaker.state()).isEqualTo(State.HALF_OPEN);
        pass(0.1);

        assertThat(shared()).as("after the timeout").isEqualTo(HALF_OPEN.to(State.OPEN));
    }

    @Test
    void permitChangesHandsAfterEachFailure() {
        CircuitBreaker[] breakers = {breaker(), breaker()};
        callEvery(1, 3, breakers);
        share(OPEN);
        StringBuilder probers = new StringBuilder();

        for (int i = 0; i < 80; i++) {
            probers.append("a".repeat(call(breakers[0], 1, false))).append("b".repeat(call(breakers[1], 1, false)));
            pass(0.5);
        }

        assertThat(probers.toString()).hasSize(7).doesNotContain("aa", "bb");
    }

    @Test
    void instanceWithoutCallsRequestsAPermitLast() {
        breaker();
        share(OPEN);

        pass(0.3);
        assertThat(children("permits")).isEmpty();
        pass(0.2);
        assertThat(children("permits")).containsExactly(MAIN);
    }

    @Test
    void holderThatMissedItsRoundProbesWithItsSecondCall() {
        CircuitBreaker breaker = breaker();
        callEvery(1, 2, breaker);
        share(OPEN);
        SharedState nextRound = HALF_OPEN.to(State.OPEN);
        share(nextRound);

        assertThat(call(breaker, 1, false)).isZero();
        assertThat(call(breaker, 5, false)).isOne();
        settle();

        assertThat(shared()).as("the wait does not begin again").isEqualTo(nextRound);
        assertThat(call(breaker, 5, false)).isZero();
    }

    @Test
    void eachHolderGetsItsTimeBeforeItsPermitIsRemoved() {
        CircuitBreaker breaker = breaker(DEFAULTS.toBuilder().permittedNumberOfCallsInHalfOpenState(1));
        callEvery(1, 5, breaker);
        write(MAIN, Bytes.EMPTY);
        share(HALF_OPEN);
        callEvery(1, 15, breaker);
        publishPeer(1);
        fixture().deleteRaw(MAIN);
        await(session(peer())
                .commit(Commit.builder().createOwned(MAIN, Bytes.utf8("next")).build()));

        callEvery(1, 21, breaker);
        assertThat(valueOf(peer(), MAIN)).contains(Bytes.utf8("next"));
        callEvery(1, 1, breaker);
        assertThat(valueOf(peer(), MAIN)).isEmpty();
    }

    @Test
    void probeOfAnEarlierOutageDecidesNothing() {
        CircuitBreaker breaker = breaker();
        callEvery(1, 2, breaker);
        share(HALF_OPEN);
        Permission probe = breaker.acquirePermission();
        SharedState nextOutage = HALF_OPEN.to(State.CLOSED).to(State.OPEN).to(State.HALF_OPEN);
        share(nextOutage);

        probe.onSuccess();
        pass(2);

        assertThat(shared()).isEqualTo(nextOutage);
    }

    @Test
    void probeOfADeletedStateDecidesNothing() {
        Quorate client = open("a", MINUTE);
        Session session = session(client);
        CircuitBreaker breaker = client.circuitBreaker(NAME);
        callEvery(1, 2, breaker);
        share(HALF_OPEN);
        Permission probe = breaker.acquirePermission();
        fixture().cut(session);
        fixture().deleteRaw(STATE);
        share(HALF_OPEN);
        fixture().restore(session);
        pass(1);

        probe.onSuccess();
        pass(2);

        assertThat(shared()).isEqualTo(HALF_OPEN);
    }

    @Test
    void lateSuccessOfAnEarlierOutageClosesNothing() {
        CircuitBreaker breaker = breaker();
        callEvery(1, 2, breaker);
        share(HALF_OPEN);
        Permission probe = breaker.acquirePermission();
        pass(4);
        share(shared().to(State.CLOSED).to(State.OPEN));

        probe.onSuccess();

        assertIs(breaker, State.OPEN, Authority.CLUSTER);
    }

    @Test
    void lateRequestGetsNoPermitOfAClosedBreaker() {
        openAltered().circuitBreaker(NAME);
        Runnable send = delayNextCommit();
        share(OPEN);
        pass(1);
        share(OPEN.to(State.CLOSED));

        send.run();

        assertThat(children("permits")).isEmpty();
        assertThat(commits()).as("there was no permit to return").isOne();
    }
}
