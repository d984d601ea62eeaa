package io.quorate.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.Quorate;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.config.DefaultValue;
import io.quorate.spring.ConfigWatchers;
import io.quorate.support.Gate;
import jakarta.validation.Validation;
import jakarta.validation.Validator;
import jakarta.validation.constraints.Max;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

final class ConfigWatchersTest {

    record Prices(@Max(50) @DefaultValue("0") int discount) {}

    record Limits(int orders) {}

    @Configuration(proxyBeanMethods = false)
    static class Shop {

        @Bean
        ConfigWatcher<Prices> prices(ConfigWatchers watchers) throws InterruptedException {
            return watchers.watch("prices", Prices.class);
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Unpublished {

        @Bean
        ConfigWatcher<Limits> limits(ConfigWatchers watchers) throws InterruptedException {
            return watchers.watch("limits", Limits.class);
        }
    }

    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(QuorateAutoConfiguration.class))
            .withPropertyValues("quorate.uri=embedded:");

    @Test
    void valueThatViolatesAConstraintIsRejected() {
        application
                .withUserConfiguration(Shop.class)
                .withBean(
                        Validator.class,
                        () -> Validation.buildDefaultValidatorFactory().getValidator())
                .run(context -> {
                    ConfigWatcher<?> prices = context.getBean(ConfigWatcher.class);
                    assertThat(prices.current().value()).isEqualTo(new Prices(0));

                    publish(context.getBean(Quorate.class), "60");

                    await().until(() -> prices.rejection().isPresent());
                    assertThat(prices.rejection().orElseThrow().reasons())
                            .singleElement()
                            .asString()
                            .startsWith("discount: ")
                            .contains("50");
                    assertThat(prices.current().value()).isEqualTo(new Prices(0));
                });
    }

    @Test
    void validationIsOptional() {
        application
                .withUserConfiguration(Shop.class)
                .withClassLoader(new FilteredClassLoader(Validator.class))
                .run(context -> {
                    publish(context.getBean(Quorate.class), "60");
                    await().until(() -> context.getBean(ConfigWatcher.class)
                            .current()
                            .value()
                            .equals(new Prices(60)));
                });
    }

    @Test
    @Gate
    void startNeedsAValue() {
        List<String> options = List.of("quorate.operation-timeout=3s");
        application
                .withUserConfiguration(Unpublished.class)
                .withPropertyValues(options.toArray(String[]::new))
                .run(context ->
                        assertThat(context.getStartupFailure()).rootCause().hasMessageContaining("orders: missing"));
        application
                .withUserConfiguration(Unpublished.class)
                .withPropertyValues("quorate.start=lazily")
                .run(context -> {
                    ConfigWatcher<?> limits = context.getBean(ConfigWatcher.class);
                    assertThat(limits.latest()).isEmpty();
                });
    }

    private static void publish(Quorate quorate, String discount) throws InterruptedException {
        quorate.configPublisher("prices")
                .publish(ConfigUpdate.create().set("discount", discount).force());
    }
}
