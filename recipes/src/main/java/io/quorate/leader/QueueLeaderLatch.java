package io.quorate.leader;

import static io.quorate.internal.Printable.printable;

import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.TimeoutExceededException;
import io.quorate.lease.Lease.LossCause;
import io.quorate.lease.TicketLease;
import io.quorate.recipe.Backoff;
import io.quorate.recipe.RecipeContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A latch whose leader is the first ticket of a queue. */
public final class QueueLeaderLatch extends QueueCandidate implements LeaderLatch {

    private final List<CompletableFuture<Leadership>> waiters = new ArrayList<>();

    /** Creates the latch of the given name, whose candidates are in the given queue. */
    public QueueLeaderLatch(RecipeContext context, String name, Key queue, LeaderLatchOptions options) {
        super(
                context,
                "leader latch '" + name + "'",
                "the leadership of '" + name + "'",
                name,
                queue,
                options.address(),
                options.suspensionPolicy(),
                new Backoff(options.retryDelay(), options.maxRetryDelay()));
    }

    @Override
    public Leadership await() throws InterruptedException {
        context.ensureNotInEventLoop();
        CompletableFuture<Leadership> waiter = newWaiter();
        try {
            return context.awaitForever(() -> waiter);
        } finally {
            forget(waiter);
        }
    }

    @Override
    public Leadership await(Duration atMost) throws InterruptedException {
        context.ensureNotInEventLoop();
        CompletableFuture<Leadership> waiter = newWaiter();
        try {
            return context.await(
                    atMost,
                    () -> waiter,
                    () -> new TimeoutExceededException("waiting for " + lead, atMost, candidacy.whyNotYet()));
        } finally {
            forget(waiter);
        }
    }

    @Override
    public CompletableFuture<Leadership> awaitAsync() {
        CompletableFuture<Leadership> waiter = newWaiter();
        CompletableFuture<Leadership> result = context.onCallbackExecutor(waiter);
        result.whenComplete((leadership, failure) -> forget(waiter));
        return result;
    }

    @Override
    public Optional<Leadership> leadership() {
        return closing ? Optional.empty() : super.leadership();
    }

    @Override
    public State state() {
        return closing ? new State.Closed(true) : super.state();
    }

    @Override
    public CompletableFuture<Void> closeAsync() {
        closing = true;
        if (state instanceof State.Leading leading) {
            // In the call, because another thread may be busy with the flow of events.
            leading.leadership().stepDown();
        }
        serialExecutor.execute(this::leave);
        return closed();
    }

    @Override
    public void close() {
        closeAsync();
    }

    @Override
    void stepDown(Term term) {
        CompletableFuture<Void> unused = term.release();
    }

    @Override
    public void elected(TicketLease ownership) {
        Term term = begin(ownership);
        if (closing) {
            // The flow of events leaves next, and gives this term back. No callback has learned of it.
            return;
        }
        tellElected(term);
        List.copyOf(waiters).forEach(waiter -> waiter.complete(term));
        waiters.clear();
    }

    @Override
    public void ended(long token, LossCause cause) {
        if (state instanceof State.Leading leading
                && leading.leadership() instanceof Term term
                && term.token() == token) {
            state = new State.Joining(Optional.empty());
            tellEnded(term, cause);
            if (!closing) {
                candidacy.enter();
            }
        }
    }

    @Override
    public void failed(QuorateException cause) {
        super.failed(cause);
        failWaiters(failedException(cause));
    }

    @Override
    public void clientClosed() {
        closing = true;
        leave();
    }

    /**
     * A candidate that pauses, or waits for a session, would not learn of the end. A leader learns of it as of any
     * loss.
     */
    @Override
    CompletableFuture<Void> endWithClient() {
        serialExecutor.execute(() -> {
            if (!(state instanceof State.Leading)) {
                clientClosed();
            }
        });
        return CompletableFuture.completedFuture(null);
    }

    private void leave() {
        if (state instanceof State.Closed) {
            return;
        }
        candidacy.leave();
        CompletableFuture<Void> unused = releaseLast();
        // The flow of events has the end of the term by now, unless another thread has noticed a loss at this moment.
        serialExecutor.execute(() -> {
            if (state instanceof State.Leading leading) {
                ended(leading.leadership().token(), LossCause.RELEASED);
            }
            finish(true);
            failWaiters(closedException());
        });
    }

    private CompletableFuture<Leadership> newWaiter() {
        CompletableFuture<Leadership> waiter = new CompletableFuture<>();
        serialExecutor.execute(() -> admit(waiter));
        return waiter;
    }

    private void admit(CompletableFuture<Leadership> waiter) {
        if (closing) {
            waiter.completeExceptionally(closedException());
        } else if (state instanceof State.Failed failed) {
            waiter.completeExceptionally(failedException(failed.cause()));
        } else if (state instanceof State.Idle) {
            waiter.completeExceptionally(
                    new IllegalStateException(printable(what + " is not started; start it first")));
        } else if (state instanceof State.Leading leading
                && leading.leadership().isHeld()) {
            waiter.complete(leading.leadership());
        } else {
            waiters.add(waiter);
        }
    }

    private void forget(CompletableFuture<Leadership> waiter) {
        serialExecutor.execute(() -> waiters.removeIf(other -> other == waiter));
    }

    private void failWaiters(RuntimeException cause) {
        List.copyOf(waiters).forEach(waiter -> waiter.completeExceptionally(cause));
        waiters.clear();
    }

    private IllegalStateException failedException(QuorateException cause) {
        return new IllegalStateException(
                printable(what + " has given up: " + cause.getMessage() + "; remove the cause and create another"),
                cause);
    }
}
