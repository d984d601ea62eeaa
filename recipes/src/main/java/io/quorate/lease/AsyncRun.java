package io.quorate.lease;

import static java.util.Objects.requireNonNull;

import io.quorate.ForAuthors;
import io.quorate.OwnershipLostException;
import io.quorate.Subscription;
import io.quorate.internal.EscapingLogger;
import io.quorate.recipe.CallbackExecutor;
import io.quorate.recipe.Failures;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.RunningTasks;
import io.quorate.recipe.StoppableWork;
import io.quorate.recipe.StoppableWork.Reason;
import io.quorate.recipe.UserCode;
import io.quorate.recipe.WrapperFuture;
import io.quorate.spi.kit.Blocking;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs one asynchronous task under a granted lease, and owns the release. It behaves as {@link Acquirable#callAsync}
 * describes, for any kind of lease. Safe for use by many threads.
 *
 * @param <T> the result of the task
 */
@ForAuthors
public final class AsyncRun<T extends @Nullable Object> {

    private static final Logger log = EscapingLogger.of(AsyncRun.class);

    private final RecipeContext context;
    private final Lease lease;
    private final Supplier<CompletableFuture<Void>> release;
    private final WrapperFuture<T> result;

    /** Completes when the task has returned its stage. */
    private final CompletableFuture<StoppableWork> work = new CompletableFuture<>();

    /** Completes when the task has ended, or will never begin. */
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    /**
     * Delays the release while the task's stage is being cancelled. The stage's {@code cancel} may complete it before
     * it stops the work, and the next holder must not begin until then.
     */
    private final AtomicReference<CompletableFuture<?>> cancellations =
            new AtomicReference<>(CompletableFuture.completedFuture(true));

    /** Completes when a closing client asks the task to stop, with the failure that replaces a cancellation. */
    private final CompletableFuture<OwnershipLostException> closing = new CompletableFuture<>();

    /** Keeps a closing client waiting until the task has ended. */
    private volatile Subscription running = () -> {};

    /**
     * Creates a run; {@link #start} begins it.
     *
     * @param release called exactly once, on any thread, when the task has ended or will never begin
     * @param result receives the outcome. Complete it by other means to give up
     */
    public AsyncRun(
            RecipeContext context,
            Lease lease,
            Supplier<CompletableFuture<Void>> release,
            CompletableFuture<T> result) {
        this.context = requireNonNull(context, "context");
        this.lease = requireNonNull(lease, "lease");
        this.release = requireNonNull(release, "release");
        this.result = WrapperFuture.of(requireNonNull(result, "result"));
    }

    /** Begins the task on the callback executor. Call it once. */
    public void start(Supplier<? extends CompletionStage<T>> task) {
        CallbackExecutor.deliver(
                context.callbackExecutor()::executeNow, lease, () -> begin(task), refusal -> end(null, refusal));
    }

    /** Begins the task as {@link #start} does. A closing client stops the task as {@link RunningTasks} describes. */
    void startUntilClose(String description, Supplier<? extends CompletionStage<T>> task) {
        Runnable stop =
                () -> closing.complete(new OwnershipLostException(description, lease.token(), "its client is closing"));
        start(() -> {
            running = RunningTasks.of(context).add(lease, null, stop);
            context.interceptor().beforeTask(description);
            return task.get();
        });
    }

    private void begin(Supplier<? extends CompletionStage<T>> task) {
        if (!result.wrap(new NestedRun()) || result.isDone()) {
            var unused = release.get();
            ended.complete(true);
            return;
        }
        CompletionStage<T> stage;
        try {
            lease.ensureHeld();
            stage = requireNonNull(task.get(), "the task returned null instead of a stage");
        } catch (Throwable e) {
            end(null, UserCode.readable(e));
            return;
        }
        StoppableWork begun = StoppableWork.behind(stage);
        CompletableFuture<Subscription> loss = new CompletableFuture<>();
        UserCode.<T>stage(() -> stage).whenComplete((value, failure) -> {
            loss.thenAccept(Subscription::close);
            requireNonNull(cancellations.get())
                    .thenRun(() -> end(value, failure == null ? null : Failures.cause(failure)));
        });
        work.complete(begun);
        loss.complete(lease.onLost(cause -> failIfLost()));
        // A client that was closed during the call of the task runs no more callbacks.
        failIfLost();
        result.onCompletion((value, failure) -> stop());
        closing.thenRun(this::stop);
    }

    private void stop() {
        if (!ended.isDone()) {
            stop(reasonToStop(lease));
        }
    }

    private void stop(Reason reason) {
        work.thenAccept(begun -> {
            CompletableFuture<Boolean> cancellation = new CompletableFuture<>();
            cancellations.updateAndGet(earlier -> CompletableFuture.allOf(earlier, cancellation));
            begun.stop(reason);
            cancellation.complete(true);
        });
    }

    private void failIfLost() {
        OwnershipLostException lost = lossOf(lease, null);
        if (lost != null) {
            stop();
            result.completeExceptionally(lost);
            ForwardingLease.whenVacated(lease).thenRun(() -> {
                CallbackExecutor.complete(context.callbackExecutor()::executeNow, this::stop);
                running.close();
            });
        }
    }

    private void end(@Nullable T value, @Nullable Throwable failure) {
        if (failure != null && result.isDone() && !UserCode.isStopSignal(failure)) {
            log.warn("The task under {} failed while it was stopping", lease, failure);
        }
        boolean isStopped = closing.isDone() && failure instanceof CancellationException;
        Throwable lost = isStopped ? Blocking.join(closing) : lossOf(lease, failure);
        boolean isConnected = lease.state() == Lease.State.HELD;
        CompletableFuture<Void> released = release.get().copy();
        running.close();
        ended.complete(true);
        released.whenComplete((done, never) -> CallbackExecutor.complete(
                context.callbackExecutor()::executeNow, () -> complete(value, lost == null ? failure : lost)));
        if (isConnected && !released.isDone()) {
            Subscription timer = context.schedule(RecipeContext.RELEASE_TIMEOUT, () -> released.complete(null));
            released.thenRun(timer::close);
        } else {
            released.complete(null);
        }
    }

    private void complete(@Nullable T value, @Nullable Throwable failure) {
        if (failure == null) {
            result.complete(value);
        } else {
            result.completeExceptionally(failure);
        }
    }

    /**
     * Returns an action that cancels a task's stage if that stops its work, or if its lease no longer keeps other
     * clients out. A plain {@link CompletableFuture} would only appear to have ended, and the next holder would work
     * beside it. The action never throws, and may run several times.
     *
     * <p>Call this method before you add a dependent to the stage. {@link Reason} says which stages are cancelled when.
     */
    public static Runnable stopperOf(CompletionStage<?> stage, Lease lease) {
        StoppableWork work = StoppableWork.behind(stage);
        return () -> work.stop(reasonToStop(lease));
    }

    private static Reason reasonToStop(Lease lease) {
        if (lease.remaining().isZero() && ForwardingLease.whenVacated(lease).isDone()) {
            return Reason.LOCK_GONE;
        }
        return lease.state() == Lease.State.LOST ? Reason.LEASE_LOST : Reason.UNWANTED;
    }

    /** Returns the exception for a lost lease, with the task's failure as a suppressed one. A release is no loss. */
    static @Nullable OwnershipLostException lossOf(Lease lease, @Nullable Throwable failure) {
        try {
            if (lease.state() == Lease.State.LOST) {
                lease.ensureHeld();
            }
            return null;
        } catch (OwnershipLostException lost) {
            if (failure != null) {
                lost.addSuppressed(failure);
            }
            return lost;
        }
    }

    /** This run, as a surrounding lock or election sees it if its task returns the result of this run. */
    private final class NestedRun implements StoppableWork {

        @Override
        public void stop(Reason reason) {
            // Even if the surrounding lock is gone, other clients may still wait for this one.
            AsyncRun.this.stop(reason == Reason.LOCK_GONE ? Reason.LEASE_LOST : reason);
        }

        @Override
        public CompletableFuture<?> remainingWork() {
            // A caller that has completed the result itself, as by a timeout, no longer wants to wait for the task.
            boolean isLost = result.handle((value, failure) -> failure instanceof OwnershipLostException)
                    .getNow(false);
            return isLost ? ended : CompletableFuture.completedFuture(true);
        }
    }
}
