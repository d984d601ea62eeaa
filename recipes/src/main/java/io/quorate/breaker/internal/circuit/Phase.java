package io.quorate.breaker.internal.circuit;

import io.quorate.breaker.CircuitBreaker.CallCounts;
import io.quorate.breaker.CircuitBreaker.State;
import io.quorate.breaker.CircuitBreakerOptions;
import java.time.Duration;

/** A state of a {@link Circuit}, with the data that only this state needs. Each change creates a new object. */
public sealed interface Phase {

    State state();

    /** Calls pass, and count in the window. */
    record Closed(CallWindow window) implements Phase {
        @Override
        public State state() {
            return State.CLOSED;
        }
    }

    /**
     * Calls are rejected.
     *
     * @param failedTrials the number of trials that have failed since the circuit was closed
     * @param openedBy the calls that ended the closed state
     */
    record Open(long sinceNanos, int failedTrials, CallCounts openedBy) implements Phase {
        @Override
        public State state() {
            return State.OPEN;
        }
    }

    /**
     * A trial. Its first call goes alone. If that succeeds, the calls of the next second follow, and their rates
     * decide. Guarded by the circuit's lock.
     */
    final class HalfOpen implements Phase {

        private static final long FOLLOW_UP_NANOS = Duration.ofSeconds(1).toNanos();

        private final Open before;
        private CallCounts ended = CallCounts.NONE;
        private int running;
        private long lastStartNanos;
        private boolean hasSucceeded;
        private long firstSuccessNanos;
        private boolean hasTimedOut;

        HalfOpen(Open before) {
            this.before = before;
        }

        @Override
        public State state() {
            return State.HALF_OPEN;
        }

        Open before() {
            return before;
        }

        boolean hasTimedOut() {
            return hasTimedOut;
        }

        boolean tryStart(long now, CircuitBreakerOptions options) {
            if (ended.calls() + running >= (hasSucceeded ? options.permittedNumberOfCallsInHalfOpenState() : 1)) {
                return false;
            }
            running++;
            lastStartNanos = now;
            return true;
        }

        /** Ends a call that does not count, so that another one may take its place. */
        void release() {
            running--;
        }

        void end(boolean hasFailed, boolean isSlow, long now) {
            running--;
            ended = ended.plus(new CallCounts(1, hasFailed ? 1 : 0, isSlow ? 1 : 0));
            if (!hasSucceeded && !hasFailed && !isSlow) {
                hasSucceeded = true;
                firstSuccessNanos = now;
            }
        }

        /**
         * Returns the next state, which is half-open while the trial continues. Also records whether the running calls
         * have timed out, in which case they count as failures.
         */
        State verdict(long now, CircuitBreakerOptions options) {
            hasTimedOut = running > 0
                    && now - lastStartNanos >= options.trialTimeout().toNanos();
            CallCounts calls = hasTimedOut ? ended.plus(new CallCounts(running, running, 0)) : ended;
            if (!hasSucceeded) {
                return calls.calls() > 0 ? State.OPEN : State.HALF_OPEN;
            }
            boolean isOver = hasTimedOut
                    || calls.calls() >= options.permittedNumberOfCallsInHalfOpenState()
                    || (running == 0 && now - firstSuccessNanos >= FOLLOW_UP_NANOS);
            if (!isOver) {
                return State.HALF_OPEN;
            }
            return new RecentCalls(calls, 0).reachARate(options) ? State.OPEN : State.CLOSED;
        }
    }
}
