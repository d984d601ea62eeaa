package io.quorate.queue;

import io.quorate.QuorateException;
import io.quorate.recipe.CallbackExecutor;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * One pending call of {@code take} or {@code takeAsync} on a task queue. The {@link TaskTaker} serves such requests in
 * order from its <i>board</i>, the local copy of the queue. Confined to the taker's serial executor, except for the
 * result.
 */
final class TakeRequest {

    /** Says when a request ends without a task. */
    enum Mode {
        /** It waits until its caller gives up or ends the wait. */
        WAITING,
        /** It does not wait, but the board may not show the latest tasks yet. */
        UNCHECKED,
        /** It does not wait, and a read is bringing the board up to date. */
        CHECKING,
        /** It ends as soon as the board has no task for it. */
        CHECKED
    }

    private final TaskQueueSettings settings;
    private final Executor completion;
    private final CompletableFuture<TaskLease> result = new CompletableFuture<>();
    private final CompletableFuture<Boolean> waitEnded = new CompletableFuture<>();

    private Mode mode;
    private @Nullable HeldTask offered;
    private boolean hasSwapped;

    /** Whether the result is, or is about to be, the task. */
    private volatile boolean isDelivered;

    /**
     * Creates a request. Completing its result by other means gives up.
     *
     * @param completion completes the result
     */
    TakeRequest(TaskQueueSettings settings, Mode mode, Executor completion) {
        this.settings = settings;
        this.mode = mode;
        this.completion = completion;
    }

    TaskQueueSettings settings() {
        return settings;
    }

    CompletableFuture<TaskLease> result() {
        return result;
    }

    Mode mode() {
        return mode;
    }

    void setMode(Mode next) {
        mode = next;
    }

    /**
     * Returns true at the first call only. The taker then gives back a task that has overtaken an older one, and takes
     * again. Once is enough, because the first commit has brought the board up to date.
     */
    boolean trySwap() {
        boolean isFirst = !hasSwapped;
        hasSwapped = true;
        return isFirst;
    }

    /** Lets the request end once the backend has confirmed that there is no task. Callable by any thread. */
    void endWait() {
        waitEnded.complete(true);
    }

    /** Runs an action on any thread after {@link #endWait()}. */
    void onWaitEnded(Runnable action) {
        waitEnded.thenRun(action);
    }

    /** Runs an action on any thread if the request ends without a task. */
    void onGivenUp(Runnable action) {
        result.whenComplete((task, failure) -> {
            if (!isDelivered) {
                action.run();
            }
        });
    }

    /**
     * Delivers a task, or withdraws it: the executor may refuse it or drop it, and the caller may have given up.
     *
     * @param onLost runs on any thread if the task is lost on its way to the caller, who then needs another one
     */
    void deliver(HeldTask task, Runnable onLost) {
        offered = task;
        if (result.isDone()) {
            task.withdraw();
            return;
        }
        task.start();
        // A request that fails withdraws its task.
        CallbackExecutor.deliver(completion, task, () -> complete(task, onLost), result::completeExceptionally);
    }

    private void complete(HeldTask task, Runnable onLost) {
        if (!task.isHeld()) {
            onLost.run();
            return;
        }
        isDelivered = true;
        if (!result.complete(task)) {
            task.withdraw();
        }
    }

    /** Returns the task that was on its way to a caller who has given up. */
    void withdraw() {
        if (offered != null) {
            offered.withdraw();
        }
    }

    void fail(QuorateException cause) {
        CallbackExecutor.complete(completion, () -> result.completeExceptionally(cause));
    }
}
