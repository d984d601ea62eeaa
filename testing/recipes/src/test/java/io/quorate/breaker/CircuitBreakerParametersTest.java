package io.quorate.breaker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.Quorate;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.spi.testing.ModelFixture;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Properties;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The parameters that users of other circuit breakers know, each set by its name in each of the three ways that there
 * are.
 */
final class CircuitBreakerParametersTest {

    private static final CircuitBreakerOptions DEFAULTS =
            CircuitBreakerOptions.builder().build();

    @SuppressWarnings("ImmutableEnumChecker") // Functions have no state.
    private enum Parameter {
        ENABLED("enabled", "false", false, CircuitBreakerOptions::enabled, builder -> builder.enabled(false)),
        MINIMUM_NUMBER_OF_CALLS(
                "minimumNumberOfCalls",
                "7",
                7,
                CircuitBreakerOptions::minimumNumberOfCalls,
                builder -> builder.minimumNumberOfCalls(7)),
        PROBE_TIMEOUT(
                "probeTimeout",
                "2s",
                Duration.ofSeconds(2),
                CircuitBreakerOptions::probeTimeout,
                builder -> builder.probeTimeout(Duration.ofSeconds(2))),
        FAILURE_RATE_THRESHOLD(
                "failureRateThreshold",
                "30",
                30.0,
                CircuitBreakerOptions::failureRateThreshold,
                builder -> builder.failureRateThreshold(30)),
        SLOW_CALL_DURATION_THRESHOLD(
                "slowCallDurationThreshold",
                "250ms",
                Duration.ofMillis(250),
                CircuitBreakerOptions::slowCallDurationThreshold,
                builder -> builder.slowCallDurationThreshold(Duration.ofMillis(250))),
        WAIT_DURATION_IN_OPEN_STATE(
                "waitDurationInOpenState",
                "1m",
                Duration.ofMinutes(1),
                CircuitBreakerOptions::waitDurationInOpenState,
                builder -> builder.waitDurationInOpenState(Duration.ofMinutes(1)));

        private final String key;
        private final String text;
        private final Object value;
        private final Function<CircuitBreakerOptions, Object> read;
        private final UnaryOperator<CircuitBreakerOptions.Builder> set;

        Parameter(
                String key,
                String text,
                Object value,
                Function<CircuitBreakerOptions, Object> read,
                UnaryOperator<CircuitBreakerOptions.Builder> set) {
            this.key = key;
            this.text = text;
            this.value = value;
            this.read = read;
            this.set = set;
        }

        CircuitBreakerOptions expected() {
            return set.apply(CircuitBreakerOptions.builder()).build();
        }
    }

    @ParameterizedTest
    @EnumSource
    void parameterIsSetByCode(Parameter parameter) {
        assertThat(parameter.read.apply(DEFAULTS)).isNotEqualTo(parameter.value);
        assertThat(parameter.read.apply(parameter.expected())).isEqualTo(parameter.value);
        assertThat(Arrays.stream(CircuitBreakerOptions.Builder.class.getMethods()))
                .as("the builder knows it by the same name")
                .anyMatch(method -> method.getName().equals(parameter.key));
    }

    @ParameterizedTest
    @EnumSource
    void parameterIsSetByAPropertiesFile(Parameter parameter, @TempDir Path directory) throws IOException {
        Path file = directory.resolve("breaker.properties");
        Files.writeString(file, "# of the shop\n" + parameter.key + " = " + parameter.text + "\n");

        assertThat(options(file)).isEqualTo(parameter.expected());
    }

    @Test
    void allOfThemAreSetByOnePropertiesFile(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("breaker.properties");
        Files.writeString(
                file,
                Arrays.stream(Parameter.values())
                        .map(parameter -> parameter.key + "=" + parameter.text)
                        .collect(Collectors.joining("\n")));
        CircuitBreakerOptions.Builder expected = CircuitBreakerOptions.builder();
        for (Parameter parameter : Parameter.values()) {
            expected = parameter.set.apply(expected);
        }

        assertThat(options(file)).isEqualTo(expected.build());
    }

    @Test
    void fileIsRefusedWithAllThatIsWrongInIt(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("breaker.properties");
        Files.writeString(file, "failureRateThreshold=200\nprobeTimeout=soon\nenabled=false\n");

        assertThatIllegalArgumentException()
                .isThrownBy(() -> options(file))
                .withMessageContaining("failureRateThreshold must be a percentage between 1 and 100, but is 200.0")
                .withMessageContaining("probeTimeout: the value is not a duration");
    }

    /** With nothing but a publish, while the breaker runs. */
    @ParameterizedTest
    @EnumSource
    void parameterIsSetByALiveConfiguration(Parameter parameter) {
        ModelFixture model = new ModelFixture(1, Duration.ZERO);
        Quorate client =
                model.await(Quorate.builder().callbackExecutor(Runnable::run).openAsync(model.backend()));
        CircuitBreaker breaker = client.circuitBreaker("payments");
        ConfigWatcher<CircuitBreakerOptions> watcher =
                ConfigWatcher.builder("breakers/payments", DEFAULTS.codec()).start(client);
        watcher.onChange(change -> breaker.reconfigure(change.after().value()));
        model.await(watcher.awaitAsync(any -> true));
        assertThat(breaker.options()).isEqualTo(DEFAULTS);

        model.await(client.configPublisher("breakers/payments")
                .publishAsync(ConfigUpdate.create().set(parameter.key, parameter.text)));

        model.eventually(() -> breaker.options().equals(parameter.expected()), "the breaker has it");
        model.await(client.closeAsync());
        model.close();
    }

    private static CircuitBreakerOptions options(Path file) throws IOException {
        return CircuitBreakerOptions.builder().properties(load(file)).build();
    }

    private static Properties load(Path file) throws IOException {
        Properties properties = new Properties();
        try (Reader reader = Files.newBufferedReader(file)) {
            properties.load(reader);
        }
        return properties;
    }
}
