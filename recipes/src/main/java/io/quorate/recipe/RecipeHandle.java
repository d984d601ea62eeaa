package io.quorate.recipe;

import io.quorate.SessionClosedException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A recipe that works in the background, such as a leader election or a group membership. The recipe works until you
 * close it or its client. It is thread-safe.
 *
 * <p>After the client is closed, a method that would begin work throws {@link SessionClosedException}. If the recipe is
 * closed while its client is open, such a method throws {@link IllegalStateException}.
 */
public interface RecipeHandle extends AutoCloseable {

    /** Returns the name that all clients of this recipe share. */
    String name();

    /** Returns the state, without asking the backend. */
    RecipeState state();

    /**
     * Returns the failure that explains why the state is {@code JOINING}, {@code DEGRADED} or {@code FAILED}. The
     * result is empty if the recipe knows of no failure at the moment.
     */
    Optional<Throwable> lastFailure();

    /**
     * Closes the recipe without blocking. You can call this method more than once.
     *
     * <p>The future completes when the recipe has stopped its work and removed its entries from the backend. If the
     * session has ended, the future does not wait for that removal. The future never fails. It may complete on the
     * client's internal event-loop thread, so code that you attach to it must not block.
     */
    CompletableFuture<Void> closeAsync();

    /**
     * Closes the recipe as {@link #closeAsync()} does, and waits until its tasks have stopped, but no longer than the
     * recipe's close timeout. Like {@link io.quorate.lease.LockLease#close()}, this method then waits up to one second
     * for the backend's confirmation. After that confirmation, other clients can see that this instance has left.
     *
     * <p>If the thread is interrupted, this method stops waiting and leaves the interrupt flag set. It does not wait
     * for the tasks if you call it from a callback, from a task of this recipe, or from the client's internal
     * event-loop thread.
     */
    @Override
    void close();
}
