package io.quorate.breaker;

import io.quorate.QuorateException;
import io.quorate.internal.Durations;
import io.quorate.internal.Printable;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a circuit breaker rejects a call. The call was not made.
 *
 * <p>This exception has no stack trace, which keeps rejections cheap.
 */
public final class CircuitBreakerOpenException extends QuorateException {

    private static final long serialVersionUID = 1L;

    private final String breakerName;
    private final CircuitBreaker.State state;
    private final Duration retryAfter;

    /**
     * Creates an exception for a breaker in the given state.
     *
     * @param reason the operator's reason for forcing the breaker open, or {@code null} if no override is in effect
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
        this.breakerName = name;
        this.state = state;
        this.retryAfter = retryAfter;
    }

    /**
     * Returns the name of the breaker that rejected the call. If your call goes through several breakers, the name says
     * which one is open.
     */
    public String breakerName() {
        return breakerName;
    }

    /** Returns the state of the breaker when it rejected the call. */
    public CircuitBreaker.State state() {
        return state;
    }

    /**
     * Returns how long you should wait before you try the call again. The duration is never negative. The breaker may
     * reject that next call too, for example because another instance is testing the service.
     */
    public Duration retryAfter() {
        return retryAfter;
    }

    @Override
    public Throwable fillInStackTrace() {
        return this;
    }
}
