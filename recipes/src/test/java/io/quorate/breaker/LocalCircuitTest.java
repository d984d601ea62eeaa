package io.quorate.breaker;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.breaker.CircuitBreaker.State;
import io.quorate.breaker.LocalCircuit.Slot;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The times and probes of an instance that decides alone. */
final class LocalCircuitTest {

    private static final CircuitBreakerOptions OPTIONS = CircuitBreakerOptions.builder()
            .openCircuitDuration(Duration.ofSeconds(7))
            .sleepWindow(Duration.ofSeconds(1))
            .permittedProbes(2)
            .build();

    private final LocalCircuit circuit = new LocalCircuit(() -> {});
    private long now = 1_000;

    @Test
    void waitDoublesWithEachFailedRoundUpToSixteenfold() {
        circuit.trip(now);

        for (int seconds : new int[] {7, 1, 2, 4, 8, 16, 16}) {
            assertThat(after(Duration.ofSeconds(seconds).minusNanos(1))).isEqualTo(State.OPEN);
            assertThat(circuit.take(now, OPTIONS)).isNull();
            assertThat(after(Duration.ofNanos(1))).isEqualTo(State.HALF_OPEN);
            circuit.failed(take(), now, OPTIONS);
        }
    }

    @Test
    void onlyAReleasedProbeCanBeTakenAgain() {
        halfOpen();
        Slot first = take();
        Slot second = take();
        circuit.passed(first, now, OPTIONS);
        assertThat(circuit.take(now, OPTIONS)).isNull();

        circuit.release(second);

        assertThat(after(OPTIONS.probeTimeout())).as("no probe is running").isEqualTo(State.HALF_OPEN);
        circuit.passed(take(), now, OPTIONS);
        assertThat(state()).isEqualTo(State.CLOSED);
    }

    @Test
    void probeThatPassesAfterItsTimeoutHasFailed() {
        halfOpen();
        Slot probe = take();
        assertThat(after(OPTIONS.probeTimeout().minusNanos(1))).isEqualTo(State.HALF_OPEN);

        circuit.passed(probe, now + 1, OPTIONS);

        assertThat(state()).isEqualTo(State.OPEN);
    }

    @Test
    void probeOfAnEarlierRoundDoesNotCount() {
        halfOpen();
        Slot old = take();
        circuit.reset(now);
        halfOpen();
        Slot first = take();
        circuit.passed(take(), now, OPTIONS);

        circuit.release(old);
        circuit.passed(old, now, OPTIONS);
        circuit.failed(old, now, OPTIONS);

        assertThat(state()).isEqualTo(State.HALF_OPEN);
        assertThat(circuit.take(now, OPTIONS)).isNull();
        circuit.passed(first, now, OPTIONS);
        assertThat(state()).isEqualTo(State.CLOSED);
    }

    @Test
    void circuitClosesIfNewOptionsNeedFewerProbes() {
        halfOpen();
        circuit.passed(take(), now, OPTIONS);

        circuit.advance(now, OPTIONS.toBuilder().permittedProbes(1).build());

        assertThat(state()).isEqualTo(State.CLOSED);
    }

    private void halfOpen() {
        circuit.trip(now);
        assertThat(after(OPTIONS.openCircuitDuration())).isEqualTo(State.HALF_OPEN);
    }

    private Slot take() {
        return requireNonNull(circuit.take(now, OPTIONS));
    }

    private State after(Duration time) {
        now += time.toNanos();
        circuit.advance(now, OPTIONS);
        return state();
    }

    private State state() {
        return circuit.circuitState().state();
    }
}
