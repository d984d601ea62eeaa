package io.quorate.spring;

import io.quorate.embedded.EnsembleMember;
import io.quorate.embedded.MemberOptions;
import io.quorate.spi.Backend;
import io.quorate.spring.QuorateProperties.Start;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Runs a member of an embedded quorum in this instance, and connects the client to it. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(EnsembleMember.class)
@ConditionalOnProperty("quorate.member.config")
@ConditionalOnMissingBean(Backend.class)
class MemberConfiguration {

    @Bean(destroyMethod = "stop")
    @ConditionalOnMissingBean
    EnsembleMember quorateMember(QuorateProperties properties) throws InterruptedException {
        Path config = Objects.requireNonNull(properties.member().config());
        EnsembleMember member;
        try {
            member = EnsembleMember.of(MemberOptions.load(config)).start();
        } catch (IOException | RuntimeException e) {
            throw new StartException(
                    "The member of the embedded quorum cannot start: " + e.getMessage(),
                    "Correct the file " + config + ", which quorate.member.config names.",
                    e);
        }
        if (properties.start() == Start.WAIT
                && !member.awaitServing(properties.member().startTimeout())) {
            String status = member.status().toString();
            member.stop();
            throw new StartException(
                    "No quorum of members was reached within "
                            + properties.member().startTimeout() + ": " + status,
                    "Start the other members, or set quorate.member.start-timeout to a longer time.",
                    null);
        }
        return member;
    }

    @Bean(destroyMethod = "close")
    Backend quorateBackend(EnsembleMember member) {
        return member.backend();
    }

    @Bean
    CachedHealth.Details quorateMemberHealth(EnsembleMember member) {
        return () -> {
            Map<String, Object> details = new LinkedHashMap<>();
            long age = member.metrics().getBackupAgeSeconds();
            details.put(
                    "backupAge", age < 0 ? "no backup" : Duration.ofSeconds(age).toString());
            member.status().alert().ifPresent(alert -> details.put("alert", alert));
            return details;
        };
    }
}
