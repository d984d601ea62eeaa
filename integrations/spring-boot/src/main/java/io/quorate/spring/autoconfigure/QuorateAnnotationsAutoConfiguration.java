package io.quorate.spring.autoconfigure;

import io.quorate.spring.ClusterScheduled;
import io.quorate.spring.LeaderOnly;
import io.quorate.spring.Locked;
import io.quorate.spring.internal.annotations.AnnotationConfiguration;
import io.quorate.spring.internal.imports.ImportConfiguration;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;

/**
 * Processes {@link Locked}, {@link LeaderOnly} and {@link ClusterScheduled}. It also applies if Quorate is switched
 * off, and the startup then fails if methods would run unguarded, or if a required import would be ignored.
 */
@AutoConfiguration
@Import({AnnotationConfiguration.class, BusyLockStatus.class})
public final class QuorateAnnotationsAutoConfiguration {

    QuorateAnnotationsAutoConfiguration() {}

    @Bean
    @Lazy(false)
    static SmartInitializingSingleton quorateRequiredImports(ConfigurableApplicationContext context) {
        return () -> ImportConfiguration.refuseIgnoredImports(context);
    }
}
