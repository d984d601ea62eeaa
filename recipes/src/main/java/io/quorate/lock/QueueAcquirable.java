package io.quorate.lock;

import static java.util.Objects.requireNonNull;

import io.quorate.TimeoutExceededException;
import io.quorate.lease.Acquirable;
import io.quorate.lease.Acquisition;
import io.quorate.lease.Claim;
import io.quorate.lease.LockLease;
import io.quorate.lease.Ownership;
import io.quorate.recipe.RecipeContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** Acquires the turn in some queues. As a {@link QueueContended}, it shows the first of them. */
class QueueAcquirable<L extends LockLease> extends QueueContended implements Acquirable<L> {

    private final Claim claim;
    private final Function<List<Ownership>, L> toLease;

    /**
     * Creates it.
     *
     * @param claims reads a label
     * @param toLease makes the lease of the ownerships, one for each queue
     */
    QueueAcquirable(
            RecipeContext context,
            Claim claim,
            Function<String, Claimed> claims,
            Function<List<Ownership>, L> toLease) {
        super(context, claim, claims);
        this.claim = claim;
        this.toLease = toLease;
    }

    /** Returns the ownership of the only queue as the lease. */
    static LockLease only(List<Ownership> ownerships) {
        return ownerships.get(0);
    }

    @Override
    public final L acquire() throws InterruptedException {
        context.ensureNotInEventLoop();
        return context.awaitForever(waiting(Runnable::run)::begin);
    }

    @Override
    public final L acquire(Duration atMost) throws InterruptedException {
        requireNonNull(atMost, "atMost");
        context.ensureNotInEventLoop();
        if (atMost.isZero() || atMost.isNegative()) {
            throw new TimeoutExceededException(
                    "acquiring " + claim.what(), atMost, "there was no time to try; tryAcquire() does not queue up");
        }
        return within(atMost, waiting(Runnable::run), "acquiring ");
    }

    @Override
    public final Optional<L> tryAcquire() throws InterruptedException {
        context.ensureNotInEventLoop();
        return within(context.operationTimeout(), trying(Runnable::run), "trying to acquire ");
    }

    @Override
    public final CompletableFuture<L> acquireAsync() {
        return waiting(context.callbackExecutor()::executeNow).begin();
    }

    @Override
    public final CompletableFuture<Optional<L>> tryAcquireAsync() {
        return trying(context.callbackExecutor()::executeNow).begin();
    }

    private <T> T within(Duration atMost, Acquisition<T> acquisition, String verb) throws InterruptedException {
        return context.await(
                atMost,
                acquisition::begin,
                () -> new TimeoutExceededException(verb + claim.what(), atMost, acquisition.whyNotYet()));
    }

    private Acquisition<L> waiting(Executor completion) {
        // An attempt that waits has no other result than a lease.
        return acquisition(false, completion, ownerships -> toLease.apply(ownerships.orElseThrow()));
    }

    private Acquisition<Optional<L>> trying(Executor completion) {
        return acquisition(true, completion, ownerships -> ownerships.map(toLease));
    }

    private <T> Acquisition<T> acquisition(
            boolean onlyAtOnce, Executor completion, Function<Optional<List<Ownership>>, T> toResult) {
        return new Acquisition<>(
                context,
                claim,
                onlyAtOnce,
                context.callbackExecutor(),
                completion,
                LockObservation.of(claim.name(), context),
                toResult);
    }
}
