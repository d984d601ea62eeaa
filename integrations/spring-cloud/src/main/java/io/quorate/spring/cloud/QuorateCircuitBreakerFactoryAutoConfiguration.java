package io.quorate.spring.cloud;

import io.quorate.Incubating;
import io.quorate.spring.breaker.CircuitBreakers;
import io.quorate.spring.breaker.QuorateBreakerAutoConfiguration;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.cloud.client.circuitbreaker.CircuitBreakerFactory;
import org.springframework.cloud.client.circuitbreaker.Customizer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;

/** Creates Spring Cloud's circuit breaker factory, unless the application has another one. */
@AutoConfiguration(
        after = QuorateBreakerAutoConfiguration.class,
        afterName = {
            "org.springframework.cloud.circuitbreaker.resilience4j.Resilience4JAutoConfiguration",
            "org.springframework.cloud.circuitbreaker.retry.FrameworkRetryAutoConfiguration",
            "org.springframework.cloud.circuitbreaker.springretry.SpringRetryAutoConfiguration"
        },
        beforeName = "org.springframework.cloud.openfeign.FeignAutoConfiguration")
@ConditionalOnClass(name = "org.springframework.cloud.client.circuitbreaker.CircuitBreakerFactory")
@ConditionalOnProperty(
        name = {"quorate.enabled", "spring.cloud.circuitbreaker.quorate.enabled"},
        matchIfMissing = true)
@Incubating
public final class QuorateCircuitBreakerFactoryAutoConfiguration {

    QuorateCircuitBreakerFactoryAutoConfiguration() {}

    @Bean
    @Lazy(false)
    @ConditionalOnMissingBean(CircuitBreakerFactory.class)
    QuorateCircuitBreakerFactory quorateCircuitBreakerFactory(
            CircuitBreakers breakers, ObjectProvider<Customizer<QuorateCircuitBreakerFactory>> customizers) {
        QuorateCircuitBreakerFactory factory = new QuorateCircuitBreakerFactory(breakers);
        customizers.orderedStream().forEach(customizer -> customizer.customize(factory));
        return factory;
    }
}
