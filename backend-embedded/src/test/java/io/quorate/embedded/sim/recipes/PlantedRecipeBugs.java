package io.quorate.embedded.sim.recipes;

import io.quorate.Quorate;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.embedded.sim.KnownSeeds;
import io.quorate.mutation.testing.MutatedClasses;
import io.quorate.mutation.testing.PlantedMistakes;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Plants mistakes into the sources of the recipes, one at a time, and runs schedules until one detects each. */
public final class PlantedRecipeBugs {

    private PlantedRecipeBugs() {}

    /** Runs all mistakes, or the ones named after the number of schedules. */
    public static void main(String[] args) throws Exception {
        List<RecipeBug> bugs = Stream.of(RecipeBug.values())
                .filter(bug -> args.length < 2 || List.of(args).contains(bug.name()))
                .toList();
        if (!run(bugs, args.length > 0 ? Integer.parseInt(args[0]) : 2_000).isEmpty()) {
            System.exit(1);
        }
    }

    /** Plants mistakes one at a time. Returns the names of the undetected ones. */
    static List<String> run(List<RecipeBug> bugs, int schedulesPerBug) throws Exception {
        PlantedMistakes planted = new PlantedMistakes();
        for (RecipeBug bug : bugs) {
            String name = "RECIPE_" + bug;
            MutatedClasses classes = MutatedClasses.with(List.of(bug.mutation), Quorate.class, EmbeddedEnsemble.class);
            planted.report(name, (String) classes.call(PlantedRecipeBugs.class, "firstFailure", name, schedulesPerBug));
        }
        return planted.missed();
    }

    /**
     * Runs schedules with the class loader of this class, until one detects its mistake. Returns the violation, or
     * null.
     */
    static @Nullable String firstFailure(String mistake, int schedules) {
        return KnownSeeds.firstFailure(
                mistake,
                schedules,
                seed -> new RecipeRun(seed).run(RecipeRun.EVENTS).failure());
    }
}
