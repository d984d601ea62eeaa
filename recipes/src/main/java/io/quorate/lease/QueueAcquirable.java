package io.quorate.lease;

import static io.quorate.internal.Printable.printable;
import static java.util.Objects.requireNonNull;

import io.quorate.BackendUnavailableException;
import io.quorate.Subscription;
import io.quorate.TimeoutExceededException;
import io.quorate.internal.Durations;
import io.quorate.recipe.CallbackExecutor;
import io.quorate.recipe.RecipeContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Implements the blocking and asynchronous forms of acquiring. Each call begins one {@link Acquisition}. Immutable.
 *
 * <p>A timed wait has two phases. When the time is over, {@link #endWait} lets the acquisition ask the backend whether
 * others are still ahead. An empty result says that they are ({@link #busy}). If the backend does not answer in the
 * extra time, the call fails with {@link #unanswered}.
 *
 * <p>The blocking forms complete the acquisition on the event loop ({@code Runnable::run}), because the caller may be
 * the callback executor's only thread. The futures that users receive complete on the callback executor.
 */
final class QueueAcquirable<L extends LockLease> implements Acquirable<L> {

    private final RecipeContext context;
    private final TicketSpec spec;

    /** Makes the user's lease from the ownerships, one for each queue. */
    private final Function<List<Ownership>, L> toLease;

    QueueAcquirable(RecipeContext context, TicketSpec spec, Function<List<Ownership>, L> toLease) {
        this.context = context;
        this.spec = spec;
        this.toLease = toLease;
    }

    @Override
    public L acquire() throws InterruptedException {
        return context.awaitForever(waiting(Runnable::run)::begin);
    }

    @Override
    public L acquire(Duration atMost) throws InterruptedException {
        requireNonNull(atMost, "atMost");
        Acquisition<Optional<L>> acquisition = timed(atMost);
        Optional<L> lease = isPositive(atMost) ? awaitTurn(acquisition, atMost) : awaitTry(acquisition);
        return lease.orElseThrow(() -> busy(acquisition, atMost));
    }

    @Override
    public Optional<L> tryAcquire() throws InterruptedException {
        return awaitTry(trying(Runnable::run));
    }

    private Optional<L> awaitTry(Acquisition<Optional<L>> acquisition) throws InterruptedException {
        Duration timeout = context.operationTimeout();
        return context.await(timeout, acquisition::begin, () -> unanswered(acquisition, timeout));
    }

    /** Waits for others, and then for the backend's answer. Sets no timer, which would slow down a free lock. */
    private Optional<L> awaitTurn(Acquisition<Optional<L>> acquisition, Duration atMost) throws InterruptedException {
        CompletableFuture<Optional<L>> grant = acquisition.result();
        try {
            try {
                // On a timeout, await cancels only the copy and throws the given exception. The attempt continues.
                return context.await(atMost, () -> acquisition.begin().copy(), CancellationException::new);
            } catch (CancellationException waitIsOver) {
                Duration extra = endWait(acquisition, atMost);
                return context.await(extra, () -> grant, () -> unanswered(acquisition, atMost.plus(extra)));
            }
        } catch (InterruptedException e) {
            if (!grant.cancel(false)) {
                grant.thenAccept(late -> late.ifPresent(LockLease::closeAsync));
            }
            throw e;
        }
    }

    /** Ends the wait for others, and returns how much longer the backend may take to answer. */
    private Duration endWait(Acquisition<?> acquisition, Duration waited) {
        Duration timeout = Durations.capped(context.operationTimeout());
        // A queued waiter sends a new read now, which gets a whole timeout. Any other attempt still awaits its first
        // answer, so the time that it has waited counts.
        Duration extra = acquisition.isWaiting() ? timeout : timeout.minus(Durations.capped(waited));
        acquisition.endWait();
        return isPositive(extra) ? extra : Duration.ZERO;
    }

    @Override
    public CompletableFuture<L> acquireAsync() {
        return waiting(context.callbackExecutor()::executeNow).begin();
    }

    @Override
    public CompletableFuture<Optional<L>> tryAcquireAsync() {
        return trying(context.callbackExecutor()::executeNow).begin();
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> runAsync(
            Duration atMost, Function<? super L, ? extends CompletionStage<T>> task) {
        requireNonNull(atMost, "atMost");
        requireNonNull(task, "task");
        Duration wait = isPositive(atMost) ? atMost : Duration.ZERO;
        CompletableFuture<T> result = new CompletableFuture<>();
        Acquisition<Optional<L>> acquisition = timed(wait);
        CompletableFuture<Optional<L>> grant = acquisition.result();
        // The timer comes first: if it cannot be set, no ticket exists yet.
        after(wait, grant, () -> {
            Duration extra = endWait(acquisition, wait);
            after(extra, grant, () -> grant.completeExceptionally(unanswered(acquisition, wait.plus(extra))));
        });
        result.whenComplete((value, failure) -> grant.cancel(false));
        acquisition.begin().whenComplete((granted, failure) -> {
            if (failure == null && granted.isPresent()) {
                L lease = granted.get();
                new AsyncRun<>(context, lease, lease::closeAsync, result).start(() -> task.apply(lease));
            } else {
                Throwable cause = failure == null ? busy(acquisition, atMost) : failure;
                CallbackExecutor.complete(
                        context.callbackExecutor()::executeNow, () -> result.completeExceptionally(cause));
            }
        });
        return result;
    }

    private void after(Duration delay, CompletableFuture<?> unlessDone, Runnable task) {
        Subscription timer = context.schedule(delay, task);
        unlessDone.whenComplete((value, failure) -> timer.close());
    }

    private TimeoutExceededException busy(Acquisition<?> acquisition, Duration waited) {
        return new TimeoutExceededException("acquiring " + spec.description(), waited, acquisition.describeBlockers());
    }

    private TimeoutExceededException unanswered(Acquisition<?> acquisition, Duration waited) {
        return new TimeoutExceededException(
                "acquiring " + spec.description(),
                waited,
                new BackendUnavailableException(acquisition.describeSilence(), null));
    }

    private static boolean isPositive(Duration duration) {
        return !duration.isZero() && !duration.isNegative();
    }

    /** Without time to wait, the attempt is a try, which takes no ticket of a busy lock. */
    private Acquisition<Optional<L>> timed(Duration atMost) {
        return acquisition(!isPositive(atMost), Runnable::run, ownerships -> ownerships.map(toLease));
    }

    private Acquisition<L> waiting(Executor completion) {
        // An attempt that waits has no other result than a lease.
        return acquisition(false, completion, ownerships -> toLease.apply(ownerships.orElseThrow()));
    }

    private Acquisition<Optional<L>> trying(Executor completion) {
        return acquisition(true, completion, ownerships -> ownerships.map(toLease));
    }

    private <T> Acquisition<T> acquisition(
            boolean isTry, Executor completion, Function<Optional<List<Ownership>>, T> toResult) {
        return new Acquisition<>(context, spec, isTry, completion, LockObservation.of(spec.name(), context), toResult);
    }

    @Override
    public String toString() {
        return printable(spec.description());
    }
}
