package io.quorate.breaker;

import io.quorate.breaker.CircuitBreaker.State;

/**
 * The state of a circuit, shared or local.
 *
 * <pre>
 *           calls fail           the wait is over
 *   CLOSED ────────────▶ OPEN ─────────────────────▶ HALF_OPEN
 *     ▲                  │  ▲       probes fail        │  │
 *     │                  │  └──────── round + 1 ───────┘  │
 *     └──────────────────┴─── probes succeed ─────────────┘
 * </pre>
 *
 * @param epoch the number of this state, which rises by one with each change
 * @param round the number of rounds of probes that have failed since the circuit was closed
 */
record CircuitState(State state, long epoch, int round) {

    /** The state of a new breaker. */
    static final CircuitState INITIAL = new CircuitState(State.CLOSED, 0, 0);

    /** Returns the state after a change. */
    CircuitState to(State next) {
        boolean hasFailed = state == State.HALF_OPEN && next == State.OPEN && round < Integer.MAX_VALUE;
        return new CircuitState(next, epoch + 1, next == State.CLOSED ? 0 : round + (hasFailed ? 1 : 0));
    }

    /** Returns the epoch in which the circuit last opened or closed. All rounds of one outage have the same. */
    long period() {
        return epoch - 2L * round - (isHalfOpen() ? 1 : 0);
    }

    boolean isClosed() {
        return state == State.CLOSED;
    }

    boolean isOpen() {
        return state == State.OPEN;
    }

    boolean isHalfOpen() {
        return state == State.HALF_OPEN;
    }
}
