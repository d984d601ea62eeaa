package io.quorate.lock;

import static java.util.Objects.requireNonNull;

import io.quorate.Guard;
import io.quorate.OwnershipLostException;
import io.quorate.Subscription;
import io.quorate.lease.ForwardingLease;
import io.quorate.lease.Lease;
import io.quorate.lease.Lease.LossCause;
import io.quorate.lease.LockLease;
import io.quorate.lease.TicketLease;
import io.quorate.lease.TicketNote;
import io.quorate.lock.DistributedReadWriteLock.WriteLease;
import io.quorate.recipe.CallbackExecutor;
import io.quorate.recipe.Failures;
import io.quorate.recipe.RecipeContext;
import io.quorate.spi.kit.Blocking;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Implements the {@link WriteLease} of a read-write lock on the lease of the writer's queue entry ({@code ticket}). A
 * downgrade marks that entry as shared, and returns {@code ticket} itself as the read lease; this lease then counts as
 * released. Safe for use by many threads.
 */
final class QueueWriteLease extends ForwardingLease implements WriteLease {

    private final RecipeContext context;
    private final String what;
    private final TicketLease ticket;

    /** Set when the downgrade begins, and never reset. A downgrade that fails gives up the ticket. */
    private final AtomicBoolean downgraded = new AtomicBoolean();

    /**
     * The result of the downgrade. Until it completes with the read lease, a loss of the ticket is a loss of this
     * lease.
     */
    private final CompletableFuture<LockLease> reader = new CompletableFuture<>();

    // The two causes of a failed downgrade that matter to the caller of run.
    private volatile boolean hasBackendFailed;
    private volatile boolean wasLostByInterrupt;

    QueueWriteLease(RecipeContext context, String what, TicketLease ticket) {
        super(what + " for writing", ticket);
        this.context = context;
        this.what = what;
        this.ticket = ticket;
    }

    @Override
    public LockLease downgrade() throws InterruptedException {
        try {
            return context.await("downgrading " + what, () -> downgrade(Runnable::run));
        } catch (InterruptedException e) {
            // An interrupt before the downgrade begins means that the caller gives up the lock.
            if (!downgraded.get()) {
                giveUp();
            }
            // After any other loss, the interrupt may be the one that reports this loss.
            wasLostByInterrupt =
                    !hasBackendFailed && ticket.lossCause().equals(Optional.of(LossCause.DOWNGRADE_FAILED));
            throw e;
        }
    }

    @Override
    protected boolean wasLostByInterrupt() {
        return wasLostByInterrupt;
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
        reader.whenComplete((lease, failure) -> {
            // The caller may cancel or complete the future, and then has no lease with which to release the ticket.
            if (!ticket.equals(lease)) {
                giveUp();
            }
        });
        ticket.share(TicketNote.ownedBy(context.sessionOptions().ownerName()))
                .whenComplete((shared, failure) -> CallbackExecutor.complete(completion, () -> endDowngrade(failure)));
        return reader;
    }

    /** The caller has finished writing, and gets no read lease that it could close. */
    private void giveUp() {
        ticket.lose(LossCause.DOWNGRADE_FAILED);
        ticket.closeAsync();
    }

    private void endDowngrade(@Nullable Throwable failure) {
        try {
            ticket.ensureHeld();
        } catch (OwnershipLostException e) {
            reader.completeExceptionally(e);
            return;
        }
        if (failure == null) {
            reader.complete(ticket);
        } else {
            hasBackendFailed = true;
            giveUp();
            reader.completeExceptionally(Failures.of(failure));
        }
    }

    @Override
    public Lease.State state() {
        return downgraded.get() && !isLostInDowngrade() ? Lease.State.RELEASED : ticket.state();
    }

    @Override
    public boolean isHeld() {
        return !downgraded.get() && ticket.isHeld();
    }

    @Override
    public void ensureHeld() {
        if (downgraded.get() && !isLostInDowngrade()) {
            throw lost();
        }
        ticket.ensureHeld();
    }

    @Override
    public Duration remaining() {
        return downgraded.get() ? Duration.ZERO : ticket.remaining();
    }

    @Override
    public Guard guard() {
        // Unlike the ticket's own guard, this one also fails once a downgrade has changed the entry.
        return ticket.exactGuard();
    }

    @Override
    public Subscription onLost(Consumer<LossCause> callback) {
        requireNonNull(callback, "callback");
        return ticket.onLost(cause -> {
            if (!hasBecomeReader()) {
                callback.accept(cause);
            }
        });
    }

    @Override
    public Subscription onRevokeRequested(Consumer<LockLease.RevocationRequest> callback) {
        requireNonNull(callback, "callback");
        return ticket.onRevokeRequested(request -> {
            if (!downgraded.get()) {
                callback.accept(request);
            }
        });
    }

    @Override
    public CompletableFuture<Void> closeAsync() {
        return downgraded.get() ? CompletableFuture.completedFuture(null) : ticket.closeAsync();
    }

    @Override
    public void close() {
        if (!downgraded.get()) {
            ticket.close();
        }
    }

    private boolean hasBecomeReader() {
        return reader.isDone() && !reader.isCompletedExceptionally() && ticket.equals(Blocking.join(reader));
    }

    private boolean isLostInDowngrade() {
        return ticket.remaining().isZero() && !hasBecomeReader();
    }

    private OwnershipLostException lost() {
        return new OwnershipLostException(what, token(), "it was turned into a lease for reading");
    }
}
