package io.quorate.breaker.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.breaker.CircuitBreakerOptions;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The options of a guard refuse invalid values by name. */
final class GuardedBackendOptionsTest {

    private static final Duration SECOND = Duration.ofSeconds(1);

    static Stream<Arguments> refused() {
        return Stream.of(
                refused("name must not be blank", options -> options.name(" ")),
                refused("minimumServingMembers must be between 0", options -> options.minimumServingMembers(-1)),
                refused("maximumConnections must be between 1", options -> options.maximumConnections(0)),
                refused("describeInterval must be between", options -> options.describeInterval(Duration.ZERO)),
                ofCircuit("slowCallDurationThreshold", circuit -> circuit.slowCallDurationThreshold(Duration.ZERO)),
                ofCircuit("enabled", circuit -> circuit.enabled(false)),
                ofCircuit("trialTimeout", circuit -> circuit.trialTimeout(SECOND)),
                ofCircuit("permittedNumberOfCalls", circuit -> circuit.permittedNumberOfCallsInHalfOpenState(2)),
                ofCircuit("predicate", circuit -> circuit.recordException(failure -> false)),
                ofCircuit("predicate", circuit -> circuit.ignoreException(failure -> true)),
                ofCircuit("predicate", circuit -> circuit.recordResult(result -> true)));
    }

    private static Arguments refused(String message, Consumer<GuardedBackendOptions.Builder> change) {
        return Arguments.of(message, change);
    }

    private static Arguments ofCircuit(String message, Consumer<CircuitBreakerOptions.Builder> change) {
        return refused(message, options -> options.circuit(change));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("refused")
    void invalidSettingIsRefusedByName(String message, Consumer<GuardedBackendOptions.Builder> change) {
        GuardedBackendOptions.Builder builder = GuardedBackendOptions.builder();

        assertThatIllegalArgumentException()
                .isThrownBy(() -> {
                    change.accept(builder);
                    builder.build();
                })
                .withMessageContaining(message);
    }

    @Test
    void changesOfTheCircuitKeepTheOtherSettings() {
        CircuitBreakerOptions options = GuardedBackendOptions.builder()
                .circuit(circuit -> circuit.slowCallDurationThreshold(SECOND))
                .circuit(circuit -> circuit.minimumNumberOfCalls(5))
                .build()
                .circuit();

        assertThat(options.slidingWindowSize()).isEqualTo(10);
        assertThat(options.minimumNumberOfCalls()).isEqualTo(5);
        assertThat(options.trialTimeout()).isEqualTo(SECOND);
    }
}
