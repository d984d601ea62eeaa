package io.quorate.breaker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.Bytes;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import io.quorate.breaker.CircuitBreaker.State;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The stored state of a breaker, and its numbers. */
final class SharedStateTest {

    private static final SharedState OPEN = SharedState.INITIAL.to(State.OPEN);
    private static final ManualOverride OVERRIDE = ManualOverride.disabled("repair", Duration.ofMinutes(1));

    @Test
    void largestNumbersAreReadAsWritten() {
        SharedState state =
                new SharedState(new CircuitState(State.HALF_OPEN, 1L << 62, Integer.MAX_VALUE), 3, OVERRIDE, 4);

        assertThat(SharedState.decode(state.encode())).isEqualTo(state);
        assertThat(state.to(State.OPEN).circuitState().round()).isEqualTo(Integer.MAX_VALUE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"epoch=-1", "epoch=4611686018427387905", "round=2147483648", "override=DISABLED"})
    void impossibleValueIsRefused(String lastLine) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SharedState.decode(Bytes.utf8(OPEN.encode().utf8() + lastLine)));
    }

    @Test
    void entryWithoutAValueIsClosed() {
        assertThat(SharedState.decode(null)).isEqualTo(SharedState.INITIAL);
    }

    @Test
    void roundsOfOneOutageShareTheirPeriod() {
        CircuitState state = OPEN.circuitState();
        for (State next : List.of(State.HALF_OPEN, State.OPEN, State.HALF_OPEN, State.OPEN)) {
            state = state.to(next);
            assertThat(state.period()).isOne();
        }

        assertThat(state.round()).isEqualTo(2);
        assertThat(state.to(State.CLOSED)).isEqualTo(new CircuitState(State.CLOSED, 6, 0));
    }

    @Test
    void overrideOutlastsATransitionAndNeverReusesANumber() {
        SharedState state = OPEN.overriddenBy(OVERRIDE, 1).withoutOverride().overriddenBy(OVERRIDE, 7);

        assertThat(state.to(State.CLOSED))
                .isEqualTo(new SharedState(new CircuitState(State.CLOSED, 2, 0), 2, OVERRIDE, 7));
    }

    @Test
    void clockThatIsBehindDoesNotExtendAnOverride() {
        assertThat(OPEN.overriddenBy(OVERRIDE, 9_000).overrideAge(1_000)).isZero();
    }
}
