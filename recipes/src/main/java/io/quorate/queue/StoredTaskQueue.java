package io.quorate.queue;

import static java.util.Objects.requireNonNull;

import io.quorate.Bytes;
import io.quorate.TimeoutExceededException;
import io.quorate.recipe.RecipeContext;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A task queue whose tasks are entries. */
final class StoredTaskQueue implements TaskQueue {

    private static final String LOOK_FIRST = "look at the queue's view() before you repeat it";

    private final RecipeContext context;
    private final TaskQueues queues;
    private final TaskStore store;
    private final TaskQueueOptions options;

    StoredTaskQueue(RecipeContext context, TaskQueues queues, TaskStore store, TaskQueueOptions options) {
        this.context = context;
        this.queues = queues;
        this.store = store;
        this.options = requireNonNull(options, "options");
    }

    @Override
    public String name() {
        return store.name();
    }

    @Override
    public void put(Bytes payload) throws InterruptedException {
        context.awaitChange("putting a task into " + this, LOOK_FIRST, () -> store.put(payload, options));
    }

    @Override
    public CompletableFuture<Void> putAsync(Bytes payload) {
        return context.onCallbackExecutor(store.put(payload, options));
    }

    @Override
    public Optional<TaskLease> take(Duration atMost) throws InterruptedException {
        requireNonNull(atMost, "atMost");
        context.ensureNotInEventLoop();
        try {
            return Optional.of(context.await(
                    atMost,
                    () -> queues.take(store, options, Runnable::run),
                    () -> new TimeoutExceededException("taking a task", atMost, "there was none")));
        } catch (TimeoutExceededException e) {
            return Optional.empty();
        }
    }

    @Override
    public CompletableFuture<TaskLease> takeAsync() {
        return queues.take(store, options, context.callbackExecutor()::executeNow);
    }

    @Override
    public View view() throws InterruptedException {
        return context.await("the tasks of " + this, store::view);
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
