package io.quorate.spring.internal.monitoring;

import io.quorate.Quorate;
import io.quorate.spi.Ticker;
import io.quorate.spring.ConfigHealthCheck;
import io.quorate.spring.internal.client.QuorateProperties;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.health.actuate.endpoint.CompositeHealthDescriptor;
import org.springframework.boot.health.actuate.endpoint.HealthDescriptor;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * Shows the health of the backend in Spring Boot 4. Also reports the application's health to rollouts, which try a new
 * configuration on some instances first.
 */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(HealthIndicator.class)
class HealthOfBoot4 {

    @Bean
    @ConditionalOnEnabledHealthIndicator("quorate")
    @ConditionalOnMissingBean(name = "quorateHealthIndicator")
    HealthIndicator quorateHealthIndicator(
            Quorate quorate, QuorateProperties properties, ObjectProvider<CachedHealth.Details> details) {
        CachedHealth health = new CachedHealth(quorate, details.stream().toList(), Ticker.system());
        Status outage = properties.requiredForHealth() ? Status.DOWN : Status.UNKNOWN;
        return () -> {
            CachedHealth.Report report = health.report();
            return Health.status(report.isUp() ? Status.UP : outage)
                    .withDetails(report.details())
                    .build();
        };
    }

    /** Names the components that are down. Their details may contain secrets. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.boot.actuate.endpoint.annotation.Endpoint")
    @ConditionalOnBean(HealthEndpoint.class)
    static class ForRollouts {

        @Bean
        @ConditionalOnMissingBean
        ConfigHealthCheck quorateConfigHealthCheck(HealthEndpoint endpoint) {
            return () -> {
                HealthDescriptor health = endpoint.health();
                return health == null
                        ? List.of()
                        : problems("the application", health).sorted().toList();
            };
        }

        private static Stream<String> problems(String name, HealthDescriptor health) {
            Status status = health.getStatus();
            if (status.equals(Status.UP) || status.equals(Status.UNKNOWN)) {
                return Stream.empty();
            }
            Map<String, HealthDescriptor> parts =
                    health instanceof CompositeHealthDescriptor whole ? whole.getComponents() : null;
            return parts == null
                    ? Stream.of(name + " is " + status.getCode())
                    : parts.entrySet().stream().flatMap(part -> problems(part.getKey(), part.getValue()));
        }
    }
}
