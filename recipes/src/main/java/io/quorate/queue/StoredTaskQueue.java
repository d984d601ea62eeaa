package io.quorate.queue;

import static java.util.Objects.requireNonNull;

import io.quorate.Bytes;
import io.quorate.TimeoutExceededException;
import io.quorate.queue.TakeRequest.Mode;
import io.quorate.recipe.RecipeContext;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** A task queue whose tasks are entries. */
final class StoredTaskQueue implements TaskQueue {

    private static final String LOOK_FIRST = "look at the queue's view() before you repeat it";

    /** A timeout below this one may be too short for the round trips that join the consumers and take a task. */
    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(1);

    private final RecipeContext context;
    private final TaskQueues queues;
    private final TaskStore store;
    private final TaskQueueSettings settings;

    StoredTaskQueue(RecipeContext context, String name, TaskQueueSettings settings) {
        context.ensureNotClosed();
        this.context = context;
        this.queues = context.shared(TaskQueues.class, TaskQueues::new);
        this.store = queues.store(name);
        this.settings = settings;
    }

    @Override
    public String name() {
        return store.name();
    }

    @Override
    public void put(Bytes payload) throws InterruptedException {
        context.awaitChange("putting a task into " + this, LOOK_FIRST, () -> store.put(payload, settings));
    }

    @Override
    public CompletableFuture<Void> putAsync(Bytes payload) {
        return context.onCallbackExecutor(store.put(payload, settings));
    }

    @Override
    public TaskLease take(Duration timeout) throws InterruptedException {
        requireNonNull(timeout, "timeout");
        Duration left = timeout;
        if (timeout.compareTo(SHORT_TIMEOUT) < 0 && (!isPositive(timeout) || isConnected())) {
            long begun = context.ticker().nanos();
            try {
                return context.await("taking a task of " + this, () -> submit(Mode.UNCHECKED, Runnable::run));
            } catch (TimeoutExceededException none) {
                left = isPositive(timeout) ? timeout.minusNanos(context.ticker().nanos() - begun) : Duration.ZERO;
                if (!isPositive(left)) {
                    throw timedOut(timeout);
                }
            }
        }
        return context.await(left, () -> submit(Mode.WAITING, Runnable::run), () -> timedOut(timeout));
    }

    private static boolean isPositive(Duration duration) {
        return duration.compareTo(Duration.ZERO) > 0;
    }

    private boolean isConnected() {
        Session session = context.openSession();
        return session != null && session.state() == SessionState.CONNECTED;
    }

    private TimeoutExceededException timedOut(Duration timeout) {
        return new TimeoutExceededException(
                "taking a task of " + this, timeout, isConnected() ? "none arrived" : "the backend is not connected");
    }

    @Override
    public CompletableFuture<TaskLease> takeAsync() {
        return submit(Mode.WAITING, context.callbackExecutor()::executeNow);
    }

    private CompletableFuture<TaskLease> submit(Mode mode, Executor completion) {
        return queues.submit(store, new TakeRequest(settings, mode, completion));
    }

    @Override
    public View view() throws InterruptedException {
        return context.await("listing the tasks of " + this, store::view);
    }

    @Override
    public CompletableFuture<View> viewAsync() {
        return context.onCallbackExecutor(store.view());
    }

    @Override
    public boolean putBack(Task task) throws InterruptedException {
        return context.awaitChange("putting a task back into " + this, LOOK_FIRST, () -> store.putBack(task));
    }

    @Override
    public CompletableFuture<Boolean> putBackAsync(Task task) {
        return context.onCallbackExecutor(store.putBack(task));
    }

    @Override
    public boolean delete(Task task) throws InterruptedException {
        return context.awaitChange("deleting a task of " + this, LOOK_FIRST, () -> store.delete(task));
    }

    @Override
    public CompletableFuture<Boolean> deleteAsync(Task task) {
        return context.onCallbackExecutor(store.delete(task));
    }

    @Override
    public String toString() {
        return store.toString();
    }
}
