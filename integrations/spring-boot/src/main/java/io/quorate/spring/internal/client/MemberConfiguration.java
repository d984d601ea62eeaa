package io.quorate.spring.internal.client;

import io.quorate.BackendUnavailableException;
import io.quorate.embedded.AlertKind;
import io.quorate.embedded.DataDirectoryException;
import io.quorate.embedded.EnsembleMember;
import io.quorate.embedded.MemberOptions;
import io.quorate.internal.Durations;
import io.quorate.spi.Backend;
import io.quorate.spi.kit.IsolatedThread;
import io.quorate.spring.internal.client.QuorateProperties.Start;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/** Runs a member of an embedded quorum in this instance, and connects the client to it. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(EnsembleMember.class)
@Conditional(MemberSettings.class)
@ConditionalOnMissingBean(Backend.class)
class MemberConfiguration {

    @Bean(destroyMethod = "stop")
    @ConditionalOnMissingBean
    EnsembleMember quorateMember(QuorateProperties properties, Environment environment) throws InterruptedException {
        // Spring's own hook waits for the start to end. Without a quorum, SIGTERM would have no effect for minutes.
        Thread hook = new IsolatedThread(Thread.currentThread()::interrupt, "quorate-end-start");
        Runtime.getRuntime().addShutdownHook(hook);
        try {
            return start(properties, environment);
        } finally {
            remove(hook);
        }
    }

    private static void remove(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // The JVM is shutting down, and has started the hook.
        }
    }

    private static EnsembleMember start(QuorateProperties properties, Environment environment)
            throws InterruptedException {
        EnsembleMember member;
        try {
            member = EnsembleMember.of(MemberOptions.from(MemberSettings.of(environment)))
                    .start();
        } catch (IOException | RuntimeException e) {
            throw new StartException(
                    "The member of the embedded quorum cannot start: " + e.getMessage(), advice(properties, e), e);
        }
        if (properties.start() == Start.WAIT) {
            awaitQuorum(member, properties.member().startTimeout());
        }
        return member;
    }

    /** Stops the member unless it serves, because Spring does not destroy a bean whose creation failed. */
    private static void awaitQuorum(EnsembleMember member, Duration timeout) throws InterruptedException {
        boolean serves = false;
        try {
            serves = member.awaitServing(timeout);
            if (!serves) {
                throw new StartException(
                        "No quorum of members was reached within " + Durations.format(timeout) + ": " + member.status(),
                        member.status().alerts().containsKey(AlertKind.EXCLUDED)
                                ? "The leader refuses this member. If it is not on the list of members, add it"
                                        + " with 'quorate member add'. If its release is too old, start the newer one."
                                : "Start the other members, or set quorate.member.start-timeout to a longer time."
                                        + " If they run already, check their addresses, keys and certificates.",
                        null);
            }
        } catch (BackendUnavailableException e) {
            throw new StartException(
                    "The member of the embedded quorum cannot start: " + e.getMessage(),
                    "Check the member's disk, data directory and heap, and start the application again.",
                    e);
        } finally {
            if (!serves) {
                member.stop();
            }
        }
    }

    private static String advice(QuorateProperties properties, Exception failure) {
        if (failure instanceof DataDirectoryException unusable) {
            return directoryAdvice(unusable.reason());
        }
        Path config = properties.member().config();
        if (config != null) {
            return "Correct the file " + config + ", which quorate.member.config names.";
        }
        return "Correct that setting. It is a property below quorate.member, or a variable QUORATE_MEMBER_*.";
    }

    private static String directoryAdvice(DataDirectoryException.Reason reason) {
        return switch (reason) {
            case IN_USE -> "Stop the other member that uses the data directory, or correct quorate.member.directory.";
            case MISMATCH -> "Correct quorate.member.directory, or use the settings that the directory was made with.";
            case UNKNOWN_FORMAT -> "Start the release of Quorate that wrote the data directory, or a newer one.";
            case LOST -> "Mount the volume with the member's data, or restore a backup.";
            case DAMAGED -> "Keep a copy of the data directory, and check it with 'quorate log'.";
            case UNSAFE -> "Remove other users' write access to the data directory and its parents.";
            case INACCESSIBLE -> "Let this process write to the data directory, or correct quorate.member.directory.";
            case FULL -> "Free space on the disk of the data directory, or enlarge it.";
            case FAILED -> "Check the disk of the data directory, and start the application again.";
        };
    }

    @Bean
    @ConditionalOnMissingBean(ApplicationAvailability.class)
    MemberAvailability quorateAvailability(ObjectProvider<EnsembleMember> member, QuorateProperties properties) {
        return new MemberAvailability(member::getObject, properties.requiredForHealth());
    }

    @Bean(destroyMethod = "close")
    Backend quorateBackend(EnsembleMember member) {
        return member.backend();
    }
}
