package io.quorate.spring;

import io.quorate.Quorate;
import io.quorate.spi.Ticker;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Shows the health of the backend in Spring Boot 3. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(HealthIndicator.class)
@ConditionalOnEnabledHealthIndicator("quorate")
class HealthOfBoot3 {

    @Bean
    @ConditionalOnMissingBean(name = "quorateHealthIndicator")
    HealthIndicator quorateHealthIndicator(Quorate quorate, ObjectProvider<CachedHealth.Details> details) {
        CachedHealth health = new CachedHealth(quorate, details.stream().toList(), Ticker.system());
        return () -> {
            CachedHealth.Report report = health.report();
            return (report.isUp() ? Health.up() : Health.down())
                    .withDetails(report.details())
                    .build();
        };
    }
}
