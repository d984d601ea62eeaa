package io.quorate.spring.cloud;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreakerOpenException;
import io.quorate.breaker.CircuitBreakerOptions;
import io.quorate.embedded.testing.TestEnsemble;
import io.quorate.spi.Backend;
import io.quorate.spring.QuorateAutoConfiguration;
import io.quorate.spring.breaker.CircuitBreakers;
import io.quorate.spring.breaker.QuorateBreakerAutoConfiguration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.client.circuitbreaker.CircuitBreakerFactory;
import org.springframework.cloud.client.circuitbreaker.Customizer;
import org.springframework.cloud.client.circuitbreaker.NoFallbackAvailableException;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;

final class CircuitBreakerFactoryTest {

    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    QuorateAutoConfiguration.class,
                    QuorateBreakerAutoConfiguration.class,
                    QuorateCircuitBreakerFactoryAutoConfiguration.class))
            .withPropertyValues("quorate.uri=embedded:");

    private ApplicationContextRunner with(String... properties) {
        return application.withPropertyValues(
                Stream.of(properties).map("quorate.breakers."::concat).toArray(String[]::new));
    }

    private static CircuitBreakerFactory<?, ?> factory(ApplicationContext context) {
        return context.getBean(CircuitBreakerFactory.class);
    }

    private static CircuitBreakerOptions options(ApplicationContext context, String name) {
        return context.getBean(CircuitBreakers.class).get(name).options();
    }

    private static String fail() {
        throw new IllegalStateException("down");
    }

    static Stream<String> ids() {
        return Stream.of("Bank#pay(String,int)", "https://bank/pay/", "x".repeat(300));
    }

    @ParameterizedTest
    @MethodSource("ids")
    void failuresOfOneInstanceOpenTheBreakerOfAnother(String id) {
        try (TestEnsemble quorum = TestEnsemble.start(1)) {
            ApplicationContextRunner instance = with(
                            "defaults.request-volume-threshold=1",
                            "defaults.minimum-voting-instances=1",
                            "defaults.open-circuit-duration=1h")
                    .withBean(Backend.class, () -> quorum.ensemble().backend());
            instance.run(one -> instance.run(other -> {
                CircuitBreakers breakers = one.getBean(CircuitBreakers.class);
                await().until(() -> breakers.get(id).view().authority() == CircuitBreaker.Authority.CLUSTER);
                assertThat(factory(one).create(id).run(CircuitBreakerFactoryTest::fail, Throwable::getMessage))
                        .isEqualTo("down");

                await().until(() ->
                        other.getBean(CircuitBreakers.class).get(id).view().state() == CircuitBreaker.State.OPEN);
                assertThatThrownBy(() -> factory(other).create(id).run(() -> "paid"))
                        .isInstanceOf(NoFallbackAvailableException.class)
                        .hasCauseInstanceOf(CircuitBreakerOpenException.class);
                assertThat(factory(other).create(id + "2").run(() -> "paid")).isEqualTo("paid");
            }));
        }
    }

    static class Customizers {

        @Bean
        Customizer<QuorateCircuitBreakerFactory> emptyAnswerIsAFailure() {
            return factory -> factory.configure(breaker -> breaker.options().failureResult(""::equals), "bank");
        }

        @Bean
        Customizer<QuorateCircuitBreakerFactory> numbers() {
            return factory -> {
                factory.configureDefault(id -> CircuitBreakerOptions.builder()
                        .slowRatio(0.1)
                        .failureRatio(0.1)
                        .build());
                factory.configure(
                        breaker -> breaker.options().permittedProbes(30).requestVolumeThreshold(30), "bank");
            };
        }
    }

    @Test
    void specificSettingsTakePrecedence() {
        with(
                        "defaults.failure-ratio=0.2",
                        "defaults.permitted-probes=20",
                        "instances.bank.request-volume-threshold=40",
                        "instances.pay.permitted-probes=50")
                .withUserConfiguration(Customizers.class)
                .run(context -> {
                    assertThat(options(context, "bank"))
                            .returns(0.1, CircuitBreakerOptions::slowRatio)
                            .returns(0.2, CircuitBreakerOptions::failureRatio)
                            .returns(30, CircuitBreakerOptions::permittedProbes)
                            .returns(40, CircuitBreakerOptions::requestVolumeThreshold)
                            .matches(options -> options.failureResult().test(""));
                    factory(context).create("pay", "bank");
                    assertThat(options(context, "pay"))
                            .returns(50, CircuitBreakerOptions::permittedProbes)
                            .returns(40, CircuitBreakerOptions::requestVolumeThreshold);
                });
    }

    @Test
    void otherFactoryStays() {
        application.run(other -> application
                .withBean("other", CircuitBreakerFactory.class, () -> factory(other))
                .run(context -> assertThat(context)
                        .hasSingleBean(CircuitBreakers.class)
                        .getBeanNames(CircuitBreakerFactory.class)
                        .containsExactly("other")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"quorate", "spring.cloud.circuitbreaker.quorate"})
    void switchRemovesTheFactory(String prefix) {
        application
                .withPropertyValues(prefix + ".enabled=false")
                .run(context -> assertThat(context).doesNotHaveBean(CircuitBreakerFactory.class));
    }
}
