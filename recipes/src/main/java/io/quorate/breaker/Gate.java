package io.quorate.breaker;

import org.jspecify.annotations.Nullable;

/**
 * Decides about the calls that arrive now.
 *
 * @param way the treatment of calls
 * @param state the state of the breaker
 * @param authority the instances that decided the state
 * @param epoch the number of the shared state, as last seen
 * @param window counts the calls that begin now. The circuit replaces it when it opens for all or closes
 * @param slowNanos the duration from which a call is slow; {@link Long#MAX_VALUE} if calls are not timed
 * @param timedOneIn the number of calls of which one is timed and represents the others, a power of two
 * @param dueNanos the time on the ticker at which an open breaker may let calls pass again
 * @param override the override that holds, or {@code null}
 * @param callDriven whether no timer may be running, so that calls have to check the time
 */
record Gate(
        Way way,
        CircuitBreaker.State state,
        CircuitBreaker.Authority authority,
        long epoch,
        CallWindow window,
        long slowNanos,
        int timedOneIn,
        long dueNanos,
        CircuitBreaker.@Nullable ManualOverride override,
        boolean callDriven) {

    /** The treatment of calls. */
    enum Way {
        /** Calls pass and count. */
        PASS,
        /** Calls pass and do not count. */
        BYPASS,
        /** Calls are rejected. */
        REJECT,
        /** A call passes if it gets a probe. */
        PROBE
    }

    /** Returns whether calls just pass and count. */
    boolean isPlain() {
        return way == Way.PASS && !callDriven;
    }

    /** Returns whether all calls pass. */
    boolean isClosed() {
        return state == CircuitBreaker.State.CLOSED;
    }

    /** Returns whether some or all calls are timed. */
    boolean times() {
        return slowNanos != Long.MAX_VALUE && way == Way.PASS;
    }

    /** Returns whether a call that passed this gate still counts under a later one. */
    boolean countsIn(Gate now) {
        return window == now.window;
    }

    boolean sameStateAs(Gate other) {
        return state == other.state && authority == other.authority && epoch == other.epoch;
    }
}
