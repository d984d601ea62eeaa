package io.quorate.internal.queue;

import static java.util.Objects.requireNonNull;

import io.quorate.Bytes;
import io.quorate.TimeoutExceededException;
import io.quorate.internal.Await;
import io.quorate.internal.Client;
import io.quorate.queue.TaskLease;
import io.quorate.queue.TaskQueue;
import io.quorate.queue.TaskQueueOptions;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A task queue whose tasks are entries. */
final class StoredTaskQueue implements TaskQueue {

    private static final String LOOK_FIRST = "look at the queue's view() before you repeat it";

    private final Client client;
    private final TaskQueues queues;
    private final TaskStore store;
    private final TaskQueueOptions options;

    StoredTaskQueue(Client client, TaskQueues queues, TaskStore store, TaskQueueOptions options) {
        this.client = client;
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
        client.change(() -> store.put(payload, options), "putting a task into " + this, LOOK_FIRST);
    }

    @Override
    public CompletableFuture<Void> putAsync(Bytes payload) {
        return client.handedOver(store.put(payload, options));
    }

    @Override
    public Optional<TaskLease> take(Duration atMost) throws InterruptedException {
        requireNonNull(atMost, "atMost");
        client.refuseToWaitOnLane();
        try {
            return Optional.of(Await.within(
                    atMost,
                    client.sessions(),
                    () -> queues.take(store, options, Runnable::run),
                    "taking a task",
                    () -> "there was none"));
        } catch (TimeoutExceededException e) {
            return Optional.empty();
        }
    }

    @Override
    public CompletableFuture<TaskLease> takeAsync() {
        return queues.take(store, options, client.callbackExecutor()::executeNow);
    }

    @Override
    public View view() throws InterruptedException {
        return client.ask(store::view, "the tasks of " + this);
    }

    @Override
    public CompletableFuture<View> viewAsync() {
        return client.handedOver(store.view());
    }

    @Override
    public boolean putBack(Task task) throws InterruptedException {
        return client.change(() -> store.putBack(task), "putting a task back into " + this, LOOK_FIRST);
    }

    @Override
    public CompletableFuture<Boolean> putBackAsync(Task task) {
        return client.handedOver(store.putBack(task));
    }

    @Override
    public boolean delete(Task task) throws InterruptedException {
        return client.change(() -> store.delete(task), "deleting a task of " + this, LOOK_FIRST);
    }

    @Override
    public CompletableFuture<Boolean> deleteAsync(Task task) {
        return client.handedOver(store.delete(task));
    }

    @Override
    public String toString() {
        return store.toString();
    }
}
