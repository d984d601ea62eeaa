package io.quorate.resilience4j;

import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One wait of a breaker in the open state, and its extension. Resilience4j does not reveal a wait, so this class asks
 * the interval function again. That is right only after a failed trial, and it never changes any other wait.
 */
final class OpenWait {

    /** Caps the length to avoid overflow. */
    private static final long MAX_MILLIS = Duration.ofDays(10_000).toMillis();

    /** Resilience4j starts its timer before the new state exists. If it fires at once, the transition is lost. */
    private static final long MIN_TIMER_MILLIS = 250;

    private final CircuitBreakerConfig config;
    private final int attempts;
    private final boolean followsFailedTrial;
    private final long sinceNanos;

    private @Nullable Duration length;

    /** How far the end that the breaker has now lies after its own. */
    private long extensionNanos;

    OpenWait(CircuitBreakerConfig config, int attempts, boolean followsFailedTrial, long sinceNanos) {
        this.config = config;
        this.attempts = Math.max(1, attempts);
        this.followsFailedTrial = followsFailedTrial;
        this.sinceNanos = sinceNanos;
    }

    /** Returns the breaker's own wait. Asks the function once, because it may be random, and only on demand. */
    synchronized Duration length() {
        if (length == null) {
            long millis = config.getWaitIntervalFunctionInOpenState().apply(attempts);
            length = Duration.ofMillis(Math.min(millis, MAX_MILLIS));
        }
        return length;
    }

    /** Returns how long the breaker must wait from now on to obey a delay, or null if its wait is right as it is. */
    synchronized @Nullable Duration changeFor(Duration delay, long now) {
        if (!followsFailedTrial || (delay.isZero() && extensionNanos == 0)) {
            return null;
        }
        long ownLeft = sinceNanos + length().toNanos() - now;
        long left = Math.max(ownLeft, delay.toNanos());
        if (TimeUnit.NANOSECONDS.toMillis(Math.abs(left - Math.max(0, ownLeft + extensionNanos))) == 0) {
            return null;
        }
        extensionNanos = left - ownLeft;
        // Resilience4j counts whole milliseconds.
        long millis = TimeUnit.NANOSECONDS.toMillis(left + 999_999);
        return Duration.ofMillis(
                config.isAutomaticTransitionFromOpenToHalfOpenEnabled() ? Math.max(millis, MIN_TIMER_MILLIS) : millis);
    }
}
