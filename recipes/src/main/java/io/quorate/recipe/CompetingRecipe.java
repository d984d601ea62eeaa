package io.quorate.recipe;

import io.quorate.SessionClosedException;

/** A recipe that competes with other instances for work, such as a leader election or a scheduled job. */
public interface CompetingRecipe extends RecipeHandle {

    /**
     * Starts competing in the background, and returns at once. Do not assume that this instance is the leader when the
     * call returns. Further calls have no effect.
     *
     * @throws SessionClosedException if the client is closed
     * @throws IllegalStateException if this recipe is closed while its client is open
     */
    void start();

    /**
     * Sets whether this instance may get work. An instance is eligible by default.
     *
     * <p>If you pass false, the instance asks its tasks to stop, and gives up its leadership or its shards. It then
     * accepts no work, even if no other instance is available. This method returns without waiting, and has no effect
     * on a closed recipe.
     */
    void setEligible(boolean eligible);
}
