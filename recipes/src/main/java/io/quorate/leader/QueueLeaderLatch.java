package io.quorate.leader;

import static io.quorate.internal.Printable.printable;

import io.quorate.QuorateException;
import io.quorate.SessionClosedException;
import io.quorate.TimeoutExceededException;
import io.quorate.lease.Lease.LossCause;
import io.quorate.lease.TicketLease;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.RecipeKeys;
import io.quorate.recipe.RecipeRoots;
import io.quorate.recipe.RecipeState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Implements {@link LeaderLatch}. It keeps each term (one leadership) until that is lost or given up, and then joins
 * the election's queue again. It also completes the callers of {@code await}, on its serial executor.
 */
final class QueueLeaderLatch extends QueueCandidate implements LeaderLatch {

    private final List<CompletableFuture<Leadership>> waiters = new ArrayList<>();

    /** Completes when the latch is closed and has no term. */
    private final CompletableFuture<Void> left = new CompletableFuture<>();

    /** Whether the user has closed the latch, as opposed to its client. */
    private volatile boolean isClosedByUser;

    QueueLeaderLatch(RecipeContext context, String name, CandidateSettings settings) {
        super(context, "leader latch", name, RecipeKeys.ofAnyName(context, RecipeRoots.LEADERS, name), settings);
    }

    @Override
    public Leadership await() throws InterruptedException {
        CompletableFuture<Leadership> waiter = newWaiter();
        try {
            return context().awaitForever(() -> waiter);
        } finally {
            forget(waiter);
        }
    }

    @Override
    public Leadership await(Duration atMost) throws InterruptedException {
        CompletableFuture<Leadership> waiter = newWaiter();
        try {
            String what = "waiting for the leadership of '" + name() + "'";
            return context()
                    .await(
                            atMost,
                            () -> waiter,
                            () -> new TimeoutExceededException(what, atMost, candidacy.whyNotYet()));
        } catch (TimeoutExceededException e) {
            // A short wait can end before the serial executor has notified the waiter of a present term.
            return leadership().orElseThrow(() -> e);
        } finally {
            forget(waiter);
        }
    }

    @Override
    public CompletableFuture<Leadership> awaitAsync() {
        CompletableFuture<Leadership> waiter = newWaiter();
        CompletableFuture<Leadership> result = context().onCallbackExecutor(waiter);
        result.whenComplete((leadership, failure) -> forget(waiter));
        return result;
    }

    @Override
    public Optional<Leadership> leadership() {
        return isClosedByUser ? Optional.empty() : super.leadership();
    }

    @Override
    void stepDown(Term term) {
        term.release();
    }

    @Override
    void stepDownForUser(Term term) {
        if (term.isHeld()) {
            context().awaitRelease(term::release);
        }
    }

    @Override
    public void elected(TicketLease lease) {
        Term term = newTerm(lease);
        if (isClosedByUser || isClosed()) {
            stepDown(term);
        } else {
            beginTerm(term);
            takeWaiters().forEach(waiter -> waiter.complete(term));
        }
    }

    @Override
    public void ended(long token, LossCause cause) {
        Term term = term();
        if (term != null && term.token() == token) {
            // A latch has no task to wait for.
            term.release();
            endTerm(term, cause);
            if (isClosedByUser || isClosed()) {
                left.complete(null);
            } else {
                candidacy.enter();
            }
        }
    }

    @Override
    public void failed(QuorateException cause) {
        super.failed(cause);
        takeWaiters().forEach(this::admit);
    }

    /** Ends the term in the call, because another thread may be busy with the serial executor. */
    @Override
    protected void beforeClose() {
        isClosedByUser = true;
        Term term = term();
        if (term != null) {
            stepDown(term);
        }
    }

    @Override
    protected CompletableFuture<?> onClose() {
        CompletableFuture<Void> dequeued = candidacy.leave();
        setLastFailure(null);
        takeWaiters().forEach(this::admit);
        Term term = term();
        // A closing client does not release the term here: the tasks of its other recipes may still rely on it. The
        // term then ends with the session.
        if (term == null) {
            left.complete(null);
        } else if (isClosedByUser) {
            stepDown(term);
        }
        return CompletableFuture.allOf(dequeued, left.thenCompose(done -> releaseLastTerm()));
    }

    private CompletableFuture<Leadership> newWaiter() {
        CompletableFuture<Leadership> waiter = new CompletableFuture<>();
        serialExecutor().execute(() -> admit(waiter));
        return waiter;
    }

    /** Completes a waiter if there is a term or will never be one, and keeps it otherwise. */
    private void admit(CompletableFuture<Leadership> waiter) {
        try {
            ensureCompeting();
            leadership().ifPresentOrElse(waiter::complete, () -> waiters.add(waiter));
        } catch (SessionClosedException | IllegalStateException e) {
            waiter.completeExceptionally(e);
        }
    }

    private void ensureCompeting() {
        ensureOpen();
        RecipeState state = state();
        if (state == RecipeState.NEW) {
            throw new IllegalStateException(this + " is not started; start it first");
        }
        Throwable cause = lastFailure().orElse(null);
        if (state == RecipeState.FAILED && cause != null) {
            throw new IllegalStateException(
                    printable(this + " has given up: " + cause.getMessage() + "; remove the cause and create another"),
                    cause);
        }
    }

    @SuppressWarnings("CollectionUndefinedEquality") // Futures are equal if they are the same object.
    private void forget(CompletableFuture<Leadership> waiter) {
        serialExecutor().execute(() -> waiters.remove(waiter));
    }

    private List<CompletableFuture<Leadership>> takeWaiters() {
        List<CompletableFuture<Leadership>> all = List.copyOf(waiters);
        waiters.clear();
        return all;
    }
}
