package io.quorate.spring;

import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.context.annotation.Bean;

/**
 * Processes {@link Locked}, {@link LeaderOnly} and {@link ClusterScheduled}. It also applies if Quorate is switched
 * off, and then ends the start of an application whose methods would run unguarded.
 */
@AutoConfiguration
public final class QuorateAnnotationsAutoConfiguration {

    QuorateAnnotationsAutoConfiguration() {}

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
