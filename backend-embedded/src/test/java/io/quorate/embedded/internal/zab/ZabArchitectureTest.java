package io.quorate.embedded.internal.zab;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.quorate.internal.Printable;
import io.quorate.support.Gate;
import org.junit.jupiter.api.Test;

@Gate
class ZabArchitectureTest {

    private final JavaClasses zab = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages("io.quorate.embedded.internal.zab");

    @Test
    void coreUsesNoThreadClockRandomnessFileOrSocket() {
        classes()
                .should()
                .onlyDependOnClassesThat(resideInAnyPackage(
                                "io.quorate.embedded.internal.zab",
                                "java.lang",
                                "java.lang.invoke",
                                "java.lang.runtime",
                                "java.nio",
                                "java.util",
                                "java.util.function",
                                "java.util.stream",
                                "org.jspecify.annotations")
                        // A pure function of text.
                        .or(equivalentTo(Printable.class)))
                .because("a step is a function of events: let the caller of the peer perform such actions as effects")
                .check(zab);
        noClasses()
                .should()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.lang.Thread")
                .orShould()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.util.Random")
                .orShould()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.util.IdentityHashMap")
                .orShould()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.util.HashMap")
                .orShould()
                .callMethod(System.class, "nanoTime")
                .orShould()
                .callMethod(System.class, "currentTimeMillis")
                .because("ticks are events, and no order may depend on identity or hashing")
                .check(zab);
    }
}
