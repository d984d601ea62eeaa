package io.quorate.breaker;

import io.quorate.breaker.CircuitBreaker.State;
import org.jspecify.annotations.Nullable;

/**
 * The circuit that this instance uses when it decides alone. It has no timer: its owner calls {@link #advance}. Guarded
 * by the breakers' lock.
 */
final class LocalCircuit {

    private CircuitState circuitState = CircuitState.INITIAL;
    private long sinceNanos;
    private Trial trial = new Trial();

    CircuitState circuitState() {
        return circuitState;
    }

    long sinceNanos() {
        return sinceNanos;
    }

    void moveTo(State next, long now) {
        if (next != circuitState.state()) {
            continueFrom(circuitState.to(next), now);
        }
    }

    /** Takes over a state that began at the given time. */
    void continueFrom(CircuitState state, long beganNanos) {
        circuitState = state;
        sinceNanos = beganNanos;
        trial = new Trial();
    }

    /** Changes the state as the time and the probes require. Returns whether the circuit has closed. */
    boolean advance(int probes, long now, CircuitBreakerOptions options) {
        if (circuitState.isOpen() && now >= dueNanos(options)) {
            moveTo(State.HALF_OPEN, now);
        }
        Trial.Verdict verdict = trial.verdict(probes, now, options);
        if (verdict != Trial.Verdict.PENDING) {
            moveTo(verdict == Trial.Verdict.PASSED ? State.CLOSED : State.OPEN, now);
        }
        return verdict == Trial.Verdict.PASSED;
    }

    /** Returns the time at which the state may change without a call, or {@link Long#MAX_VALUE}. */
    long dueNanos(CircuitBreakerOptions options) {
        return circuitState.isOpen() ? sinceNanos + options.waitNanos(circuitState.round()) : trial.dueNanos();
    }

    /** Returns a probe, or null if there is none for this call. */
    Trial.@Nullable Probe takeProbe(int probes, long now, CircuitBreakerOptions options) {
        return circuitState.isHalfOpen() ? trial.take(probes, now, options) : null;
    }
}
