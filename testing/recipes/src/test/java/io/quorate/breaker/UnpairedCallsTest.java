package io.quorate.breaker;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.breaker.CircuitBreaker.CallCounts;
import io.quorate.breaker.CircuitBreaker.State;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A framework reports outcomes without the permissions that they belong to. */
final class UnpairedCallsTest extends BreakerClients {

    private static final long SECOND = 1_000_000_000;

    @Test
    void callIsSlowOnlyAboveTheThreshold() {
        CircuitBreaker breaker = breaker(DEFAULTS.toBuilder().slowCallDurationThreshold(Duration.ofSeconds(1)));
        UnpairedCalls calls = UnpairedCalls.of(breaker);

        calls.record(false, -1);
        calls.record(true, SECOND);
        calls.record(false, SECOND + 1);

        assertThat(breaker.view().window()).isEqualTo(new CallCounts(3, 1, 1));
    }

    @Test
    void releaseLetsAnotherCallProbe() {
        CircuitBreaker breaker = halfOpen();
        UnpairedCalls calls = UnpairedCalls.of(breaker);
        calls.release();
        assertThat(calls.tryAcquire()).isTrue();
        assertThat(calls.tryAcquire()).isFalse();

        calls.release();

        assertThat(calls.tryAcquire()).isTrue();
        assertThat(breaker.view().rejected()).isOne();
    }

    @Test
    void outcomeWithoutAPermissionCountsAsAProbe() {
        CircuitBreaker breaker = halfOpen();
        UnpairedCalls calls = UnpairedCalls.of(breaker);

        calls.record(false, 0);
        calls.record(true, 0);

        assertThat(breaker.state()).isEqualTo(State.CLOSED);
        assertThat(breaker.view().window()).isEqualTo(new CallCounts(1, 1, 0));
    }

    @ParameterizedTest
    @CsvSource({"0, OPEN", "9, HALF_OPEN"})
    void failureBelongsToTheProbeThatBeganWithItsCall(int seconds, State after) {
        CircuitBreaker breaker = halfOpen();
        UnpairedCalls calls = UnpairedCalls.of(breaker);
        assertThat(calls.tryAcquire()).isTrue();
        pass(9);
        assertThat(calls.tryAcquire()).isTrue();

        calls.record(true, seconds * SECOND);
        settle();

        assertThat(breaker.state()).isEqualTo(after);
    }

    @Test
    void probeOfAnEarlierOutageTakesNoOutcome() {
        CircuitBreaker breaker = halfOpen();
        UnpairedCalls calls = UnpairedCalls.of(breaker);
        assertThat(calls.tryAcquire()).isTrue();
        breaker.transitionTo(State.HALF_OPEN);

        calls.record(false, 100 * SECOND);

        assertThat(breaker.state()).isEqualTo(State.CLOSED);
    }

    private CircuitBreaker halfOpen() {
        CircuitBreaker breaker = breaker(DEFAULTS.toBuilder().permittedNumberOfCallsInHalfOpenState(1));
        share(HALF_OPEN);
        pass(1);
        return breaker;
    }
}
