package io.quorate.embedded;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;

import io.quorate.architecture.testing.ArchitectureContract;
import io.quorate.architecture.testing.ArchitectureRules;
import io.quorate.text.testing.PublicTextContract;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class ArchitectureTest extends ArchitectureContract implements PublicTextContract {
    private static final Set<String> ALLOWED_PACKAGES = Set.of(
            "io.quorate",
            "io.quorate.spi..",
            "io.quorate.recipe",
            "io.quorate.internal",
            "io.quorate.embedded..",
            "javax.crypto..",
            "javax.management",
            "javax.net.ssl",
            "javax.security.auth.x500",
            "org.slf4j..",
            "org.jspecify.annotations");
    private static final Set<String> CLOCK_READERS = Set.of(
            "io.quorate.embedded.MemberHost",
            "io.quorate.embedded.internal.session.Environment",
            "io.quorate.embedded.ClusterRecovery");
    private static final Set<String> THREAD_OWNERS = Set.of(
            "io.quorate.embedded.ScheduledBackups",
            "io.quorate.embedded.internal.member.EnsembleLoop",
            "io.quorate.embedded.internal.member.StorageThreads",
            "io.quorate.embedded.internal.operator.OperatorPort",
            "io.quorate.embedded.internal.session.EventLoopThreads",
            "io.quorate.embedded.internal.transport.tcp.TransportThreads",
            "io.quorate.embedded.internal.zookeeper.PortServer");
    private static final Set<String> RANDOM_SOURCES = Set.of(
            "io.quorate.embedded.EmbeddedEnsemble",
            "io.quorate.embedded.EnsembleMember",
            "io.quorate.embedded.RemoteMember");

    @Override
    protected Set<String> sleepers() {
        return Set.of(
                // These park until work arrives or a deadline passes.
                "io.quorate.embedded.internal.member.EnsembleLoop",
                "io.quorate.embedded.internal.session.SharedEventLoop",
                // These poll or retry real threads, name servers and sockets.
                "io.quorate.embedded.MemberHost",
                "io.quorate.embedded.OwnAddressWait",
                "io.quorate.embedded.internal.operator.OperatorGate",
                "io.quorate.embedded.internal.transport.tcp.AddressProbes",
                "io.quorate.embedded.internal.transport.tcp.ClusterStart",
                "io.quorate.embedded.internal.transport.tcp.TcpNetwork",
                "io.quorate.embedded.internal.zookeeper.PortServer");
    }

    @Override
    protected Set<String> allowedPackages() {
        return ALLOWED_PACKAGES;
    }

    @Override
    protected Set<String> clockReaders() {
        return CLOCK_READERS;
    }

    @Override
    protected Set<String> threadOwners() {
        return THREAD_OWNERS;
    }

    @Override
    protected Set<String> randomSources() {
        return RANDOM_SOURCES;
    }

    @Test
    void storageKnowsOnlyTheProtocol() {
        check(classes()
                .that()
                .resideInAPackage("io.quorate.embedded.internal.log..")
                .and()
                .doNotHaveSimpleName("package-info")
                // It decodes transactions for quorate log dump.
                .and()
                .doNotHaveSimpleName("TransactionText")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "java..",
                        "io.quorate.embedded.internal.log..",
                        "io.quorate.embedded.internal.zab",
                        "io.quorate.internal",
                        "org.slf4j",
                        "org.jspecify.annotations")
                .because("the storage keeps bytes: let the member interpret them"));
    }

    @Test
    void engineKnowsNoRecipe() {
        // A member writes to the audit log as a client.
        check(ArchitectureRules.backendsKnowNoRecipe("io.quorate.embedded..", "io.quorate.embedded.MemberAudit"));
    }
}
