package io.quorate.recipe;

/**
 * Where a recipe that works in the background stands. {@link RecipeHandle#lastFailure()} says why it is not
 * {@link #ACTIVE}.
 */
public enum RecipeState {
    /** Built, but not started. */
    NEW,
    /** Started, but other clients do not see it yet, or no longer. It keeps trying. */
    JOINING,
    /** It takes part. A candidate is active both while it waits and while it leads. */
    ACTIVE,
    /** It takes part, but some of its work keeps failing. */
    DEGRADED,
    /** It has given up, or cannot take part as it is configured. */
    FAILED,
    /** It was closed, or its client was, and it is still stopping its work. */
    CLOSING,
    /** It has ended. Terminal. */
    CLOSED
}
