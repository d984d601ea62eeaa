package io.quorate.embedded.log;

import io.quorate.architecture.testing.ArchitectureContract;
import io.quorate.text.testing.PublicTextContract;
import java.util.Set;

final class ArchitectureTest extends ArchitectureContract implements PublicTextContract {

    /** The packages of the engine that are in the jar. */
    @Override
    protected Set<String> allowedPackages() {
        return Set.of(
                "io.quorate.embedded.log",
                "io.quorate.embedded.tree",
                "io.quorate.embedded.zab",
                "io.quorate.internal",
                "org.jspecify.annotations");
    }

    @Override
    protected Set<String> clockReaders() {
        return Set.of("io.quorate.embedded.log.LogTool");
    }
}
