package io.quorate.spring.cloud;

import io.quorate.architecture.testing.ArchitectureContract;
import io.quorate.text.testing.PublicTextContract;
import java.util.Set;

final class ArchitectureTest extends ArchitectureContract implements PublicTextContract {

    @Override
    protected Set<String> allowedPackages() {
        return Set.of(
                "io.quorate",
                "io.quorate.discovery",
                "io.quorate.internal",
                "io.quorate.recipe",
                "io.quorate.spring.autoconfigure",
                "io.quorate.spring.cloud",
                "org.jspecify.annotations",
                "org.slf4j",
                "org.springframework..",
                "reactor.core..");
    }
}
