package io.quorate.spring.breaker;

import io.quorate.Quorate;
import io.quorate.spring.autoconfigure.QuorateAutoConfiguration;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/**
 * Applies the properties below {@code quorate.breakers} to {@link Quorate#circuitBreaker}. With Spring Cloud Context,
 * the breakers use the new values after a refresh of the properties.
 */
@AutoConfiguration(after = QuorateAutoConfiguration.class)
@ConditionalOnProperty(name = "quorate.enabled", matchIfMissing = true)
@EnableConfigurationProperties(BreakerProperties.class)
public final class QuorateBreakerAutoConfiguration {

    QuorateBreakerAutoConfiguration() {}

    @Bean
    static BreakerConfigurer quorateBreakerConfigurer(Environment environment) {
        return new BreakerConfigurer(environment);
    }

    /**
     * Starts the breakers that properties name, so that their first call does not wait for the backend. Runs after the
     * application's beans, which may start a breaker with options of their own.
     */
    @Bean
    SmartInitializingSingleton quorateNamedBreakers(Quorate quorate, BreakerConfigurer configurer) {
        return () -> configurer.configure(quorate).instances().keySet().forEach(quorate::circuitBreaker);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(EnvironmentChangeEvent.class)
    static class RefreshConfiguration {

        @Bean
        ApplicationListener<EnvironmentChangeEvent> quorateBreakerRefresh(
                Quorate quorate, BreakerConfigurer configurer) {
            return event -> configurer.refresh(quorate);
        }
    }
}
