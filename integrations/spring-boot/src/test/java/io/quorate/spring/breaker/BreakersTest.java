package io.quorate.spring.breaker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.Quorate;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreakerOptions;
import io.quorate.spring.QuorateAutoConfiguration;
import java.io.EOFException;
import java.net.ConnectException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.ApplicationContext;

final class BreakersTest {

    private static final String BANK = "quorate.breakers.instances.bank.";

    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(QuorateAutoConfiguration.class, QuorateBreakerAutoConfiguration.class))
            .withPropertyValues("quorate.uri=embedded:");

    private ApplicationContextRunner with(String... properties) {
        return application.withPropertyValues(
                Stream.of(properties).map("quorate.breakers."::concat).toArray(String[]::new));
    }

    private static CircuitBreakerOptions options(ApplicationContext context, String name) {
        return context.getBean(CircuitBreakers.class).get(name).options();
    }

    @Test
    void everyOptionHasAProperty() {
        Map<String, String> values = new HashMap<>(Map.of(
                "request-volume-threshold",
                "7",
                "failure-ratio",
                "0.1",
                "minimum-response-time",
                "1s",
                "slow-ratio",
                "0.2",
                "open-circuit-duration",
                "2s",
                "sleep-window",
                "3s",
                "permitted-probes",
                "8",
                "probe-timeout",
                "4s",
                "rolling-window",
                "6s",
                "minimum-voting-instances",
                "9"));
        values.put("enabled", "false");
        with(values.entrySet().stream().map(value -> "instances.bank." + value).toArray(String[]::new))
                .withInitializer(context ->
                        context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
                .run(context -> assertThat(context.getBean(Quorate.class)
                                .circuitBreaker("bank")
                                .options())
                        .isEqualTo(CircuitBreakerOptions.builder()
                                .properties(values)
                                .build()));
    }

    @Test
    void propertiesSayWhichExceptionsCount() {
        with(
                        "defaults.failure-exceptions=java.io.IOException",
                        "instances.bank.ignored-exceptions[0]=java.io.EOFException")
                .run(context -> {
                    CircuitBreaker breaker =
                            context.getBean(CircuitBreakers.class).get("bank");
                    await().until(() -> breaker.view().authority() == CircuitBreaker.Authority.CLUSTER);
                    Stream.of(
                                    new ConnectException(),
                                    new EOFException(),
                                    new InterruptedException(),
                                    new IllegalStateException())
                            .forEach(failure -> breaker.acquirePermission().onError(failure));
                    assertThat(breaker.view().window()).isEqualTo(new CircuitBreaker.CallCounts(2, 1, 0));
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"[Bank#pay(String)]", ".Bank#pay(String)", ".bankpaystring"})
    void propertiesReachIdsWithPunctuation(String key) {
        with("instances" + key + ".permitted-probes=9")
                .run(context -> assertThat(Stream.of("Bank#pay(String)", "BankpayString", "Bank#pay(int)")
                                .map(id -> options(context, id).permittedProbes()))
                        .containsExactly(9, 9, 3));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            defaults.failure-ratio=50                    | quorate.breakers.defaults: failureRatio
            instances.bank.rolling-window=1h             | quorate.breakers.instances.bank: rollingWindow
            instances.bank.failure-rate=0.5              | failure-rate] were left unbound
            bank.failure-ratio=0.5                       | bank.failure-ratio] were left unbound
            defaults.sleep-window=soon                   | soon
            defaults.ignored-exceptions=java.lang.String | is not an exception
            defaults.failure-exceptions=no.Such          | no.Such
            """)
    void wrongPropertyEndsTheStart(String property, String message) {
        with(property)
                .run(context -> assertThat(context).getFailure().rootCause().hasMessageContaining(message));
    }

    @Test
    void breakerOfTheApplicationKeepsItsOtherOptions() {
        with("defaults.permitted-probes=9").run(context -> {
            CircuitBreaker.of(
                    context.getBean(Quorate.class),
                    "own",
                    CircuitBreakerOptions.builder().slowRatio(0.1).build());
            assertThat(options(context, "own"))
                    .returns(0.1, CircuitBreakerOptions::slowRatio)
                    .returns(9, CircuitBreakerOptions::permittedProbes);
        });
    }

    private static void changeBank(AssertableApplicationContext context, String option, String value) {
        TestPropertyValues.of(BANK + option + "=" + value)
                .applyTo(context.getEnvironment(), TestPropertyValues.Type.MAP, "changes");
        context.publishEvent(new EnvironmentChangeEvent(context.getSourceApplicationContext(), Set.of(BANK + option)));
    }

    @Test
    void runningBreakerFollowsValidChanges() {
        application
                .withConfiguration(AutoConfigurations.of(ConfigurationPropertiesRebinderAutoConfiguration.class))
                .run(context -> {
                    CircuitBreaker breaker =
                            context.getBean(CircuitBreakers.class).get("bank");
                    changeBank(context, "permitted-probes", "9");
                    assertThat(breaker.options().permittedProbes()).isEqualTo(9);

                    changeBank(context, "permitted-probes", "0");
                    changeBank(context, "typo", "1");
                    changeBank(context, "permitted-probes", "8");
                    assertThat(breaker.options().permittedProbes()).isEqualTo(9);

                    context.getEnvironment().getPropertySources().remove("changes");
                    context.publishEvent(new EnvironmentChangeEvent(
                            context.getSourceApplicationContext(), Set.of(BANK + "permitted-probes", BANK + "typo")));
                    assertThat(breaker.options().permittedProbes()).isEqualTo(3);
                });
    }
}
