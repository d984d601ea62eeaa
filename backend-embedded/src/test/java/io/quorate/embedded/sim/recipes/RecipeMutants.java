package io.quorate.embedded.sim.recipes;

import io.quorate.Quorate;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.embedded.sim.KnownSeeds;
import io.quorate.mutation.testing.Mutants;
import io.quorate.mutation.testing.MutatedClasses;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Mutates the sources of the recipes, one mutant at a time, and runs schedules until one detects each. The system
 * property {@code quorate.workload} skips the schedules of other workloads, which shortens the search for a new seed.
 */
public final class RecipeMutants {

    private RecipeMutants() {}

    /** Runs all mistakes, or the ones named after the number of schedules. */
    public static void main(String[] args) throws Exception {
        List<RecipeBug> bugs = Stream.of(RecipeBug.values())
                .filter(bug -> args.length < 2 || List.of(args).contains(bug.name()))
                .toList();
        if (!run(bugs, args.length > 0 ? Integer.parseInt(args[0]) : 2_000).isEmpty()) {
            System.exit(1);
        }
    }

    /** Runs the mutants one at a time. Returns the names of the undetected ones. */
    static List<String> run(List<RecipeBug> bugs, int schedulesPerBug) throws Exception {
        Mutants mutants = new Mutants();
        for (RecipeBug bug : bugs) {
            String name = "RECIPE_" + bug;
            MutatedClasses classes = MutatedClasses.with(List.of(bug.mutation), Quorate.class, EmbeddedEnsemble.class);
            mutants.report(name, (String) classes.call(RecipeMutants.class, "firstFailure", name, schedulesPerBug));
        }
        return mutants.missed();
    }

    /**
     * Runs schedules with the class loader of this class, until one detects its mistake. Returns the violation, or
     * null.
     */
    static @Nullable String firstFailure(String mistake, int schedules) {
        String workload = System.getProperty("quorate.workload", "");
        return KnownSeeds.firstFailure(mistake, schedules, seed -> {
            RecipeRun run = new RecipeRun(seed);
            return run.hasWorkload(workload) ? run.run(RecipeRun.EVENTS).failure() : null;
        });
    }
}
