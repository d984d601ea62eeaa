package io.quorate.queue;

import static io.quorate.spi.kit.BackendText.printable;
import static java.util.Objects.requireNonNull;

import io.quorate.BackendUnavailableException;
import io.quorate.Bytes;
import io.quorate.Incubating;
import io.quorate.Key;
import io.quorate.OutcomeUnknownException;
import io.quorate.SessionClosedException;
import io.quorate.TimeoutExceededException;
import io.quorate.TooLargeException;
import io.quorate.Watcher;
import io.quorate.queue.internal.StoredTask;
import io.quorate.recipe.CachingWatcher;
import io.quorate.recipe.Projection;
import io.quorate.recipe.RecipeHost;
import io.quorate.spi.kit.BackendText;
import io.quorate.spi.kit.Bounds;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;

/**
 * A bounded queue of tasks. One consumer at a time works on a task, and a task stays in the queue until its consumer
 * reports that it is done.
 *
 * <p><b>This is not a message queue</b>, see the {@linkplain io.quorate.queue package}.
 *
 * <p>If a consumer crashes, is cut off or returns a task, another one gets the task. A task can therefore be worked on
 * more than once. Only a result that is committed together with the {@linkplain TaskLease#done(io.quorate.Commit)
 * removal of the task} is stored exactly once.
 *
 * <p>Consumers take the oldest task that is free. A task that has failed repeatedly waits for its
 * {@linkplain Builder#retryDelay delay}, and younger tasks overtake it meanwhile.
 *
 * <p>Safe for use by many threads. Blocking methods must not be called on an event loop and throw
 * {@link IllegalStateException} there.
 */
@Incubating
public interface TaskQueue {

    /** The most tasks in a queue, including those that are worked on or set aside. */
    int MAX_TASKS = 1_000;

    /** The most bytes in the payload of a task. */
    int MAX_PAYLOAD_BYTES = 16 * 1024;

    /** The key above all task queues. */
    Key ROOT = Key.of("/tasks");

    /**
     * Returns a builder with the defaults.
     *
     * @param name the name of the queue, which all clients on the same backend and namespace share
     */
    static Builder builder(String name) {
        return new Builder(name);
    }

    /**
     * Watches all task queues that have tasks or consumers, by their names. For tools.
     *
     * @throws SessionClosedException if the client is closed
     */
    static Watcher<SortedMap<String, TaskQueueSnapshot>> watchAll(RecipeHost host) {
        return CachingWatcher.start(
                host, "all task queues", ROOT.toString(), ROOT, Projection.byName(ROOT, TaskQueueProjection::new));
    }

    /** Returns the name of the queue. */
    String name();

    /**
     * Adds a task at the end.
     *
     * @param payload any bytes, at most {@value #MAX_PAYLOAD_BYTES}
     * @throws TooLargeException if the payload is larger; nothing was sent
     * @throws TaskQueueFullException if there is no room; the task was not added
     * @throws OutcomeUnknownException if the task may be in the queue, once, because the backend did not confirm it in
     *     time
     * @throws InterruptedException if the thread is interrupted while it waits; the task may be in the queue
     */
    void put(Bytes payload) throws InterruptedException;

    /**
     * Adds a task as {@link #put} does, without blocking. The future completes on the callback executor. Cancelling it
     * prevents the addition only if that was not sent yet.
     *
     * <p>Two tasks can change places if the second one is put before the first future has completed.
     */
    CompletableFuture<Void> putAsync(Bytes payload);

    /**
     * Takes a task, and waits for one at most for the given time. Waiting costs the backend nothing.
     *
     * <p>The timeout limits only the wait for a task to arrive, so the call delivers an available task however short it
     * is. When the time is over, one read confirms that there is no task. If the backend does not answer, the call
     * fails one operation timeout after the timeout.
     *
     * @param timeout how long to wait; zero or less takes only a task that is available now
     * @throws TimeoutExceededException without a cause if there was no task, and with a
     *     {@link BackendUnavailableException} as its cause if the backend did not answer
     * @throws BackendUnavailableException if no session could be opened, or the backend takes no writes; no task was
     *     taken
     * @throws SessionClosedException if the client is closed
     * @throws InterruptedException if the thread is interrupted while it waits; no task was taken
     */
    TaskLease take(Duration timeout) throws InterruptedException;

    /**
     * Takes a task as {@link #take} does, but returns empty if there was no task.
     *
     * @throws TimeoutExceededException if the backend did not answer
     * @throws BackendUnavailableException if no session could be opened, or the backend takes no writes; no task was
     *     taken
     * @throws SessionClosedException if the client is closed
     * @throws InterruptedException if the thread is interrupted while it waits; no task was taken
     */
    default Optional<TaskLease> poll(Duration timeout) throws InterruptedException {
        try {
            return Optional.of(take(timeout));
        } catch (TimeoutExceededException e) {
            if (e.getCause() != null) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /**
     * Takes a task without blocking, and waits for one as long as it takes. The future completes on the callback
     * executor.
     *
     * <p>To give up, cancel this future, or complete it in another way, such as {@code orTimeout}. A task that arrives
     * later goes back to the queue.
     */
    CompletableFuture<TaskLease> takeAsync();

    /**
     * Asks the backend for all tasks at this moment.
     *
     * @throws TimeoutExceededException if the backend did not answer within the operation timeout of the client
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    View view() throws InterruptedException;

    /** Asks for all tasks without blocking. The future completes on the callback executor. */
    CompletableFuture<View> viewAsync();

    /**
     * Offers a task that was set aside to the consumers again. Its deliveries count from zero.
     *
     * @param task one of {@link View#setAside()}
     * @return false if the task has changed since the view, or a consumer has it; nothing happened then
     * @throws OutcomeUnknownException if the backend did not confirm it in time
     * @throws InterruptedException if the thread is interrupted while it waits; it may have happened
     */
    boolean putBack(Task task) throws InterruptedException;

    /** Puts a task back as {@link #putBack} does, without blocking. The future completes on the callback executor. */
    CompletableFuture<Boolean> putBackAsync(Task task);

    /**
     * Removes a task. A consumer that works on it can no longer finish it.
     *
     * @param task one of a {@link View}
     * @return false if the task has changed since the view; nothing happened then
     * @throws OutcomeUnknownException if the backend did not confirm it in time
     * @throws InterruptedException if the thread is interrupted while it waits; it may have happened
     */
    boolean delete(Task task) throws InterruptedException;

    /** Removes a task as {@link #delete} does, without blocking. The future completes on the callback executor. */
    CompletableFuture<Boolean> deleteAsync(Task task);

    /**
     * A task as of a {@link View}.
     *
     * @param key the entry that stands for the task; each change of the task gives it another one
     * @param payload the payload
     * @param deliveries how often consumers have received the task
     * @param since when the task was put, taken, returned or put back, by the backend's wall clock; for display
     * @param consumer the owner name of the client that works on it, if any
     */
    record Task(Key key, Bytes payload, int deliveries, Instant since, Optional<String> consumer) {

        /** Escapes foreign text in the owner name. */
        public Task {
            consumer = consumer.map(owner -> printable(owner));
        }

        /** Returns the id, which stays the same when the task changes. A {@link TaskQueueSnapshot} shows it, too. */
        public String id() {
            return StoredTask.idOf(key);
        }

        @Override
        public String toString() {
            return BackendText.describe(this);
        }
    }

    /**
     * All tasks of a queue at one moment, each list with the oldest first.
     *
     * @param waiting the tasks that wait for a consumer, or for the end of their delay
     * @param taken the tasks that consumers work on
     * @param setAside the tasks that were delivered too often without success. No consumer gets them
     */
    record View(List<Task> waiting, List<Task> taken, List<Task> setAside) {

        /** Copies the lists. */
        public View {
            waiting = List.copyOf(waiting);
            taken = List.copyOf(taken);
            setAside = List.copyOf(setAside);
        }
    }

    /**
     * Builds a {@link TaskQueue}. The capacity and the number of deliveries apply to the tasks that this client puts,
     * the other settings to the tasks that it takes.
     *
     * <p>A setter throws {@link IllegalArgumentException} for a value out of its range. Reusable, but not thread-safe.
     */
    final class Builder {

        private static final Duration MAX_DELAY = Duration.ofDays(1);
        private static final Duration MAX_TIMEOUT = Duration.ofDays(365);

        private final String name;
        private int capacity = MAX_TASKS;
        private int maxDeliveries = 30;
        private Duration firstRetryDelay = Duration.ofSeconds(1);
        private Duration longestRetryDelay = Duration.ofSeconds(30);
        private Optional<Duration> processingTimeout = Optional.empty();

        private Builder(String name) {
            this.name = requireNonNull(name, "name");
        }

        /**
         * Sets how many tasks the queue can have; 1 to {@value TaskQueue#MAX_TASKS}, which is the default. Use the same
         * number in all clients that put tasks.
         */
        public Builder capacity(int value) {
            this.capacity = Bounds.requireBetween("the capacity", value, 1, MAX_TASKS);
            return this;
        }

        /**
         * Sets after how many failed deliveries a task is set aside; 1 to 1,000, and 30 by default. With the default
         * delays, a task that always fails is set aside after 12 minutes.
         *
         * <p>The first failure of a task always counts. Further ones do not while their consumer finishes no task at
         * all, and others do or have not tried this task yet. So a broken instance can get a good task set aside only
         * if this value is 1, if the other consumers finish no task for an hour, or if it keeps restarting.
         */
        public Builder maxDeliveries(int value) {
            this.maxDeliveries = Bounds.requireBetween("the number of deliveries", value, 1, StoredTask.MAX_DELIVERIES);
            return this;
        }

        /**
         * Sets how long a task waits that has failed on this client. After its first failure, a task is delivered again
         * at once. After the second one it waits for the first delay, which then doubles with each failure. The delay
         * applies to all consumers. It counts down only while a consumer is running, so choose a short delay if your
         * consumers are short-lived.
         *
         * @param first 0 to 1 day, in whole milliseconds; 1 second by default. With 0, a task never waits
         * @param longest the first delay to 1 day; 30 seconds by default
         */
        public Builder retryDelay(Duration first, Duration longest) {
            Bounds.requireBetween("the first retry delay", first, Duration.ZERO, MAX_DELAY);
            this.longestRetryDelay = Bounds.requireBetween("the longest retry delay", longest, first, MAX_DELAY);
            this.firstRetryDelay = first;
            return this;
        }

        /**
         * Sets how long this client may keep a task; 1 millisecond to 365 days, no limit by default. After that the
         * lease is lost with the cause {@code DEADLINE_PASSED}, and the delivery has failed. The thread that works on
         * the task is not interrupted.
         */
        public Builder processingTimeout(Duration value) {
            this.processingTimeout = Optional.of(
                    Bounds.requireBetween("the processing timeout", value, Duration.ofMillis(1), MAX_TIMEOUT));
            return this;
        }

        /**
         * Returns the queue. Sends no request.
         *
         * @throws io.quorate.InvalidKeyException if the name breaks the grammar of keys
         * @throws SessionClosedException if the client is closed
         */
        public TaskQueue build(RecipeHost host) {
            return new StoredTaskQueue(
                    host.context(),
                    name,
                    new TaskQueueSettings(
                            capacity, maxDeliveries, firstRetryDelay, longestRetryDelay, processingTimeout));
        }
    }
}
