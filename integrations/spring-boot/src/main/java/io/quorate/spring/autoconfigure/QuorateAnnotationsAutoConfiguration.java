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
 * Processes {@link Locked}, {@link LeaderOnly} and {@link ClusterScheduled}. This configuration also applies with
 * {@code quorate.enabled=false}. Startup then fails if an annotated method would run without Quorate's protection, or
 * if a required {@code quorate:} import would be ignored.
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
