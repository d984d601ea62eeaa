package io.quorate.breaker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import java.util.List;
import java.util.Map;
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
                Map.entry("requestVolumeThreshold", "7"),
                Map.entry("failureRatio", "0.3"),
                Map.entry("minimumResponseTime", "250ms"),
                Map.entry("slowRatio", "0.9"),
                Map.entry("openCircuitDuration", "PT1M30S"),
                Map.entry("sleepWindow", "2 m"),
                Map.entry("permittedProbes", "5"),
                Map.entry("probeTimeout", "1h"),
                Map.entry("rollingWindow", "30s"),
                Map.entry("minimumVotingInstances", " 2 ")));

        assertThat(config)
                .isEqualTo(DEFAULTS.toBuilder()
                        .enabled(false)
                        .requestVolumeThreshold(7)
                        .failureRatio(0.3)
                        .minimumResponseTime(Duration.ofMillis(250))
                        .slowRatio(0.9)
                        .openCircuitDuration(Duration.ofSeconds(90))
                        .sleepWindow(Duration.ofMinutes(2))
                        .permittedProbes(5)
                        .probeTimeout(Duration.ofHours(1))
                        .rollingWindow(Duration.ofSeconds(30))
                        .minimumVotingInstances(2)
                        .build());
    }

    @Test
    void optionWithoutAPropertyKeepsItsValue() {
        CircuitBreakerOptions seven =
                CircuitBreakerOptions.builder().requestVolumeThreshold(7).build();
        assertThat(seven.toBuilder().properties(Map.of()).build()).isEqualTo(seven);
        assertThat(options(Map.of())).isEqualTo(DEFAULTS);
        assertThat(options(Map.of("minimumResponseTime", "0"))).isEqualTo(DEFAULTS);
    }

    @Test
    void nameIsFoundInEverySpelling() {
        for (String name : List.of("failureRatio", "failure-ratio", "failure_ratio", "FAILURE_RATIO")) {
            assertThat(options(Map.of(name, "0.3")).failureRatio()).isEqualTo(0.3);
        }
    }

    @Test
    void twoSpellingsOfOneNameAreRefusedTogether() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> options(Map.of("failure-ratio", "0.3", "failureRatio", "0.3")))
                .withMessage("failureRatio: occurs twice, as 'failure-ratio' and as 'failureRatio'; remove one");
    }

    @Test
    void unknownNameIsRefusedWithTheKnownNames() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> options(Map.of("failureRate", "0.3")))
                .withMessage("failureRate: unknown key; there are enabled, requestVolumeThreshold, failureRatio,"
                        + " minimumResponseTime, slowRatio, openCircuitDuration, sleepWindow, permittedProbes,"
                        + " probeTimeout, rollingWindow, minimumVotingInstances");
    }

    @ParameterizedTest
    @CsvSource({
        "enabled, yes, 'a boolean, true or false'",
        "requestVolumeThreshold, many, 'an int'",
        "failureRatio, 30%, 'a number'",
        "failureRatio, NaN, 'a number'",
        "openCircuitDuration, 5, 'a duration, such as 30s, 250ms or PT30S'",
        "sleepWindow, soon, 'a duration, such as 30s, 250ms or PT30S'",
    })
    void unreadableValueIsRefusedWithTheValidForm(String name, String value, String form) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> options(Map.of(name, value)))
                .withMessageStartingWith(name)
                .withMessageEndingWith(": the value is not " + form);
    }

    @ParameterizedTest
    @CsvSource({
        "requestVolumeThreshold, 0, must be at least 1",
        "failureRatio, 0, must be above 0 and at most 1",
        "slowRatio, 1.01, must be above 0 and at most 1",
        "minimumResponseTime, PT-1S, must be between PT0S and",
        "openCircuitDuration, 0, must be between PT0.001S and",
        "sleepWindow, 0, must be between PT0.001S and",
        "permittedProbes, 61, must be between 1 and 60",
        "probeTimeout, 0, must be between PT0.001S and",
        "rollingWindow, 1s, must be between PT2S and PT5M",
        "rollingWindow, 2500ms, is in whole seconds",
        "minimumVotingInstances, -1, must be at least 0",
    })
    void valueOutOfItsRangeIsRefusedWithTheRange(String name, String value, String range) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> options(Map.of(name, value)))
                .withMessageStartingWith(name + " " + range)
                .withMessageContaining("but is ");
    }

    private static CircuitBreakerOptions options(Map<String, String> properties) {
        return CircuitBreakerOptions.builder().properties(properties).build();
    }
}
