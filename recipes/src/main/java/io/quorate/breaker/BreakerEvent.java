package io.quorate.breaker;

import io.quorate.Incubating;
import io.quorate.QuorateListener;
import io.quorate.internal.Printable;

/** An event of a circuit breaker. A {@link QuorateListener} receives it. Later releases may add events. */
@Incubating
public sealed interface BreakerEvent extends QuorateListener.Event {

    /** Returns the {@linkplain QuorateListener.Event#familyOf family} of the name. */
    String family();

    /** A client has created a circuit breaker, which is closed at first. */
    record Created(String family) implements BreakerEvent {
        @Override
        public String toString() {
            return Printable.describe(this);
        }
    }

    /**
     * A client has freed an unused circuit breaker, or has begun to close. No change of that breaker follows.
     *
     * @param state the last state that was reported
     */
    record Discarded(String family, CircuitBreaker.State state) implements BreakerEvent {
        @Override
        public String toString() {
            return Printable.describe(this);
        }
    }

    /**
     * A circuit breaker has another state, as this instance sees it.
     *
     * @param reason why it changed, for people
     */
    record Changed(String family, CircuitBreaker.State from, CircuitBreaker.State to, String reason)
            implements BreakerEvent {
        @Override
        public String toString() {
            return Printable.describe(this);
        }
    }

    /**
     * The calls through a circuit breaker since the last such event. There is at most one event a second, and none
     * without a call.
     *
     * @param succeeded calls that succeeded
     * @param failed calls that failed
     * @param slow calls that took too long; each of them has also succeeded or failed
     * @param rejected calls that were not permitted
     */
    record Calls(String family, long succeeded, long failed, long slow, long rejected) implements BreakerEvent {
        @Override
        public boolean isFrequent() {
            return true;
        }

        @Override
        public String toString() {
            return Printable.describe(this);
        }
    }
}
