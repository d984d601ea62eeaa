package io.quorate.incubating;

import static com.tngtech.archunit.base.DescribedPredicate.alwaysTrue;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import io.quorate.architecture.testing.ArchitectureContract;
import io.quorate.architecture.testing.ArchitectureRules;
import io.quorate.spi.Ticker;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class ArchitectureTest extends ArchitectureContract {

    @Override
    protected Set<String> allowedPackages() {
        return Set.of(
                "io.quorate.barrier",
                "io.quorate.discovery",
                "io.quorate.queue..",
                "io.quorate.shard",
                // Add only packages that the module of the recipes exports to every author.
                "io.quorate",
                "io.quorate.group",
                "io.quorate.leader",
                "io.quorate.lease",
                "io.quorate.recipe",
                "io.quorate.spi",
                "io.quorate.spi.kit",
                "org.jspecify.annotations",
                "org.slf4j");
    }

    @Test
    void recipesDoNotKnowEachOther() {
        check(slices().matching("io.quorate.(*)..")
                .should()
                .notDependOnEachOther()
                .ignoreDependency(
                        alwaysTrue(), resideInAnyPackage("io.quorate.lease", "io.quorate.recipe", "io.quorate.spi.."))
                .ignoreDependency(resideInAnyPackage("io.quorate.discovery"), resideInAnyPackage("io.quorate.group"))
                .ignoreDependency(resideInAnyPackage("io.quorate.shard"), resideInAnyPackage("io.quorate.leader"))
                .because("each recipe can be read alone: use io.quorate.recipe and io.quorate.lease"));
    }

    @Test
    void recipesDoNotKnowTheClient() {
        check(noClasses()
                .should()
                .dependOnClassesThat(ArchitectureRules.isEntryPoint())
                .because("a recipe runs on any host: take a RecipeHost"));
    }

    @Test
    void recipesTakeTheTimeFromTheirClient() {
        check(noClasses()
                .should()
                .callMethod(Ticker.class, "system")
                .because("a test in virtual time replaces the client's clocks: use those of the context"));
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
