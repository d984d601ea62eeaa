package io.quorate.breaker;

import io.quorate.QuorateException;
import io.quorate.internal.Durations;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A circuit breaker rejected a call, which was therefore not made.
 *
 * <p>It has no stack trace, because rejected calls must cost little.
 */
public final class CircuitBreakerOpenException extends QuorateException {

    private static final long serialVersionUID = 1L;

    private final CircuitBreaker.State state;
    private final CircuitBreaker.Authority authority;
    private final long epoch;
    private final Duration retryAfter;

    /**
     * Creates an exception for a breaker in the given state.
     *
     * @param reason the reason of an override that forces the state, or {@code null} if there is none
     */
    public CircuitBreakerOpenException(
            String name,
            CircuitBreaker.State state,
            CircuitBreaker.Authority authority,
            long epoch,
            @Nullable String reason,
            Duration retryAfter) {
        super(
                Outcome.DID_NOT_HAPPEN,
                "circuit breaker '" + name + "' is " + BreakerText.of(state)
                        + (reason == null ? " (" : ", forced by an override: " + reason + " (")
                        + BreakerText.of(authority) + "); the call was not made, try again in "
                        + Durations.format(retryAfter),
                null);
        this.state = state;
        this.authority = authority;
        this.epoch = epoch;
        this.retryAfter = retryAfter;
    }

    /** Returns the state of the breaker. */
    public CircuitBreaker.State state() {
        return state;
    }

    /** Returns the instances that decided the state. */
    public CircuitBreaker.Authority authority() {
        return authority;
    }

    /** Returns the number of the shared state, as last seen. */
    public long epoch() {
        return epoch;
    }

    /** Returns the time until a call may pass again; not negative. */
    public Duration retryAfter() {
        return retryAfter;
    }

    @Override
    public Throwable fillInStackTrace() {
        return this;
    }
}
