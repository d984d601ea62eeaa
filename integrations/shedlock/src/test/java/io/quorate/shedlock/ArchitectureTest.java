package io.quorate.shedlock;

import io.quorate.architecture.testing.ArchitectureContract;
import io.quorate.text.testing.PublicTextContract;
import java.util.Set;

final class ArchitectureTest extends ArchitectureContract implements PublicTextContract {

    @Override
    protected Set<String> allowedPackages() {
        return Set.of(
                "io.quorate",
                "io.quorate.lease",
                "io.quorate.lock",
                "io.quorate.recipe",
                "io.quorate.shedlock",
                "io.quorate.spi",
                "io.quorate.value",
                "net.javacrumbs.shedlock..",
                "org.jspecify.annotations");
    }
}
