package io.quorate.lease;

import static io.quorate.internal.Printable.printable;
import static java.util.Objects.requireNonNull;

import io.quorate.TimeoutExceededException;
import io.quorate.recipe.RecipeContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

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
        if (atMost.isZero() || atMost.isNegative()) {
            context.ensureNotClosed();
            throw new TimeoutExceededException(
                    "acquiring " + spec.description(),
                    atMost,
                    "there was no time to try; tryAcquire() does not queue up");
        }
        return within(atMost, waiting(Runnable::run), "acquiring ");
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
