package io.quorate.config.internal.storage;

import static java.util.concurrent.CompletableFuture.failedFuture;

import io.quorate.Commit;
import io.quorate.CommitResult;
import io.quorate.QuorateException;
import io.quorate.recipe.AuditedAction;
import io.quorate.recipe.Failures;
import io.quorate.recipe.UpdateTurns;
import io.quorate.recipe.UpdateTurns.Turn;
import io.quorate.spi.Session;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One call of a publisher. Once it has ended for its caller, it sends no further commit, and it knows whether one of
 * its commits may have happened. Safe for use by many threads.
 */
public final class PublisherCall {

    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    /** The commits that were sent, except those that have certainly failed. */
    private final AtomicInteger possible = new AtomicInteger();

    private volatile boolean isQueued;
    private volatile @Nullable Supplier<Duration> timeLeft;

    /** Tells how long a blocking caller still waits. */
    public void endsWithin(Supplier<Duration> left) {
        timeLeft = left;
    }

    /** Runs a read-modify-write of the configuration after the client's earlier ones, unless the call ends first. */
    public <T> CompletableFuture<T> inTurn(ConfigStore store, Function<Turn, CompletableFuture<T>> change) {
        return inTurn(store, /* goesFirst= */ false, change);
    }

    /** Runs a read-modify-write in its turn. If it goes first, it passes the client's changes that still wait. */
    public <T> CompletableFuture<T> inTurn(
            ConfigStore store, boolean goesFirst, Function<Turn, CompletableFuture<T>> change) {
        isQueued = true;
        Turn turn = UpdateTurns.of(store.context()).take(store.keys().head());
        Supplier<Duration> left = timeLeft;
        if (left != null) {
            turn.endsWithin(left);
        }
        if (goesFirst) {
            turn.goFirst();
        }
        return untilEnd(UpdateTurns.run(turn, granted -> {
            isQueued = false;
            return change.apply(granted);
        }));
    }

    /** Returns whether the call waits for its turn, or did so when it ended. */
    public boolean isQueued() {
        return isQueued;
    }

    /** Ends the call, and returns whether it may have changed anything. If not, it never will. */
    public boolean end() {
        ended.complete(true);
        return possible.get() > 0;
    }

    /** Returns the future, which the end of the call cancels. */
    public <T> CompletableFuture<T> untilEnd(CompletableFuture<T> future) {
        ended.thenRun(() -> future.cancel(false));
        return future;
    }

    /** Sends a commit unless the call has ended. */
    public CompletableFuture<CommitResult> commit(Session session, Commit commit, AuditedAction action) {
        // Counts first, so that either end() sees the commit or this method sees the end.
        possible.incrementAndGet();
        if (ended.isDone()) {
            possible.decrementAndGet();
            return failedFuture(new CancellationException());
        }
        return untilEnd(action.commit(session, commit)).whenComplete((done, failure) -> {
            if (failure != null && Failures.of(failure).outcome() != QuorateException.Outcome.UNKNOWN) {
                possible.decrementAndGet();
            }
        });
    }
}
