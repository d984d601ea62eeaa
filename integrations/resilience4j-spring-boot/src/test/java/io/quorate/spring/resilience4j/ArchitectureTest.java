package io.quorate.spring.resilience4j;

import io.quorate.architecture.testing.ArchitectureContract;
import io.quorate.text.testing.PublicTextContract;
import java.util.Set;

final class ArchitectureTest extends ArchitectureContract implements PublicTextContract {

    @Override
    protected Set<String> allowedPackages() {
        return Set.of(
                "io.github.resilience4j.circuitbreaker",
                "io.quorate",
                "io.quorate.breaker",
                "io.quorate.internal",
                "io.quorate.recipe",
                "io.quorate.resilience4j",
                "io.quorate.spring.resilience4j",
                "org.jspecify.annotations",
                "org.slf4j",
                "org.springframework..");
    }
}
