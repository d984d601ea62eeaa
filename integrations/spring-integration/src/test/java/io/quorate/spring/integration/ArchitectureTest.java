package io.quorate.spring.integration;

import io.quorate.architecture.testing.ArchitectureContract;
import io.quorate.text.testing.PublicTextContract;
import java.util.Set;

final class ArchitectureTest extends ArchitectureContract implements PublicTextContract {

    @Override
    protected Set<String> allowedPackages() {
        return Set.of(
                "io.quorate",
                "io.quorate.leader",
                "io.quorate.lease",
                "io.quorate.lock",
                "io.quorate.spring.integration",
                "org.springframework.context",
                "org.springframework.integration..",
                "org.jspecify.annotations");
    }
}
