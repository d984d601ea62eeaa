package io.quorate.lease;

import static io.quorate.internal.Printable.printable;
import static java.util.Objects.requireNonNull;

import io.quorate.QuorateException;
import io.quorate.Subscription;
import io.quorate.TimeoutExceededException;
import io.quorate.recipe.CallbackExecutor;
import io.quorate.recipe.RecipeContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Implements the blocking and asynchronous forms of acquiring. Each call begins one {@link Acquisition}. */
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
        context.ensureNotInEventLoop();
        ensureTimeToTry(atMost);
        return within(atMost, waiting(Runnable::run), "acquiring ");
    }

    private void ensureTimeToTry(Duration atMost) {
        if (atMost.isZero() || atMost.isNegative()) {
            context.ensureNotClosed();
            throw new TimeoutExceededException(
                    "acquiring " + spec.description(),
                    atMost,
                    "there was no time to try; use tryAcquire() to try without waiting");
        }
    }

    @Override
    public Optional<L> tryAcquire() throws InterruptedException {
        return within(context.operationTimeout(), trying(Runnable::run), "trying to acquire ");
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
        try {
            ensureTimeToTry(atMost);
        } catch (QuorateException e) {
            return CompletableFuture.failedFuture(e);
        }
        CompletableFuture<T> result = new CompletableFuture<>();
        Acquisition<L> acquisition = waiting(Runnable::run);
        // The timer comes first: if it cannot be set, no ticket exists yet.
        CompletableFuture<String> timeout = new CompletableFuture<>();
        Subscription timer = context.schedule(atMost, () -> timeout.complete(acquisition.whyNotYet()));
        CompletableFuture<L> grant = acquisition.begin();
        timeout.thenAccept(why -> grant.completeExceptionally(
                new TimeoutExceededException("acquiring " + spec.description(), atMost, why)));
        result.whenComplete((value, failure) -> grant.cancel(false));
        grant.whenComplete((lease, failure) -> {
            timer.close();
            if (failure == null) {
                new AsyncRun<>(context, lease, lease::closeAsync, result).start(() -> task.apply(lease));
            } else {
                CallbackExecutor.complete(
                        context.callbackExecutor()::executeNow, () -> result.completeExceptionally(failure));
            }
        });
        return result;
    }

    private <T> T within(Duration atMost, Acquisition<T> acquisition, String verb) throws InterruptedException {
        return context.await(
                atMost,
                acquisition::begin,
                () -> new TimeoutExceededException(verb + spec.description(), atMost, acquisition.whyNotYet()));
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
