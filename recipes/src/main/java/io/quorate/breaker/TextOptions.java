package io.quorate.breaker;

import io.quorate.breaker.CircuitBreakerOptions.SlidingWindowType;
import io.quorate.config.ConfigCodec;
import io.quorate.config.ConfigEntries;
import io.quorate.config.InvalidConfigException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The options of a circuit breaker that have a text form. Each is empty unless it is set. */
record TextOptions(
        Optional<Boolean> enabled,
        Optional<Double> failureRateThreshold,
        Optional<Integer> consecutiveFailureThreshold,
        Optional<Integer> minimumNumberOfCalls,
        Optional<SlidingWindowType> slidingWindowType,
        Optional<Integer> slidingWindowSize,
        Optional<Duration> slowCallDurationThreshold,
        Optional<Double> slowCallRateThreshold,
        Optional<Duration> waitDurationInOpenState,
        Optional<Integer> permittedNumberOfCallsInHalfOpenState,
        Optional<Duration> trialTimeout) {

    static final ConfigCodec<TextOptions> CODEC = ConfigCodec.ofRecord(TextOptions.class);

    /** Sets the options that the entries name, and adds a problem for each entry that cannot be read. */
    static void read(ConfigEntries entries, CircuitBreakerOptions.Builder builder, List<String> problems) {
        try {
            CODEC.decode(entries).applyTo(builder);
        } catch (InvalidConfigException e) {
            problems.addAll(e.problems());
            if (entries.size() > 1) {
                // The builder checks the ranges of the others, so that all mistakes are reported at once.
                entries.asMap()
                        .forEach(
                                (key, value) -> read(ConfigEntries.of(Map.of(key, value)), builder, new ArrayList<>()));
            }
        }
    }

    private void applyTo(CircuitBreakerOptions.Builder builder) {
        enabled.ifPresent(builder::enabled);
        failureRateThreshold.ifPresent(builder::failureRateThreshold);
        consecutiveFailureThreshold.ifPresent(builder::consecutiveFailureThreshold);
        minimumNumberOfCalls.ifPresent(builder::minimumNumberOfCalls);
        slidingWindowType.ifPresent(builder::slidingWindowType);
        slidingWindowSize.ifPresent(builder::slidingWindowSize);
        slowCallDurationThreshold.ifPresent(builder::slowCallDurationThreshold);
        slowCallRateThreshold.ifPresent(builder::slowCallRateThreshold);
        waitDurationInOpenState.ifPresent(builder::waitDurationInOpenState);
        permittedNumberOfCallsInHalfOpenState.ifPresent(builder::permittedNumberOfCallsInHalfOpenState);
        trialTimeout.ifPresent(builder::trialTimeout);
    }
}
