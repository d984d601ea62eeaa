package io.quorate.breaker;

import org.jspecify.annotations.Nullable;

/**
 * Decides about the calls that arrive now. A call reads nothing else.
 *
 * @param way the treatment of calls
 * @param state the state of the breaker
 * @param authority the instances that decided the state
 * @param epoch the number of the shared state, as last seen
 * @param bucket counts the calls that end now
 * @param slowNanos the duration from which a call is slow; {@link Long#MAX_VALUE} if calls are not timed
 * @param timedOneIn the number of calls of which one is timed and represents the others, a power of two
 * @param dueNanos the time on the ticker at which rejected calls may pass again
 * @param reason the reason of an override that rejects calls, or {@code null}
 * @param callDriven whether there is no timer, so that calls have to check the time
 */
record Gate(
        Way way,
        CircuitBreaker.State state,
        CircuitBreaker.Authority authority,
        long epoch,
        CallWindow.Bucket bucket,
        long slowNanos,
        int timedOneIn,
        long dueNanos,
        @Nullable String reason,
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

    /** Returns whether some or all calls are timed. */
    boolean times() {
        return slowNanos != Long.MAX_VALUE && way != Way.BYPASS;
    }

    /** Returns whether a call that passed this gate still counts under a later one. */
    boolean countsIn(Gate now) {
        return bucket.window() == now.bucket.window();
    }

    boolean sameStateAs(Gate other) {
        return way == other.way && state == other.state && authority == other.authority && epoch == other.epoch;
    }
}
