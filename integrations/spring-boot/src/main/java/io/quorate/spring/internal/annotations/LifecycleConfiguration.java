package io.quorate.spring.internal.annotations;

import io.quorate.Quorate;
import io.quorate.spring.internal.client.QuorateProperties;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** Creates the beans that start jobs and elections, and that let controllers and scheduled methods take a lease. */
@Configuration(proxyBeanMethods = false)
@Import({LeaseArguments.class, ReactiveLeaseArguments.class})
public class LifecycleConfiguration {

    @Bean
    static BeanFactoryPostProcessor quorateScheduledWithLease() {
        return ScheduledWithLease::install;
    }

    @Bean
    RecipeLifecycle quorateLifecycle(
            Quorate quorate,
            ConfigurableListableBeanFactory beans,
            AnnotatedMethods methods,
            QuorateProperties properties) {
        return new RecipeLifecycle(quorate, beans, methods, properties);
    }
}
