package io.quorate.recipe;

/**
 * The state of a recipe that works in the background. {@link RecipeHandle#lastFailure()} says why it is not
 * {@link #ACTIVE}.
 */
public enum RecipeState {
    /** Built, but not started. */
    NEW,
    /** Started, but other clients do not see it yet, or no longer. It keeps trying. */
    JOINING,
    /** Takes part. A candidate is active both while it waits and while it leads. */
    ACTIVE,
    /** Takes part, but some of its work keeps failing. */
    DEGRADED,
    /** Has given up, or cannot take part as it is configured. */
    FAILED,
    /** Closed by itself or with its client, and still stopping its work. */
    CLOSING,
    /** Has ended. Terminal. */
    CLOSED
}
