package io.quorate.breaker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The options of a guard refuse invalid values by name. */
final class GuardedBackendOptionsTest {

    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration WINDOW = Duration.ofSeconds(10);

    static Stream<Arguments> refused() {
        return Stream.of(
                refused(
                        "name must not be blank",
                        config -> config.toBuilder().name(" ").build()),
                refused(
                        "minimumNumberOfCalls must be at least 1",
                        config -> config.toBuilder()
                                .minimumNumberOfCalls(0)
                                .failureRateThreshold(50)
                                .slowCallDurationThreshold(SECOND)
                                .rollingWindow(WINDOW)
                                .build()),
                refused(
                        "failureRateThreshold must be a percentage between 1 and 100",
                        config -> config.toBuilder()
                                .minimumNumberOfCalls(1)
                                .failureRateThreshold(0.5)
                                .slowCallDurationThreshold(SECOND)
                                .rollingWindow(WINDOW)
                                .build()),
                refused(
                        "slowCallDurationThreshold must be between 1 ms and 5 s",
                        config -> config.toBuilder()
                                .minimumNumberOfCalls(1)
                                .failureRateThreshold(50)
                                .slowCallDurationThreshold(WINDOW)
                                .rollingWindow(WINDOW)
                                .build()),
                refused(
                        "rollingWindow must be between 2 s and 5 min",
                        config -> config.toBuilder()
                                .minimumNumberOfCalls(1)
                                .failureRateThreshold(50)
                                .slowCallDurationThreshold(SECOND)
                                .rollingWindow(SECOND)
                                .build()),
                refused(
                        "rollingWindow is in whole seconds",
                        config -> config.toBuilder()
                                .minimumNumberOfCalls(1)
                                .failureRateThreshold(50)
                                .slowCallDurationThreshold(SECOND)
                                .rollingWindow(Duration.ofMillis(2500))
                                .build()),
                refused(
                        "minimumServingMembers must be at least 0",
                        config -> config.toBuilder()
                                .minimumServingMembers(-1)
                                .maximumConnections(1)
                                .describeInterval(SECOND)
                                .build()),
                refused(
                        "maximumConnections must be at least 1",
                        config -> config.toBuilder()
                                .minimumServingMembers(0)
                                .maximumConnections(0)
                                .describeInterval(SECOND)
                                .build()),
                refused(
                        "describeInterval must be between 10 ms and 1 h",
                        config -> config.toBuilder()
                                .minimumServingMembers(0)
                                .maximumConnections(1)
                                .describeInterval(Duration.ZERO)
                                .build()),
                refused(
                        "waitDurationInOpenState must be between 1 ms and 1 s",
                        config -> config.toBuilder()
                                .waitDurationInOpenState(WINDOW)
                                .maxWaitDurationInOpenState(SECOND)
                                .build()),
                refused(
                        "maxWaitDurationInOpenState must be between 1 ms and 1 day",
                        config -> config.toBuilder()
                                .waitDurationInOpenState(SECOND)
                                .maxWaitDurationInOpenState(Duration.ofDays(2))
                                .build()));
    }

    private static Arguments refused(String message, UnaryOperator<GuardedBackendOptions> change) {
        return Arguments.of(message, change);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("refused")
    void valueOutOfItsRangeIsRefusedByName(String message, UnaryOperator<GuardedBackendOptions> change) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> change.apply(GuardedBackendOptions.builder().build()))
                .withMessageStartingWith(message);
    }

    @Test
    void optionsWithEqualSettingsAreEqual() {
        GuardedBackendOptions options =
                GuardedBackendOptions.builder().name("store").build();

        assertThat(options.toBuilder().build()).isEqualTo(options).hasSameHashCodeAs(options);
        assertThat(options.toBuilder().describeInterval(SECOND).build()).isNotEqualTo(options);
    }

    @Test
    void boundsAreAccepted() {
        assertThatCode(() -> GuardedBackendOptions.builder()
                        .minimumNumberOfCalls(1)
                        .failureRateThreshold(1)
                        .slowCallDurationThreshold(SECOND)
                        .rollingWindow(Duration.ofSeconds(2))
                        .minimumServingMembers(0)
                        .maximumConnections(1)
                        .describeInterval(Duration.ofMillis(10))
                        .waitDurationInOpenState(SECOND)
                        .maxWaitDurationInOpenState(SECOND)
                        .build())
                .doesNotThrowAnyException();
    }
}
