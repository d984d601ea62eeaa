package io.quorate.leader;

import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.SessionClosedException;
import io.quorate.Subscription;
import io.quorate.TimeoutExceededException;
import io.quorate.Watcher;
import io.quorate.lease.Contender;
import io.quorate.lease.QueueView;
import io.quorate.recipe.CompetingRecipe;
import io.quorate.recipe.RecipeHost;
import io.quorate.recipe.RecipeKeys;
import io.quorate.recipe.RecipeRoots;
import io.quorate.recipe.RecipeState;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Competes for the leadership of one name. A {@link LeaderLatch} and a {@link LeaderElection} have these methods in
 * common.
 *
 * <p>Candidates of one name lead in the order in which they joined the queue. After a term, a candidate joins the queue
 * again at the end, under the next session if necessary. It is {@link RecipeState#ACTIVE} while it waits in the queue
 * or leads, and {@link RecipeState#JOINING} in between.
 *
 * <p><b>A candidate never stops silently.</b> It repeats an attempt that failed after growing delays, and
 * {@link #lastFailure()} shows the failure. If no repetition can help, for example because the credentials were
 * refused, it ends in the state {@link RecipeState#FAILED}.
 *
 * <p>Safe for use by many threads.
 */
public interface Candidate extends CompetingRecipe {

    /**
     * Starts a watcher of the leader that has no state yet, so call {@link Watcher#await(java.time.Duration)} first.
     * The first candidate in the queue leads, or is about to. Use the answer for display and for requests to the
     * leader; it proves nothing.
     *
     * @throws SessionClosedException if the client is closed
     */
    static Watcher<Optional<Contender>> watchLeader(RecipeHost host, String name) {
        Key queue = RecipeKeys.ofAnyName(host.context(), RecipeRoots.LEADERS, name);
        return LeaderWatcher.start(host, name, queue);
    }

    /** Returns whether this candidate leads at this moment, proven as {@link Leadership#isHeld()} describes. */
    default boolean hasLeadership() {
        return leadership().isPresent();
    }

    /** Returns the term if this candidate leads at this moment. */
    Optional<Leadership> leadership();

    /** Returns whether this candidate is in the queue and others are ahead. */
    boolean isWaiting();

    /**
     * Registers a listener for each term of this candidate: for the present one, if there is one, and for each later
     * one. To learn of the end of a term, use {@link Leadership#onStop}, which runs however the term ends. It
     * corresponds to {@code notLeader} of Curator.
     *
     * <p>The client's callback executor runs the listeners of a candidate and of its terms, one call at a time. The
     * state has changed before each call, and may have changed again since. The calls for a term come before those for
     * the next one.
     *
     * @return closes to remove the listener
     */
    Subscription onElected(Consumer<? super Leadership> listener);

    /** Registers a listener for each failed attempt to join the queue after which the candidate tries again. */
    Subscription onRetry(Consumer<? super QuorateException> listener);

    /** Registers a listener for a failure to join the queue that no repetition can mend. It runs at most once. */
    Subscription onFailed(Consumer<? super QuorateException> listener);

    /**
     * Returns the leader and the candidates that wait, as one listing of the queue shows them. It also works once this
     * candidate is closed.
     *
     * @throws TimeoutExceededException if the backend did not answer within the operation timeout of the client
     * @throws InterruptedException if the thread is interrupted while it waits for the answer
     */
    QueueView view() throws InterruptedException;

    /**
     * Reads the queue as {@link #view()} does, without blocking. The future completes on the client's callback
     * executor.
     */
    CompletableFuture<QueueView> viewAsync();
}
