package io.quorate.recipe;

import static io.quorate.internal.Printable.printable;
import static java.util.Objects.requireNonNull;

import io.quorate.ForAuthors;
import io.quorate.recipe.StoppableWork.Reason;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The future that a recipe returns in place of the user's own, as a breaker's {@code callAsync} does. For the user, it
 * is an ordinary {@link CompletableFuture}.
 *
 * <p>The task of a lock may return this future. The lock then treats the wrapped work as if the task had returned that
 * work's own stage: it stops the work for the same reasons, and waits for it equally long. To make that possible, the
 * recipe names the work with {@link #wrap}, and adds its own callbacks only with {@link #onCompletion}.
 *
 * <p>Safe for use by many threads.
 *
 * @param <T> the result of the work
 */
@ForAuthors
public final class WrapperFuture<T extends @Nullable Object> extends CompletableFuture<T> {

    /**
     * The wrapped work and the request to stop it, which may arrive in either order.
     *
     * @param work null until the work begins
     * @param stop the strongest reason so far; null if the work has not been asked to stop
     */
    private record Progress(
            @Nullable StoppableWork work, @Nullable Reason stop) {

        /** Returns whether the surrounding lease was lost before the work began. The work must then never begin. */
        boolean isPrevented() {
            return work == null && (stop == Reason.LEASE_LOST || stop == Reason.LOCK_GONE);
        }

        Progress withStop(Reason reason) {
            return stop != null && stop.compareTo(reason) >= 0 ? this : new Progress(work, reason);
        }
    }

    private final AtomicReference<Progress> progress;
    private final AtomicInteger ownDependents = new AtomicInteger();

    /** Whether a method such as {@code thenApply} has created this future. It shares the progress of its source. */
    private final boolean isLaterStage;

    /** Creates an incomplete future whose work has not begun. */
    public WrapperFuture() {
        this(new AtomicReference<>(new Progress(null, null)), false);
    }

    private WrapperFuture(AtomicReference<Progress> progress, boolean isLaterStage) {
        this.progress = progress;
        this.isLaterStage = isLaterStage;
    }

    /** Returns the future itself if it is a wrapper. Otherwise returns a wrapper, and each completes the other. */
    public static <T extends @Nullable Object> WrapperFuture<T> of(CompletableFuture<T> future) {
        if (future instanceof WrapperFuture<T> wrapper) {
            return wrapper;
        }
        WrapperFuture<T> wrapper = new WrapperFuture<>();
        wrapper.wrap(StoppableWork.behind(future));
        future.handle((value, failure) -> settle(wrapper, value, failure));
        wrapper.onCompletion((value, failure) -> settle(future, value, failure));
        return wrapper;
    }

    private static <T extends @Nullable Object> boolean settle(
            CompletableFuture<T> future, T value, @Nullable Throwable failure) {
        return failure == null ? future.complete(value) : future.completeExceptionally(failure);
    }

    /**
     * Names the work on which this future now depends, and passes an earlier request to stop on to it.
     *
     * @return false if the work must not begin, because a surrounding lock has lost its lease and cancels this future
     */
    public boolean wrap(StoppableWork work) {
        Progress now = progress.updateAndGet(old -> old.isPrevented() ? old : new Progress(work, old.stop));
        if (now.work != null && now.stop != null) {
            work.stop(now.stop);
        }
        return !now.isPrevented();
    }

    /** Adds a callback as {@code whenComplete} does. A surrounding lock does not mistake it for one of the user's. */
    public void onCompletion(BiConsumer<? super T, ? super @Nullable Throwable> callback) {
        ownDependents.incrementAndGet();
        // Unlike whenComplete, handle never calls toString() on the user's exception.
        handle((value, failure) -> {
            callback.accept(value, failure);
            return true;
        });
    }

    @Override
    public <U extends @Nullable Object> CompletableFuture<U> newIncompleteFuture() {
        return new WrapperFuture<>(progress, true);
    }

    /** Escapes the text of a failure, which may come from the user's input. */
    @Override
    public String toString() {
        return printable(super.toString());
    }

    boolean hasUsersDependent() {
        return getNumberOfDependents() > ownDependents.get();
    }

    void stopWork(Reason given) {
        Reason reason = isLaterStage ? Reason.LATER_STAGE_UNWANTED : given;
        Progress now = progress.updateAndGet(old -> old.withStop(reason));
        if (now.work != null) {
            now.work.stop(reason);
        } else if (now.isPrevented()) {
            cancel(true);
        }
    }

    /** See {@link StoppableWork#remainingWork()}. Only a wrapper knows of work that outlasts its stage. */
    static CompletableFuture<?> remainingWorkOf(CompletionStage<?> stage) {
        StoppableWork work =
                stage instanceof WrapperFuture<?> wrapper ? requireNonNull(wrapper.progress.get()).work : null;
        return work == null ? completedFuture(true) : work.remainingWork();
    }
}
