package io.quorate.spring.internal.monitoring;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorate.embedded.EnsembleMember;
import io.quorate.internal.Durations;
import io.quorate.micrometer.MemberMetrics;
import io.quorate.micrometer.QuorateMetrics;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** Creates the meters, the health indicator and the request counts, each if the application has the library for it. */
@Configuration(proxyBeanMethods = false)
@Import({RequestObservations.class, HealthOfBoot3.class, HealthOfBoot4.class})
public class MonitoringConfiguration {

    /** The meters of the client. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterRegistry.class)
    @ConditionalOnBean(MeterRegistry.class)
    static class OfClient {

        @Bean
        @ConditionalOnMissingBean
        QuorateMetrics quorateMetrics() {
            return new QuorateMetrics();
        }
    }

    /** The meters of a member of an embedded quorum. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({MeterRegistry.class, EnsembleMember.class})
    @ConditionalOnBean(MeterRegistry.class)
    @ConditionalOnSingleCandidate(EnsembleMember.class)
    static class OfMember {

        @Bean
        @ConditionalOnMissingBean
        MemberMetrics quorateMemberMetrics(EnsembleMember member) {
            return new MemberMetrics(member);
        }
    }

    /** Adds the state of a member to the health indicator. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(EnsembleMember.class)
    @ConditionalOnSingleCandidate(EnsembleMember.class)
    static class MemberHealth {

        @Bean
        CachedHealth.Details quorateMemberHealth(EnsembleMember member) {
            return () -> {
                Map<String, Object> details = new LinkedHashMap<>();
                details.put("ready", member.isReady());
                long age = member.metrics().getBackupAgeSeconds();
                details.put("backupAge", age < 0 ? "no backup" : Durations.format(Duration.ofSeconds(age)));
                member.status().alert().ifPresent(alert -> details.put("alert", alert));
                return details;
            };
        }
    }
}
