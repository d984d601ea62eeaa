package io.quorate.spring.resilience4j;

import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.quorate.Incubating;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;

/** Shares each {@code CircuitBreakerRegistry} that is a bean, or that a factory of Spring Cloud uses. */
@AutoConfiguration
@ConditionalOnClass(CircuitBreakerRegistry.class)
@ConditionalOnProperty(
        name = {"quorate.enabled", "quorate.resilience4j.enabled"},
        matchIfMissing = true)
@EnableConfigurationProperties(SharingProperties.class)
@Incubating
public final class QuorateResilience4jAutoConfiguration {

    QuorateResilience4jAutoConfiguration() {}

    @Bean
    static RegistrySharing quorateRegistrySharing(ConfigurableListableBeanFactory beans) {
        return new RegistrySharing(beans);
    }
}
