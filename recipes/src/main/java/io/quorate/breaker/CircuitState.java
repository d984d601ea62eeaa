package io.quorate.breaker;

import io.quorate.breaker.CircuitBreaker.State;
import java.time.Duration;
import java.util.Optional;

/**
 * The state of a circuit, shared or local, and the one function that changes it.
 *
 * <pre>
 *            ThresholdCrossed              WaitOver
 *   Closed ───────────────────▶ Open ─────────────────▶ HalfOpen
 *     ▲                          ▲        ProbeFailed      │  │ ProbePassed, but not the last
 *     │                          └──────────(round+1)──────┘  └──▶ HalfOpen, one slot less
 *     └─────────────────────── ProbePassed, the last ──────┘
 * </pre>
 */
sealed interface CircuitState {

    /** The state of a new breaker. */
    CircuitState INITIAL = new Closed(0);

    /** Returns the number of this state, which rises by one with each change of state. */
    long epoch();

    /** Returns the state as users see it. */
    State state();

    /**
     * Calls pass.
     *
     * @param epoch the number of the state
     */
    record Closed(long epoch) implements CircuitState {
        @Override
        public State state() {
            return State.CLOSED;
        }
    }

    /**
     * Calls are rejected.
     *
     * @param epoch the number of the state
     * @param round the number of rounds of probes that have failed since the circuit was closed
     */
    record Open(long epoch, int round) implements CircuitState {

        private static final int MAX_DOUBLINGS = 4;

        @Override
        public State state() {
            return State.OPEN;
        }

        /** Returns the time before the next round of probes. */
        long waitNanos(CircuitBreakerOptions options) {
            Duration wait = round == 0
                    ? options.openCircuitDuration()
                    : options.sleepWindow().multipliedBy(1L << Math.min(round - 1, MAX_DOUBLINGS));
            return wait.toNanos();
        }
    }

    /**
     * Probes pass.
     *
     * @param epoch the number of the state
     * @param round the number of rounds of probes that have failed since the circuit was closed
     * @param passed the slots whose probe succeeded, one bit each
     */
    record HalfOpen(long epoch, int round, long passed) implements CircuitState {
        @Override
        public State state() {
            return State.HALF_OPEN;
        }

        boolean hasPassed(int slot) {
            return (passed & 1L << slot) != 0;
        }

        /** Returns the trigger that closes the circuit if new options permit fewer probes than have succeeded. */
        Optional<Trigger> completion(int permittedProbes) {
            return Long.bitCount(passed) >= permittedProbes
                    ? Optional.of(new ProbePassed(Long.numberOfTrailingZeros(passed)))
                    : Optional.empty();
        }
    }

    /** An event that changes the state. */
    sealed interface Trigger {}

    /** Calls fail too often. */
    record ThresholdCrossed() implements Trigger {}

    /** The time to stay open is over. */
    record WaitOver() implements Trigger {}

    /**
     * A probe succeeded.
     *
     * @param slot the number of the probe in its round
     */
    record ProbePassed(int slot) implements Trigger {}

    /** A probe failed. */
    record ProbeFailed() implements Trigger {}

    /**
     * Returns the state that follows.
     *
     * @param permittedProbes the number of probes that must succeed
     * @return the same state if the trigger does not apply to it
     */
    static CircuitState next(CircuitState circuitState, Trigger trigger, int permittedProbes) {
        long epoch = circuitState.epoch() + 1;
        if (circuitState instanceof Closed && trigger instanceof ThresholdCrossed) {
            return new Open(epoch, 0);
        }
        if (circuitState instanceof Open open && trigger instanceof WaitOver) {
            return new HalfOpen(epoch, open.round(), 0);
        }
        if (circuitState instanceof HalfOpen half && trigger instanceof ProbeFailed) {
            return new Open(epoch, half.round() + 1);
        }
        if (circuitState instanceof HalfOpen half && trigger instanceof ProbePassed probe) {
            long passed = half.passed() | 1L << probe.slot();
            return Long.bitCount(passed) >= permittedProbes
                    ? new Closed(epoch)
                    : new HalfOpen(half.epoch(), half.round(), passed);
        }
        return circuitState;
    }
}
