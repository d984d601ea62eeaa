package io.quorate.remote;

import io.quorate.architecture.testing.ArchitectureContract;
import io.quorate.text.testing.PublicTextContract;
import java.util.Set;

final class ArchitectureTest extends ArchitectureContract implements PublicTextContract {
    // Not io.quorate.internal: a modular application has this backend on the class path, where it cannot use it.
    private static final Set<String> ALLOWED_PACKAGES = Set.of(
            "io.quorate",
            "io.quorate.spi..",
            "io.quorate.remote..",
            "com.google.common..",
            "javax.net.ssl",
            "javax.security.auth.login",
            "org.apache.curator..",
            "org.apache.jute",
            "org.apache.zookeeper..",
            "org.slf4j",
            "org.jspecify.annotations");
    private static final Set<String> THREAD_OWNERS =
            Set.of("io.quorate.remote.internal.session.Connection", "io.quorate.remote.internal.session.Servers");
    private static final Set<String> RANDOM_SOURCES = Set.of("io.quorate.remote.internal.request.Tickets");

    @Override
    protected Set<String> allowedPackages() {
        return ALLOWED_PACKAGES;
    }

    /** ZooKeeper's decoder takes its limit from a system property, whatever the client's configuration says. */
    @Override
    protected Set<String> propertyReaders() {
        return Set.of("io.quorate.remote.internal.session.ClientProperties");
    }

    @Override
    protected Set<String> threadOwners() {
        return THREAD_OWNERS;
    }

    /** Both run on the session's event loop, or on a thread that {@code Connection} has started. */
    @Override
    protected Set<String> libraryThreadStarters() {
        return Set.of(
                "io.quorate.remote.internal.session.Connection", "io.quorate.remote.internal.session.PinnedHandle");
    }

    @Override
    protected Set<String> randomSources() {
        return RANDOM_SOURCES;
    }
}
