package io.quorate.recipe;

/**
 * The state of a recipe that works in the background. If a failure keeps the recipe from being {@link #ACTIVE},
 * {@link RecipeHandle#lastFailure()} returns that failure.
 */
public enum RecipeState {
    /** Built, but not started. */
    NEW,
    /**
     * The recipe is started, but is not registered in the backend at the moment, so other clients cannot see it. It
     * keeps trying to register. A recipe also has this state during an outage, once its session may have expired.
     */
    JOINING,
    /** The recipe works normally. A candidate in an election is active both while it waits and while it leads. */
    ACTIVE,
    /** The recipe is running, but some of its work keeps failing. */
    DEGRADED,
    /** The recipe has stopped trying after a failure, or cannot work with its current settings. */
    FAILED,
    /** The recipe or its client was closed, and the recipe is still stopping its work. */
    CLOSING,
    /** The recipe has ended. This state is final. */
    CLOSED
}
