package io.quorate.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import io.quorate.Quorate;
import io.quorate.architecture.testing.ArchitectureContract;
import io.quorate.architecture.testing.ArchitectureRules;
import io.quorate.text.testing.PublicTextContract;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class ArchitectureTest extends ArchitectureContract implements PublicTextContract {
    private static final Set<String> ALLOWED_PACKAGES = Set.of(
            "io.quorate..", "org.slf4j..", "org.jspecify.annotations", "com.fasterxml.jackson..", "tools.jackson..");
    private static final Set<String> CLOCK_READERS = Set.of(
            "io.quorate.spi.Ticker",
            // The default of the clock that stamps snapshots for display.
            "io.quorate.config.ConfigWatcher",
            // The default of the clock that due times are compared with.
            "io.quorate.job.ScheduledJob");
    private static final Set<String> THREAD_OWNERS = Set.of("io.quorate.client.CallbackThreads");

    @Override
    protected Class<?> mainClass() {
        return Quorate.class;
    }

    @Override
    protected Set<String> allowedPackages() {
        return ALLOWED_PACKAGES;
    }

    @Override
    protected Set<String> clockReaders() {
        return CLOCK_READERS;
    }

    @Override
    protected Set<String> threadOwners() {
        return THREAD_OWNERS;
    }

    @Test
    void backendInterfaceKnowsNoRecipe() {
        check(ArchitectureRules.backendsKnowNoRecipe("io.quorate.spi.."));
    }

    /** Jackson is optional: without it every class but the codecs must load. */
    @Test
    void onlyTheCodecsOfDocumentsKnowJackson() {
        check(noClasses()
                .that()
                .resideOutsideOfPackage("io.quorate.config.jackson")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("com.fasterxml.jackson..", "tools.jackson..")
                .because("Jackson is an optional dependency: go through ConfigCodec"));
    }

    /** An application has one version of Jackson, and the codec of that version must load. */
    @Test
    void codecOfJackson3LoadsWithoutJackson2() {
        check(noClasses()
                .that()
                .haveSimpleName("Jackson3Codec")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("com.fasterxml.jackson..")
                .orShould()
                .dependOnClassesThat()
                .haveSimpleName("JacksonCodec")
                .because("Spring Boot 4 has no databind of Jackson 2"));
    }

    @Test
    void noMethodIsSynchronized() {
        check(ArchitectureRules.noSynchronizedMethod());
    }

    @Test
    void noMonitorIsWaitedOn() {
        check(ArchitectureRules.noMonitorIsWaitedOn());
    }
}
