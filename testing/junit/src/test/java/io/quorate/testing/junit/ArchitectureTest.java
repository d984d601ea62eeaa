package io.quorate.testing.junit;

import io.quorate.architecture.testing.ArchitectureContract;
import io.quorate.text.testing.PublicTextContract;
import java.util.Set;

final class ArchitectureTest extends ArchitectureContract implements PublicTextContract {

    @Override
    protected Set<String> sleepers() {
        return Set.of(
                // These poll the real threads of the application under test.
                "io.quorate.testing.junit.Consequences",
                "io.quorate.testing.junit.SweepRun",
                "io.quorate.testing.junit.TestEnsemble");
    }

    @Override
    protected Set<String> allowedPackages() {
        return Set.of(
                "io.quorate",
                // The first start takes a lock, as most test suites do.
                "io.quorate.lease",
                "io.quorate.lock",
                // A sweep knows the exceptions that its faults cause.
                "io.quorate.breaker",
                "io.quorate.config",
                "io.quorate.recipe",
                "io.quorate.spi..",
                "io.quorate.internal",
                "io.quorate.embedded..",
                "io.quorate.testing.junit",
                "org.slf4j",
                "org.jspecify.annotations",
                "org.junit.jupiter.api..",
                "org.junit.platform.commons.support");
    }

    @Override
    protected Set<String> threadOwners() {
        return Set.of(SweptInstance.class.getName(), Turns.class.getName());
    }
}
