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
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;

/** Creates {@link CircuitBreakers}. With Spring Cloud Context, its breakers follow a refresh. */
@AutoConfiguration(after = QuorateAutoConfiguration.class)
@ConditionalOnProperty(name = "quorate.enabled", matchIfMissing = true)
@EnableConfigurationProperties(BreakerProperties.class)
public final class QuorateBreakerAutoConfiguration {

    QuorateBreakerAutoConfiguration() {}

    @Bean
    @Lazy(false)
    CircuitBreakers quorateCircuitBreakers(Quorate quorate, BreakerProperties properties) {
        return new CircuitBreakers(quorate, properties);
    }

    /** Runs after the application's beans, which may start a breaker with options of their own. */
    @Bean
    SmartInitializingSingleton quorateNamedBreakers(CircuitBreakers breakers) {
        return breakers::startNamed;
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(EnvironmentChangeEvent.class)
    static class RefreshConfiguration {

        @Bean
        ApplicationListener<EnvironmentChangeEvent> quorateBreakerRefresh(
                CircuitBreakers breakers, Environment environment) {
            return event -> breakers.refresh(environment);
        }
    }
}
