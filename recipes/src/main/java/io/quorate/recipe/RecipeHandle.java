package io.quorate.recipe;

import io.quorate.SessionClosedException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A recipe that works in the background until it or its client is closed, such as an election or a membership.
 *
 * <p>A method that begins work throws {@link SessionClosedException} once the client is closed, and
 * {@link IllegalStateException} if only this handle is. Safe for use by many threads.
 */
public interface RecipeHandle extends AutoCloseable {

    /** Returns the name that all clients of this recipe share. */
    String name();

    /** Returns the state, without asking the backend. */
    RecipeState state();

    /** Returns why the recipe is joining, degraded or failed; empty if it knows no failure at the moment. */
    Optional<Throwable> lastFailure();

    /**
     * Closes the recipe without blocking. Idempotent. The future completes when its work has stopped and its entries
     * are gone, or their session has ended. It never fails. It may complete on an event loop, so what depends on it
     * must not block.
     */
    CompletableFuture<Void> closeAsync();

    /**
     * Closes the recipe as {@link #closeAsync()} does, and waits until its tasks have stopped, at most for its close
     * timeout. It does not wait for them on an event loop, in a callback, or in a task of this recipe.
     *
     * <p>It then waits for the backend as {@link io.quorate.lease.LockLease#close()} does, so that other clients see
     * the effect. An interrupt ends either wait and stays set.
     */
    @Override
    void close();
}
