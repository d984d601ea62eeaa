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
 * A participant in a leader election. All candidates that use the same election name compete to be the leader. This
 * interface has the methods that {@link LeaderLatch} and {@link LeaderElection} share.
 *
 * <p>Candidates wait in a queue, and lead in the order in which they joined it. When its leadership ends, a candidate
 * joins the back of the queue again, with a new session if necessary. Its state is {@link RecipeState#ACTIVE} while it
 * waits in the queue or leads, and {@link RecipeState#JOINING} while it tries to join.
 *
 * <p><b>A candidate never stops silently.</b> If it cannot join the queue, it retries with growing delays, and
 * {@link #lastFailure()} returns the failure. If retrying cannot help, for example because the backend refused the
 * credentials, the candidate ends in the state {@link RecipeState#FAILED}.
 *
 * <p>A candidate is thread-safe.
 */
public interface Candidate extends CompetingRecipe {

    /**
     * Starts watching which candidate leads. The watcher reads in the background, so call
     * {@link Watcher#await(java.time.Duration)} before you use its state.
     *
     * <p>The watcher reports the first candidate in the queue. That candidate leads or is about to lead. Use the result
     * to display the leader or to send requests to it. The result may be out of date, so don't rely on it for mutual
     * exclusion.
     *
     * @throws SessionClosedException if the client is closed
     */
    static Watcher<Optional<Contender>> watchLeader(RecipeHost host, String name) {
        Key queue = RecipeKeys.ofAnyName(host.context(), RecipeRoots.LEADERS, name);
        return LeaderWatcher.start(host, name, queue);
    }

    /** Returns whether this candidate leads at this moment, with the same guarantee as {@link Leadership#isHeld()}. */
    default boolean hasLeadership() {
        return leadership().isPresent();
    }

    /** Returns this candidate's leadership, or empty if the candidate does not lead at this moment. */
    Optional<Leadership> leadership();

    /** Returns whether this candidate is waiting in the queue behind other candidates. */
    boolean isWaiting();

    /**
     * Registers a listener that is called each time this candidate becomes the leader. If the candidate already leads,
     * the listener is also called for the current leadership.
     *
     * <p>To learn when a leadership ends for any reason, use {@link Leadership#onStop}, which corresponds to Curator's
     * {@code notLeader}.
     *
     * <p>The client's callback executor runs this candidate's listeners one at a time, including those that you
     * register on a {@link Leadership}. All calls for one leadership come before the calls for the next. A listener
     * runs after the change that it reports, so the leadership may already have ended by then.
     *
     * @return a subscription that removes the listener when you close it
     */
    Subscription onElected(Consumer<? super Leadership> listener);

    /** Registers a listener that is called each time the candidate fails to join the queue and will try again. */
    Subscription onRetry(Consumer<? super QuorateException> listener);

    /**
     * Registers a listener that is called if the candidate fails to join the queue and gives up, because retrying
     * cannot help. The listener runs at most once.
     */
    Subscription onFailed(Consumer<? super QuorateException> listener);

    /**
     * Reads the leader and the waiting candidates from the backend. This method also works after you have closed this
     * candidate.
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
