package io.quorate.testing.spring;

import io.quorate.architecture.testing.ArchitectureContract;
import io.quorate.text.testing.PublicTextContract;
import java.util.Set;

final class ArchitectureTest extends ArchitectureContract implements PublicTextContract {

    @Override
    protected Set<String> sleepers() {
        return Set.of(
                // It polls the real threads of the application under test.
                "io.quorate.testing.spring.InitialState");
    }

    @Override
    protected Set<String> allowedPackages() {
        return Set.of(
                "io.github.resilience4j.circuitbreaker",
                "io.quorate",
                "io.quorate.barrier",
                "io.quorate.breaker",
                "io.quorate.discovery",
                "io.quorate.embedded",
                "io.quorate.postgres",
                "io.quorate.spi.kit",
                "io.quorate.spring",
                "io.quorate.spring.internal.client",
                "javax.sql",
                "io.quorate.testing.junit",
                "io.quorate.internal",
                "io.quorate.job",
                "io.quorate.recipe",
                "io.quorate.shard",
                "io.quorate.spi",
                "io.quorate.testing.spring",
                "org.jspecify.annotations",
                "org.junit.jupiter.api.extension",
                "org.slf4j",
                "org.springframework..");
    }

    @Override
    protected Set<String> randomSources() {
        // The namespaces of tests in several processes must differ.
        return Set.of(PostgresOfTest.class.getName());
    }
}
