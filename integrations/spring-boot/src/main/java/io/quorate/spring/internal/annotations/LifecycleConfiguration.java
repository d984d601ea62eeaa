package io.quorate.spring.internal.annotations;

import io.quorate.Quorate;
import io.quorate.spring.internal.calls.LeasedCalls;
import io.quorate.spring.internal.client.QuorateProperties;
import io.quorate.spring.internal.transactions.StaleEntityWarning;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.ContextRefreshedEvent;

/** Creates the beans that start jobs and elections, and that let controllers take a lease. */
@Configuration(proxyBeanMethods = false)
@Import({LeaseArguments.class, ReactiveLeaseArguments.class})
public class LifecycleConfiguration {

    /** Waits for the event, because JPA may still be starting in the background when the last singleton exists. */
    @Bean
    ApplicationListener<ContextRefreshedEvent> quorateStaleEntityWarning(
            ApplicationContext context, AnnotatedMethods methods, QuorateProperties properties) {
        return event -> {
            if (context.equals(event.getApplicationContext())
                    && properties.warnOfStaleEntities()
                    && methods.hasLocks()
                    && LeasedCalls.isPresent("jakarta.persistence.EntityManagerFactory")) {
                StaleEntityWarning.logFor(context);
            }
        };
    }

    @Bean
    RecipeLifecycle quorateLifecycle(
            Quorate quorate,
            ConfigurableListableBeanFactory beans,
            AnnotatedMethods methods,
            QuorateProperties properties,
            ShutdownOrder shutdown) {
        return new RecipeLifecycle(quorate, beans, methods, properties, shutdown);
    }

    @Bean
    ShutdownOrder quorateShutdownOrder(ConfigurableListableBeanFactory beans, AnnotatedMethods methods) {
        return new ShutdownOrder(beans, methods);
    }

    @Bean
    SmartLifecycle quorateAfterRequests(ShutdownOrder shutdown) {
        return shutdown.afterRequests();
    }
}
