package io.quorate.spring.breaker;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreakerOptions;
import io.quorate.spring.autoconfigure.QuorateAutoConfiguration;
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
        return context.getBean(Quorate.class).circuitBreaker(name).options();
    }

    @Test
    void everyOptionHasAProperty() {
        Map<String, String> values = new HashMap<>(Map.of(
                "minimum-number-of-calls",
                "7",
                "failure-rate-threshold",
                "10",
                "slow-call-duration-threshold",
                "1s",
                "slow-call-rate-threshold",
                "20",
                "wait-duration-in-open-state",
                "2s",
                "consecutive-failure-threshold",
                "3",
                "permitted-number-of-calls-in-half-open-state",
                "8",
                "trial-timeout",
                "4s",
                "sliding-window-size",
                "6"));
        values.put("enabled", "false");
        values.put("sliding-window-type", "TIME_BASED");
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
                        "defaults.record-exceptions=java.io.IOException",
                        "instances.bank.ignore-exceptions[0]=java.io.EOFException")
                .run(context -> {
                    CircuitBreaker breaker = context.getBean(Quorate.class).circuitBreaker("bank");
                    Stream.of(new ConnectException(), new EOFException(), new IllegalStateException())
                            .forEach(failure -> breaker.acquirePermission().onError(failure));
                    assertThat(breaker.view().window()).isEqualTo(new CircuitBreaker.CallCounts(2, 1, 0));
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"[Bank#pay(String)]", ".Bank#pay(String)", ".bankpaystring"})
    void propertiesReachIdsWithPunctuation(String key) {
        with("instances" + key + ".permitted-number-of-calls-in-half-open-state=9")
                .run(context -> assertThat(Stream.of("Bank#pay(String)", "BankpayString", "Bank#pay(int)")
                                .map(id -> options(context, id).permittedNumberOfCallsInHalfOpenState()))
                        .containsExactly(9, 9, 10));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            defaults.failure-rate-threshold=0.5          | quorate.breakers.defaults: failureRateThreshold
            instances.bank.sliding-window-size=0         | quorate.breakers.instances.bank: slidingWindowSize
            instances.bank.failure-rate=0.5              | failure-rate] were left unbound
            bank.failure-rate-threshold=50               | bank.failure-rate-threshold] were left unbound
            defaults.trial-timeout=soon                  | soon
            defaults.ignore-exceptions=java.lang.String  | is not an exception
            defaults.record-exceptions=no.Such           | no.Such
            """)
    void wrongPropertyEndsTheStart(String property, String message) {
        with(property)
                .run(context -> assertThat(context).getFailure().rootCause().hasMessageContaining(message));
    }

    @Test
    void breakerOfTheApplicationKeepsItsOtherOptions() {
        with("defaults.slow-call-rate-threshold=30", "instances.own.permitted-number-of-calls-in-half-open-state=9")
                .withUserConfiguration(EarlyUser.class)
                .run(context -> {
                    assertThat(options(context, "own"))
                            .returns(10.0, CircuitBreakerOptions::slowCallRateThreshold)
                            .returns(9, CircuitBreakerOptions::permittedNumberOfCallsInHalfOpenState);
                });
    }

    /** Asks for its breakers while the application starts. */
    static final class EarlyUser {
        final CircuitBreakerOptions ofMail;

        EarlyUser(Quorate quorate) {
            ofMail = quorate.circuitBreaker("mail").options();
            CircuitBreaker.of(
                    quorate,
                    "own",
                    CircuitBreakerOptions.builder().slowCallRateThreshold(10).build());
        }
    }

    @Test
    void defaultsReachABreakerInAConstructor() {
        with("defaults.failure-rate-threshold=30")
                .withUserConfiguration(EarlyUser.class)
                .run(context -> assertThat(
                                context.getBean(EarlyUser.class).ofMail.failureRateThreshold())
                        .isEqualTo(30));
    }

    @Test
    void refreshKeepsTheOptionsThatTheCodeHasSet() {
        with("defaults.failure-rate-threshold=30").run(context -> {
            CircuitBreaker mail = context.getBean(Quorate.class).circuitBreaker("mail");
            mail.reconfigure(mail.options().toBuilder().failureRateThreshold(70).build());
            changeBank(context, "failure-rate-threshold", "20");
            assertThat(mail.options().failureRateThreshold()).isEqualTo(70);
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
                    CircuitBreaker breaker = context.getBean(Quorate.class).circuitBreaker("bank");
                    changeBank(context, "permitted-number-of-calls-in-half-open-state", "9");
                    assertThat(breaker.options().permittedNumberOfCallsInHalfOpenState())
                            .isEqualTo(9);

                    changeBank(context, "permitted-number-of-calls-in-half-open-state", "0");
                    changeBank(context, "typo", "1");
                    changeBank(context, "permitted-number-of-calls-in-half-open-state", "8");
                    assertThat(breaker.options().permittedNumberOfCallsInHalfOpenState())
                            .isEqualTo(9);

                    context.getEnvironment().getPropertySources().remove("changes");
                    context.publishEvent(new EnvironmentChangeEvent(
                            context.getSourceApplicationContext(),
                            Set.of(BANK + "permitted-number-of-calls-in-half-open-state", BANK + "typo")));
                    assertThat(breaker.options().permittedNumberOfCallsInHalfOpenState())
                            .isEqualTo(10);
                });
    }

    @Test
    void ownPropertiesComeBeforeTheDefaults() {
        with("defaults.failure-rate-threshold=10", "instances.bank.failure-rate-threshold=20")
                .run(context -> {
                    assertThat(options(context, "bank").failureRateThreshold()).isEqualTo(20);
                    assertThat(options(context, "other").failureRateThreshold()).isEqualTo(10);
                });
    }

    @Test
    void newPropertyReachesABreakerOfTheClient() {
        application
                .withConfiguration(AutoConfigurations.of(ConfigurationPropertiesRebinderAutoConfiguration.class))
                .run(context -> {
                    CircuitBreaker bank = context.getBean(Quorate.class).circuitBreaker("bank");
                    changeBank(context, "failure-rate-threshold", "20");
                    assertThat(bank.options().failureRateThreshold()).isEqualTo(20);
                });
    }
}
