package io.quorate.micrometer;

import io.quorate.architecture.testing.ArchitectureContract;
import io.quorate.text.testing.PublicTextContract;
import java.util.Set;

final class ArchitectureTest extends ArchitectureContract implements PublicTextContract {

    @Override
    protected Set<String> allowedPackages() {
        return Set.of(
                "io.quorate",
                "io.quorate.breaker",
                "io.quorate.config",
                "io.quorate.embedded",
                "io.quorate.job",
                "io.quorate.leader",
                "io.quorate.lease",
                "io.quorate.micrometer",
                "io.quorate.spi",
                "io.micrometer.core.instrument..",
                "org.jspecify.annotations");
    }
}
