package io.quorate.backup;

import io.quorate.architecture.testing.ArchitectureContract;
import io.quorate.text.testing.PublicTextContract;
import java.util.Set;

final class ArchitectureTest extends ArchitectureContract implements PublicTextContract {

    @Override
    protected Set<String> allowedPackages() {
        return Set.of("io.quorate..", "org.slf4j", "org.jspecify.annotations");
    }
}
