package io.quorate.spring.internal.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigWatcher;
import io.quorate.config.Rollout;
import io.quorate.config.RolloutWithdrawnException;
import io.quorate.spi.Backend;
import io.quorate.spring.ConfigHealthCheck;
import io.quorate.spring.ConfigWatchers;
import io.quorate.spring.autoconfigure.QuorateAutoConfiguration;
import io.quorate.spring.internal.imports.ImportFixture;
import io.quorate.support.Gate;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.test.context.ConfigDataApplicationContextInitializer;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.support.GenericApplicationContext;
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
            Rollout.inStages("100%").bake(Duration.ZERO).applyWithin(LIMIT);

    private static final Rollout ONE_FOR_LONG = Rollout.inStages("1").bake(Duration.ofHours(1));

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

    /** Reads the key, and is unhealthy once it refuses traffic, as Actuator's readiness is. */
    static class Orders {
        volatile boolean isRefusing;

        @Bean
        ConfigHealthCheck ready(Environment environment) {
            return () -> size(environment) > 0 && !isRefusing ? List.of() : List.of("readiness is OUT_OF_SERVICE");
        }
    }

    private ConfigurableApplicationContext startOrders(String owner, String argument) {
        ConfigurableApplicationContext context =
                start(Orders.class, "quorate:prices?prefix=shop", "--quorate.owner-name=" + owner, argument);
        assertThat(size(context.getEnvironment())).isPositive();
        return context;
    }

    private void awaitCanary(String owner) {
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(prices.status().onCanary())
                        .extracting(ConfigPublisher.Status.Instance::owner)
                        .containsExactly(owner));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Gate
    void instanceThatOverridesTheKeyIsNoWitness(boolean isDocument) throws InterruptedException {
        startOrders("a", "--shop.size=7");
        startOrders("b", "--other=1");
        await().atMost(LIMIT).until(() -> prices.status().instances().size() == 2);

        var rollout = prices.rollOutAsync(isDocument ? document("size: 2") : set("size", "2"), ONE_FOR_LONG);

        awaitCanary("b");
        rollout.cancel(false);
    }

    @Test
    @Gate
    void instanceIsReplacedWhileItShutsDown() {
        ConfigurableApplicationContext first = startOrders("a", "--other=1");
        startOrders("b", "--other=1");
        await().atMost(LIMIT).until(() -> prices.status().instances().size() == 2);
        var rollout = prices.rollOutAsync(set("size", "2"), ONE_FOR_LONG);
        awaitCanary("a");
        Orders orders = first.getBean(Orders.class);
        CompletableFuture<Boolean> replaced = new CompletableFuture<>();
        first.addApplicationListener(event -> {
            if (event instanceof ContextClosedEvent) {
                orders.isRefusing = true;
                awaitCanary("b");
                replaced.complete(true);
            }
        });

        first.close();

        assertThat(replaced).isDone();
        assertThat(rollout).isNotDone();
        rollout.cancel(false);
    }

    /** Refuses traffic while it runs, and again in a shutdown hook, as a web application does before it closes. */
    static final class RefusingProcess {
        public static void main(String[] arguments) {
            GenericApplicationContext context = new GenericApplicationContext();
            context.registerBean(ConfigHealthCheck.class, () -> () -> List.of("refuses traffic"));
            context.refresh();
            ConfigHealthCheck check = RolloutHealth.checkOf(context).orElseThrow();
            Runnable refuse = () -> {
                AvailabilityChangeEvent.publish(context, ReadinessState.REFUSING_TRAFFIC);
                System.out.println(check.problems());
            };
            refuse.run();
            Runtime.getRuntime().addShutdownHook(new Thread(refuse));
            System.exit(0);
        }
    }

    @Test
    @Gate
    void refusingTrafficIsAShutdownOnlyIfTheJvmExits() throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process process = new ProcessBuilder(
                        java, "-cp", System.getProperty("java.class.path"), RefusingProcess.class.getName())
                .redirectErrorStream(true)
                .start();

        assertThat(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).lines())
                .containsSubsequence("[refuses traffic]", "[" + ConfigWatcher.STOPPING + "]");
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
                .run(shop -> assertThat(RolloutHealth.checkOf(shop.getSourceApplicationContext()))
                        .isEmpty());
    }
}
