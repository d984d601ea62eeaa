package io.quorate.spring.autoconfigure;

import io.quorate.Quorate;
import io.quorate.config.RequestCounts;
import io.quorate.spring.ConfigWatchers;
import io.quorate.spring.internal.annotations.LifecycleConfiguration;
import io.quorate.spring.internal.client.ClientConfiguration;
import io.quorate.spring.internal.client.QuorateProperties;
import io.quorate.spring.internal.client.QuorateProperties.Start;
import io.quorate.spring.internal.imports.ImportConfiguration;
import io.quorate.spring.internal.monitoring.MonitoringConfiguration;
import io.quorate.spring.internal.monitoring.RolloutHealth;
import jakarta.validation.Validator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/**
 * Creates the beans of Quorate from the properties that begin with {@code quorate}. If you declare your own
 * {@code Backend} or {@code Quorate} bean, the starter uses that bean instead.
 */
@AutoConfiguration(
        before = ApplicationAvailabilityAutoConfiguration.class,
        afterName = {
            "org.springframework.boot.autoconfigure.jdbc.DataSourceAutoConfiguration",
            "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration",
            "org.springframework.boot.actuate.autoconfigure.metrics.CompositeMeterRegistryAutoConfiguration",
            "org.springframework.boot.micrometer.metrics.autoconfigure.CompositeMeterRegistryAutoConfiguration",
            "org.springframework.boot.actuate.autoconfigure.health.HealthEndpointAutoConfiguration",
            "org.springframework.boot.health.autoconfigure.actuate.endpoint.HealthEndpointAutoConfiguration",
            "org.springframework.boot.autoconfigure.validation.ValidationAutoConfiguration",
            "org.springframework.boot.validation.autoconfigure.ValidationAutoConfiguration"
        })
@ConditionalOnProperty(name = "quorate.enabled", matchIfMissing = true)
@Import({
    QuorateAnnotationsAutoConfiguration.class,
    ClientConfiguration.class,
    ImportConfiguration.class,
    MonitoringConfiguration.class,
    LifecycleConfiguration.class
})
public final class QuorateAutoConfiguration {

    QuorateAutoConfiguration() {}

    @Bean
    @ConditionalOnMissingBean
    ConfigWatchers quorateConfigWatchers(
            Quorate quorate,
            QuorateProperties properties,
            ObjectProvider<ConstraintCheck> constraints,
            ObjectProvider<RequestCounts> requests,
            ConfigurableApplicationContext context) {
        Function<Object, List<String>> check = constraints.getIfAvailable(() -> value -> List.of());
        return new WatcherFactory(
                quorate,
                check,
                properties.start() == Start.LAZILY ? Optional.empty() : Optional.of(properties.operationTimeout()),
                RolloutHealth.checkOf(context),
                requests);
    }

    /** Checks live configurations in applications with Jakarta Validation. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(Validator.class)
    static class ValidationConfiguration {

        @Bean
        ConstraintCheck quorateConstraintCheck(ObjectProvider<Validator> validators) {
            return value -> Optional.ofNullable(validators.getIfAvailable()).stream()
                    .flatMap(validator -> validator.validate(value).stream())
                    .map(violation -> violation.getPropertyPath() + ": " + violation.getMessage())
                    .sorted()
                    .toList();
        }
    }

    /** Returns the violated constraints of a value. */
    interface ConstraintCheck extends Function<Object, List<String>> {}
}
