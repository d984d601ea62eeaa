package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigWatcher;
import io.quorate.config.Rollout;
import io.quorate.config.RolloutWithdrawnException;
import io.quorate.spi.Backend;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.ConfigDataApplicationContextInitializer;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/** A rollout follows the health of the application, on Spring Boot 3 and 4. */
final class RolloutHealthTest extends ImportFixture {

    private static final String BOOT = "org.springframework.boot.";
    private static final String HEALTH_OF_BOOT_3 =
            BOOT + "actuate.autoconfigure.health.HealthEndpointAutoConfiguration";
    private static final boolean IS_BOOT_3 = ClassUtils.isPresent(HEALTH_OF_BOOT_3, null);
    private static final List<String> ACTUATOR = IS_BOOT_3
            ? List.of(HEALTH_OF_BOOT_3)
            : List.of(
                    BOOT + "health.autoconfigure.registry.HealthContributorRegistryAutoConfiguration",
                    BOOT + "health.autoconfigure.actuate.endpoint.HealthEndpointAutoConfiguration");

    private static final Rollout PLAN =
            Rollout.inSteps("100%").bake(Duration.ZERO).applyWithin(LIMIT);

    record Limits(@io.quorate.config.DefaultValue("1") int size) {}

    static class IndicatorOfBoot3 {
        @Bean
        org.springframework.boot.actuate.health.HealthIndicator pool(
                Environment environment, ConfigWatcher<Limits> limits) {
            return () -> org.springframework.boot.actuate.health.Health.status(status(environment, limits))
                    .withDetail("password", "hunter2")
                    .build();
        }
    }

    static class IndicatorOfBoot4 {
        @Bean
        org.springframework.boot.health.contributor.HealthIndicator pool(
                Environment environment, ConfigWatcher<Limits> limits) {
            return () -> org.springframework.boot.health.contributor.Health.status(status(environment, limits))
                    .withDetail("password", "hunter2")
                    .build();
        }
    }

    static class Shop {
        @Bean
        ConfigWatcher<Limits> limits(ConfigWatchers watchers) throws InterruptedException {
            return watchers.watch("limits", Limits.class);
        }
    }

    private static String status(Environment environment, ConfigWatcher<Limits> limits) {
        return size(environment) > 0 && limits.current().value().size() > 0 ? "UP" : "DOWN";
    }

    private static int size(Environment environment) {
        return environment.getProperty("shop.size", Integer.class, 1);
    }

    private ApplicationContextRunner application() {
        return new ApplicationContextRunner()
                .withPropertyValues("spring.config.import=quorate:prices?prefix=shop")
                .withInitializer(new ConfigDataApplicationContextInitializer())
                .withBean(Backend.class, ensemble::backend)
                .withUserConfiguration(Shop.class)
                .withConfiguration(AutoConfigurations.of(QuorateAutoConfiguration.class));
    }

    private ApplicationContextRunner withActuator() {
        return application()
                .withUserConfiguration(IS_BOOT_3 ? IndicatorOfBoot3.class : IndicatorOfBoot4.class)
                .withConfiguration(AutoConfigurations.of(ACTUATOR.stream()
                        .map(name -> ClassUtils.resolveClassName(name, null))
                        .toArray(Class<?>[]::new)));
    }

    @Test
    void rolloutIsWithdrawnIfAnIndicatorGoesDown() {
        withActuator().run(shop -> {
            assertThat(size(shop.getEnvironment())).isOne();
            for (ConfigPublisher publisher : List.of(prices, operator.configPublisher("limits"))) {
                publisher.rollOut(set("size", "2"), PLAN);

                assertThatThrownBy(() -> publisher.rollOut(set("size", "0"), PLAN))
                        .isInstanceOf(RolloutWithdrawnException.class)
                        .hasMessageContaining("is unhealthy: pool is DOWN")
                        .hasMessageNotContaining("hunter2");
                await().atMost(LIMIT)
                        .until(() ->
                                shop.getBean(ConfigHealthCheck.class).problems().isEmpty());
            }
            assertThat(size(shop.getEnvironment())).isEqualTo(2);
        });
    }

    @Test
    void beanReplacesTheHealthCheck() {
        withActuator()
                .withBean(ConfigHealthCheck.class, () -> () -> List.of("no orders"))
                .run(shop -> assertThatThrownBy(
                                () -> operator.configPublisher("limits").rollOut(set("size", "2"), PLAN))
                        .hasMessageContaining("is unhealthy: no orders"));
    }

    @Test
    void thereIsNoHealthCheckWithoutActuator() {
        application()
                .run(shop -> assertThat(ConfigWatchers.healthCheckOf(shop.getSourceApplicationContext()))
                        .isEmpty());
    }
}
