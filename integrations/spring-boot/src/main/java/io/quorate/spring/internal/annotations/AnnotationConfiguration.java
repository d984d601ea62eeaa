package io.quorate.spring.internal.annotations;

import io.quorate.spring.CurrentLease;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * Creates the beans that find annotated methods. They need no client, so that they can refuse a method if there is
 * none.
 */
@Configuration(proxyBeanMethods = false)
public class AnnotationConfiguration {

    @Bean
    static AnnotatedMethods quorateAnnotatedMethods(ConfigurableListableBeanFactory beans) {
        return new AnnotatedMethods(beans);
    }

    @Bean
    static MissedBeans quorateMissedBeans() {
        return new MissedBeans();
    }

    @Bean
    CurrentLease quorateCurrentLease(AnnotatedMethods methods) {
        return methods.calls().current();
    }
}
