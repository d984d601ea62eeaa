package io.quorate.embedded.internal.tree;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.quorate.embedded.internal.zab.MemberList;
import io.quorate.embedded.internal.zab.MembershipState;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** The state depends on nothing but the transactions. Therefore the members stay equal. */
class PurityTest {

    private static final JavaClasses TREE = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages("io.quorate.embedded.internal.tree");

    @Test
    void stateMachineUsesNoThreadClockRandomnessOrIo() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "java.io..",
                        "java.net..",
                        "java.nio.channels..",
                        "java.nio.file..",
                        "java.util.concurrent..",
                        "org.slf4j..")
                .orShould()
                .dependOnClassesThat()
                .haveNameMatching("java\\.lang\\.Thread.*|java\\.util\\.Random|java\\.security\\.SecureRandom"
                        + "|java\\.time\\.Clock|java\\.util\\.IdentityHashMap|java\\.util\\.UUID")
                .orShould()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(System.class, "nanoTime")
                .orShould()
                .callMethod(System.class, "identityHashCode", Object.class)
                .orShould()
                .callMethod(Instant.class, "now")
                .because("the leader puts times and random values into the transaction")
                .check(TREE);
    }

    /** The log decides who the members are, and the state repeats it in the terms of the log. */
    @Test
    void stateMachineUsesNoOtherPartOfTheEngineThanTheMembership() {
        noClasses()
                .should()
                .dependOnClassesThat(resideInAnyPackage(
                                "io.quorate.embedded",
                                "io.quorate.embedded.internal.zab..",
                                "io.quorate.embedded.internal.log..",
                                "io.quorate.embedded.internal.member..",
                                "io.quorate.embedded.internal.session..",
                                "io.quorate.embedded.internal.transport..")
                        .and(not(type(MembershipState.class)))
                        .and(not(type(MemberList.class))))
                .check(TREE);
    }

    @Test
    void staticFieldsAreFinal() {
        fields().that().areStatic().should().beFinal().check(TREE);
    }
}
