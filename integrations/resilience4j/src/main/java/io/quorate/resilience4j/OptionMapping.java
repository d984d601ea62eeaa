package io.quorate.resilience4j;

import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig.SlidingWindowType;
import io.github.resilience4j.core.IntervalFunction;
import io.quorate.breaker.CircuitBreakerOptions;
import io.quorate.internal.EscapingLogger;
import java.time.Duration;
import org.slf4j.Logger;

/** Translates a configuration of Resilience4j, except for the predicates, which Resilience4j applies itself. */
final class OptionMapping {

    static final Duration LONGEST = Duration.ofDays(365);

    private static final Logger log = EscapingLogger.of(OptionMapping.class);
    private static final Duration SHORTEST = Duration.ofMillis(1);
    private static final int LARGEST_WINDOW = 1_000_000;

    private OptionMapping() {}

    static CircuitBreakerOptions.Builder optionsOf(String name, CircuitBreakerConfig config) {
        boolean countBased = config.getSlidingWindowType() == SlidingWindowType.COUNT_BASED;
        int size = within(name, "slidingWindowSize", config.getSlidingWindowSize(), 1, LARGEST_WINDOW);
        double failureRate = within(name, "failureRateThreshold", config.getFailureRateThreshold(), 1f, 100f);
        double slowRate = within(name, "slowCallRateThreshold", config.getSlowCallRateThreshold(), 1f, 100f);
        int minimum = config.getMinimumNumberOfCalls();
        IntervalFunction waitMillis = config.getWaitIntervalFunctionInOpenState();

        CircuitBreakerOptions.Builder options = CircuitBreakerOptions.builder()
                .slidingWindowType(CircuitBreakerOptions.SlidingWindowType.valueOf(
                        config.getSlidingWindowType().name()))
                .slidingWindowSize(size)
                .minimumNumberOfCalls(countBased ? Math.min(minimum, size) : minimum)
                .failureRateThreshold(failureRate)
                .consecutiveFailureThreshold(countBased ? (int) Math.ceil(size * failureRate / 100) : 0)
                .slowCallRateThreshold(slowRate)
                .slowCallDurationThreshold(limited(config.getSlowCallDurationThreshold()))
                .waitIntervalFunctionInOpenState(attempt -> limited(Duration.ofMillis(waitMillis.apply(attempt))))
                .permittedNumberOfCallsInHalfOpenState(config.getPermittedNumberOfCallsInHalfOpenState());
        if (config.getMaxWaitDurationInHalfOpenState().toMillis() > 0) {
            options.probeTimeout(limited(config.getMaxWaitDurationInHalfOpenState()));
        }
        return options;
    }

    /** Returns the nearest duration that Quorate supports. */
    static Duration limited(Duration duration) {
        return clamp(duration, SHORTEST, LONGEST);
    }

    /** Limits a value. An exception would fail each call, because annotations create their breakers lazily. */
    private static <T extends Comparable<T>> T within(String name, String option, T value, T min, T max) {
        T supported = clamp(value, min, max);
        if (!supported.equals(value)) {
            log.warn("Circuit breaker '{}' is shared, so its {} is {} instead of {}", name, option, supported, value);
        }
        return supported;
    }

    private static <T extends Comparable<T>> T clamp(T value, T min, T max) {
        if (value.compareTo(min) < 0) {
            return min;
        }
        return value.compareTo(max) > 0 ? max : value;
    }
}
