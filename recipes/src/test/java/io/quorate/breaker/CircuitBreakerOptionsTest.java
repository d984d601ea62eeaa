package io.quorate.breaker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.io.StringReader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The options of a breaker accept text, and name everything that is wrong. */
final class CircuitBreakerOptionsTest {

    private static final CircuitBreakerOptions DEFAULTS =
            CircuitBreakerOptions.builder().build();

    @Test
    void everyOptionExceptThePredicatesIsSetByItsName() {
        CircuitBreakerOptions config = options(Map.ofEntries(
                Map.entry("enabled", "false"),
                Map.entry("minimumNumberOfCalls", "7"),
                Map.entry("failureRateThreshold", "30"),
                Map.entry("slowCallDurationThreshold", "250ms"),
                Map.entry("slowCallRateThreshold", "90"),
                Map.entry("waitDurationInOpenState", "PT1M30S"),
                Map.entry("consecutiveFailureThreshold", "4"),
                Map.entry("permittedNumberOfCallsInHalfOpenState", "5"),
                Map.entry("trialTimeout", "1h"),
                Map.entry("slidingWindowType", "TIME_BASED"),
                Map.entry("slidingWindowSize", "30")));

        assertThat(config)
                .isEqualTo(DEFAULTS.toBuilder()
                        .enabled(false)
                        .minimumNumberOfCalls(7)
                        .failureRateThreshold(30)
                        .slowCallDurationThreshold(Duration.ofMillis(250))
                        .slowCallRateThreshold(90)
                        .waitDurationInOpenState(Duration.ofSeconds(90))
                        .permittedNumberOfCallsInHalfOpenState(5)
                        .trialTimeout(Duration.ofHours(1))
                        .consecutiveFailureThreshold(4)
                        .slidingWindowType(CircuitBreakerOptions.SlidingWindowType.TIME_BASED)
                        .slidingWindowSize(30)
                        .build());
    }

    @Test
    void optionWithoutAPropertyKeepsItsValue() {
        CircuitBreakerOptions seven =
                CircuitBreakerOptions.builder().minimumNumberOfCalls(7).build();
        assertThat(seven.toBuilder().properties(Map.of()).build()).isEqualTo(seven);
        assertThat(options(Map.of())).isEqualTo(DEFAULTS);
        assertThat(options(Map.of("slowCallDurationThreshold", "0"))).isEqualTo(DEFAULTS);
    }

    @Test
    void nameIsFoundInEverySpelling() {
        for (String name : List.of(
                "failureRateThreshold", "failure-rate-threshold", "failure_rate_threshold", "FAILURE_RATE_THRESHOLD")) {
            assertThat(options(Map.of(name, "30")).failureRateThreshold()).isEqualTo(30);
        }
    }

    @Test
    void unknownNameIsRefusedWithTheKnownNames() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> options(Map.of("failureRate", "0.3")))
                .withMessageStartingWith("failureRate: unknown key; there are enabled, failureRateThreshold,")
                .withMessageEndingWith("trialTimeout");
    }

    @Test
    void fileIsRefusedWithAllThatIsWrongInIt() throws IOException {
        Properties file = new Properties();
        file.load(new StringReader("failureRateThreshold=200\ntrialTimeout=soon\nenabled=false\n"));

        assertThatIllegalArgumentException()
                .isThrownBy(
                        () -> CircuitBreakerOptions.builder().properties(file).build())
                .withMessageContaining("failureRateThreshold must be a percentage between 1 and 100, but is 200.0")
                .withMessageContaining("trialTimeout: the value is not a duration");
    }

    @ParameterizedTest
    @CsvSource({
        "minimumNumberOfCalls, 0, must be at least 1",
        "failureRateThreshold, 0.5, must be a percentage between 1 and 100",
        "slowCallRateThreshold, 101, must be a percentage between 1 and 100",
        "slowCallDurationThreshold, PT-1S, must be between 0 s and",
        "waitDurationInOpenState, 0, must be between 1 ms and",
        "consecutiveFailureThreshold, -1, must be at least 0",
        "permittedNumberOfCallsInHalfOpenState, 0, must be at least 1",
        "trialTimeout, 0, must be between 1 ms and",
        "slidingWindowSize, 0, must be between 1 and 1000000",
    })
    void valueOutOfItsRangeIsRefusedWithTheRange(String name, String value, String range) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> options(Map.of(name, value)))
                .withMessageStartingWith(name + " " + range)
                .withMessageContaining("but is ");
    }

    @Test
    void countBasedWindowAlwaysHoldsTheMinimumNumberOfCalls() {
        assertThat(options(Map.of("slidingWindowSize", "5")).minimumNumberOfCalls())
                .isEqualTo(5);
        assertThat(options(Map.of("minimumNumberOfCalls", "500")).slidingWindowSize())
                .isEqualTo(500);
    }

    @Test
    void waitFollowsTheIntervalFunctionUpToAYear() {
        CircuitBreakerOptions options = DEFAULTS.toBuilder()
                .waitIntervalFunctionInOpenState(attempt -> Duration.ofSeconds(1L << attempt))
                .build();

        assertThat(options.waitDurationInOpenState()).hasSeconds(2);
        assertThat(Duration.ofNanos(options.waitNanos(2))).hasSeconds(8);
        assertThat(Duration.ofNanos(options.waitNanos(1_000))).hasDays(365);
    }

    @Test
    void optionsDifferInEachValueUpToItsLimit() {
        Map.ofEntries(
                        Map.entry("enabled", "false"),
                        Map.entry("failureRateThreshold", "1"),
                        Map.entry("consecutiveFailureThreshold", "1"),
                        Map.entry("minimumNumberOfCalls", "1"),
                        Map.entry("slidingWindowType", "TIME_BASED"),
                        Map.entry("slidingWindowSize", "1000000"),
                        Map.entry("slowCallDurationThreshold", "365 d"),
                        Map.entry("slowCallRateThreshold", "100"),
                        Map.entry("waitDurationInOpenState", "1 ms"),
                        Map.entry("permittedNumberOfCallsInHalfOpenState", "1"),
                        Map.entry("trialTimeout", "1 ms"))
                .forEach((name, value) -> {
                    CircuitBreakerOptions options = options(Map.of(name, value));

                    assertThat(options)
                            .isNotEqualTo(DEFAULTS)
                            .hasSameHashCodeAs(options.toBuilder().build());
                    assertThat(options.toString().replace("[", "")).contains(name + "=" + value);
                });
    }

    private static CircuitBreakerOptions options(Map<String, String> properties) {
        return CircuitBreakerOptions.builder().properties(properties).build();
    }
}
