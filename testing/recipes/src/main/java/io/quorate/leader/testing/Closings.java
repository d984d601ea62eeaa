package io.quorate.leader.testing;

import io.quorate.TimeoutExceededException;
import io.quorate.recipe.RecipeHandle;
import io.quorate.recipe.RecipeState;

/** Checks how an election, a latch or a job has ended. */
public final class Closings {

    private Closings() {}

    /** Returns whether a recipe is closed, and did not have to abandon a task. */
    public static boolean isClosedCleanly(RecipeHandle recipe) {
        return recipe.state() == RecipeState.CLOSED && recipe.lastFailure().isEmpty();
    }

    /** Returns whether a recipe is closed, and had to abandon a task. */
    public static boolean isClosedByForce(RecipeHandle recipe) {
        return recipe.state() == RecipeState.CLOSED
                && recipe.lastFailure().orElse(null) instanceof TimeoutExceededException;
    }
}
