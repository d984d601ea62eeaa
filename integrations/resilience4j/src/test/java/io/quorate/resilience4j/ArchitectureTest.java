package io.quorate.resilience4j;

import io.quorate.architecture.testing.ArchitectureContract;
import io.quorate.text.testing.PublicTextContract;
import java.util.Set;

final class ArchitectureTest extends ArchitectureContract implements PublicTextContract {

    @Override
    protected Set<String> allowedPackages() {
        // The internal packages of Resilience4j are missing on purpose.
        return Set.of(
                "io.github.resilience4j.circuitbreaker",
                "io.github.resilience4j.circuitbreaker.event",
                "io.github.resilience4j.core",
                "io.github.resilience4j.core.registry",
                "io.quorate",
                "io.quorate.breaker",
                "io.quorate.breaker.internal.sharing",
                "io.quorate.internal",
                "io.quorate.recipe",
                "io.quorate.resilience4j",
                "io.quorate.spi",
                "org.jspecify.annotations",
                "org.slf4j");
    }
}
