package io.quorate.lock;

import static io.quorate.internal.Printable.printable;
import static java.util.Objects.requireNonNull;

import io.quorate.Bytes;
import io.quorate.Guard;
import io.quorate.OwnershipLostException;
import io.quorate.Subscription;
import io.quorate.lease.Lease;
import io.quorate.lease.Lease.LossCause;
import io.quorate.lease.LockLease;
import io.quorate.lease.Ownership;
import io.quorate.lock.DistributedReadWriteLock.WriteLease;
import io.quorate.recipe.CallbackExecutor;
import io.quorate.recipe.Failures;
import io.quorate.recipe.RecipeContext;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** The lease of a writer. It ends with its ownership, or when the ownership continues as that of a reader. */
final class QueueWriteLease implements WriteLease {

    private final RecipeContext context;
    private final String what;
    private final Ownership ownership;
    private final AtomicBoolean downgraded = new AtomicBoolean();

    QueueWriteLease(RecipeContext context, String what, Ownership ownership) {
        this.context = context;
        this.what = what;
        this.ownership = ownership;
    }

    @Override
    public LockLease downgrade() throws InterruptedException {
        try {
            return context.await("downgrading " + what, () -> downgrade(Runnable::run));
        } catch (InterruptedException e) {
            // An interrupt before the downgrade begins means that the caller gives up the lock.
            ownership.closeAsync();
            throw e;
        }
    }

    @Override
    public CompletableFuture<LockLease> downgradeAsync() {
        return downgrade(context.callbackExecutor()::executeNow);
    }

    private CompletableFuture<LockLease> downgrade(Executor completion) {
        try {
            ensureHeld();
        } catch (OwnershipLostException e) {
            return CompletableFuture.failedFuture(e);
        }
        if (!downgraded.compareAndSet(false, true)) {
            return CompletableFuture.failedFuture(lost());
        }
        CompletableFuture<LockLease> result = new CompletableFuture<>();
        result.whenComplete((lease, failure) -> {
            if (failure != null) {
                ownership.closeAsync();
            }
        });
        ownership
                .share(Bytes.utf8(context.ownerName()))
                .whenComplete((shared, failure) -> CallbackExecutor.complete(completion, () -> {
                    if (failure != null) {
                        result.completeExceptionally(Failures.of(failure));
                    } else if (!result.complete(ownership)) {
                        ownership.closeAsync();
                    }
                }));
        return result;
    }

    @Override
    public long token() {
        return ownership.token();
    }

    @Override
    public Lease.State state() {
        return downgraded.get() ? Lease.State.RELEASED : ownership.state();
    }

    @Override
    public boolean isHeld() {
        return !downgraded.get() && ownership.isHeld();
    }

    @Override
    public void ensureHeld() {
        if (downgraded.get()) {
            throw lost();
        }
        ownership.ensureHeld();
    }

    @Override
    public void ensureHeld(Duration atLeast) {
        ensureHeld();
        ownership.ensureHeld(atLeast);
    }

    @Override
    public Duration remaining() {
        return downgraded.get() ? Duration.ZERO : ownership.remaining();
    }

    @Override
    public Guard guard() {
        return ownership.exactGuard();
    }

    @Override
    public Subscription onLost(Consumer<LossCause> callback) {
        requireNonNull(callback, "callback");
        return ownership.onLost(cause -> {
            if (!downgraded.get()) {
                callback.accept(cause);
            }
        });
    }

    @Override
    public Subscription onRevokeRequested(Consumer<LockLease.RevocationRequest> callback) {
        requireNonNull(callback, "callback");
        return ownership.onRevokeRequested(request -> {
            if (!downgraded.get()) {
                callback.accept(request);
            }
        });
    }

    @Override
    public CompletableFuture<Void> closeAsync() {
        return downgraded.get() ? CompletableFuture.completedFuture(null) : ownership.closeAsync();
    }

    @Override
    public void close() {
        if (!downgraded.get()) {
            ownership.closeAsync();
        }
    }

    @Override
    public String toString() {
        return printable(what + " for writing (token " + token() + ", " + state() + ")");
    }

    private OwnershipLostException lost() {
        return new OwnershipLostException(what, token(), "it was turned into a lease for reading");
    }
}
