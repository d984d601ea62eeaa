package io.quorate.testing;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.quorate.architecture.testing.ArchitectureRules;
import io.quorate.support.Gate;
import org.junit.jupiter.api.Test;

@Gate
final class WaitingRuleTest {
    @Test
    void waitsRunNoForeignTask() {
        ArchitectureRules.waitsRunNoForeignTask().check(new ClassFileImporter().importPath("target/classes"));
    }
}
