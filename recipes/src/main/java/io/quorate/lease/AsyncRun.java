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
import io.quorate.recipe.UserCode;
import io.quorate.spi.kit.Blocking;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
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
    private final CompletableFuture<T> result;

    /**
     * Delays the release while the task's stage is being cancelled because the caller has given up. The stage's
     * {@code cancel} may complete it before it stops the work, and the next holder must not begin until then.
     */
    private volatile CompletableFuture<Boolean> cancellation = CompletableFuture.completedFuture(true);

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
        this.result = requireNonNull(result, "result");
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
        if (result.isDone()) {
            var unused = release.get();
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
        Runnable stop = stopperOf(stage, lease);
        CompletableFuture<Subscription> loss = new CompletableFuture<>();
        UserCode.<T>stage(() -> stage).whenComplete((value, failure) -> {
            loss.thenAccept(Subscription::close);
            cancellation.thenRun(() -> end(value, failure == null ? null : Failures.cause(failure)));
        });
        loss.complete(lease.onLost(cause -> failIfLost(stop)));
        // A client that was closed during the call of the task runs no more callbacks.
        failIfLost(stop);
        CompletableFuture.anyOf(result, closing).whenComplete((value, failure) -> {
            cancellation = new CompletableFuture<>();
            stop.run();
            cancellation.complete(true);
        });
    }

    private void failIfLost(Runnable stop) {
        OwnershipLostException lost = lossOf(lease, null);
        if (lost != null) {
            stop.run();
            result.completeExceptionally(lost);
            ForwardingLease.whenVacated(lease).thenRun(() -> {
                CallbackExecutor.complete(context.callbackExecutor()::executeNow, stop);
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
     * <p>Call this method before you add a dependent to the stage. A future that has one already may stop its work
     * through it, as Kotlin's {@code future { }} does. That is only a guess, so the action cancels such a future only
     * when the lease is lost.
     */
    public static Runnable stopperOf(CompletionStage<?> stage, Lease lease) {
        if (!(stage instanceof Future<?> future)) {
            return () -> {};
        }
        boolean hadDependent = hasDependent(future);
        return () -> {
            try {
                if (!future.isDone()
                        && (hasOwnCancel(future)
                                || isVacated(lease)
                                || (hadDependent && lease.state() == Lease.State.LOST))) {
                    future.cancel(true);
                }
            } catch (Throwable e) {
                log.debug("The task under {} cannot be cancelled, and runs to its end", lease, e);
            }
        };
    }

    private static boolean hasDependent(Future<?> future) {
        try {
            return future instanceof CompletableFuture<?> completable && completable.getNumberOfDependents() > 0;
        } catch (RuntimeException e) {
            // A minimal stage refuses the question, and a cancellation too.
            return false;
        }
    }

    private static boolean isVacated(Lease lease) {
        return lease.remaining().isZero() && ForwardingLease.whenVacated(lease).isDone();
    }

    private static boolean hasOwnCancel(Future<?> future) {
        try {
            return future.getClass().getMethod("cancel", boolean.class).getDeclaringClass() != CompletableFuture.class;
        } catch (NoSuchMethodException | LinkageError e) {
            // A native image may hide the method.
            return future.getClass() != CompletableFuture.class;
        }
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
}
