package io.quorate.breaker;

import io.quorate.QuorateException;
import io.quorate.internal.Durations;
import io.quorate.internal.Printable;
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
    private final Duration retryAfter;

    /**
     * Creates an exception for a breaker in the given state.
     *
     * @param reason the reason of an override that forces the state, or {@code null} if there is none
     */
    public CircuitBreakerOpenException(
            String name, CircuitBreaker.State state, @Nullable String reason, Duration retryAfter) {
        super(
                Outcome.DID_NOT_HAPPEN,
                "circuit breaker '" + name + "' is " + Printable.nameOf(state)
                        + (reason == null ? "" : ", forced by an override: " + reason)
                        + "; the call was not made, try again in "
                        + Durations.format(retryAfter),
                null);
        this.state = state;
        this.retryAfter = retryAfter;
    }

    /** Returns the state of the breaker. */
    public CircuitBreaker.State state() {
        return state;
    }

    /** Returns the least time until a call may pass again; not negative. */
    public Duration retryAfter() {
        return retryAfter;
    }

    @Override
    public Throwable fillInStackTrace() {
        return this;
    }
}
