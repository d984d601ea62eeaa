package io.quorate.queue;

import static java.util.Objects.requireNonNull;

import io.quorate.BackendUnavailableException;
import io.quorate.Bytes;
import io.quorate.Subscription;
import io.quorate.TimeoutExceededException;
import io.quorate.queue.TakeRequest.Mode;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.Timer;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Implements {@link TaskQueue}, and adds the blocking and the timeouts. Writes and listings go to the
 * {@link TaskStore}. Requests for a task go to the client's only {@link TaskTaker} of this queue, which
 * {@link TaskQueues} finds.
 */
final class StoredTaskQueue implements TaskQueue {

    private static final String LOOK_FIRST = "look at the queue's view() before you repeat it";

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
        return context.changeAsync("putting a task into " + this, () -> store.put(payload, settings));
    }

    @Override
    public TaskLease take(Duration timeout) throws InterruptedException {
        requireNonNull(timeout, "timeout");
        boolean waits = timeout.compareTo(Duration.ZERO) > 0;
        Duration wait = waits ? Timer.capped(timeout) : Duration.ZERO;
        Duration limit = wait.plus(Timer.capped(context.operationTimeout()));
        TakeRequest request = new TakeRequest(settings, waits ? Mode.WAITING : Mode.UNCHECKED, Runnable::run);
        Subscription timer = waits ? context.schedule(wait, request::endWait) : () -> {};
        try (timer) {
            return context.await(limit, () -> queues.submit(store, request), () -> unanswered(limit));
        } catch (TimeoutExceededException e) {
            throw e.getCause() == null
                    ? new TimeoutExceededException("taking a task of " + this, timeout, "none arrived")
                    : e;
        }
    }

    private boolean isConnected() {
        Session session = context.openSession();
        return session != null && session.state() == SessionState.CONNECTED;
    }

    private TimeoutExceededException unanswered(Duration waited) {
        String reason = isConnected() ? "the backend did not answer" : "the backend is not connected";
        return new TimeoutExceededException(
                "taking a task of " + this, waited, new BackendUnavailableException(reason, null));
    }

    @Override
    public CompletableFuture<TaskLease> takeAsync() {
        return queues.submit(store, new TakeRequest(settings, Mode.WAITING, context.callbackExecutor()::executeNow));
    }

    @Override
    public View view() throws InterruptedException {
        return context.await("listing the tasks of " + this, store::view);
    }

    @Override
    public CompletableFuture<View> viewAsync() {
        return context.readAsync("listing the tasks of " + this, store::view);
    }

    @Override
    public boolean putBack(Task task) throws InterruptedException {
        return context.awaitChange("putting a task back into " + this, LOOK_FIRST, () -> store.putBack(task));
    }

    @Override
    public CompletableFuture<Boolean> putBackAsync(Task task) {
        return context.changeAsync("putting a task back into " + this, () -> store.putBack(task));
    }

    @Override
    public boolean delete(Task task) throws InterruptedException {
        return context.awaitChange("deleting a task of " + this, LOOK_FIRST, () -> store.delete(task));
    }

    @Override
    public CompletableFuture<Boolean> deleteAsync(Task task) {
        return context.changeAsync("deleting a task of " + this, () -> store.delete(task));
    }

    @Override
    public String toString() {
        return store.toString();
    }
}
