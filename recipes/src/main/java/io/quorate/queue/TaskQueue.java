package io.quorate.queue;

import static io.quorate.internal.Printable.printable;

import io.quorate.BackendUnavailableException;
import io.quorate.Bytes;
import io.quorate.Key;
import io.quorate.OutcomeUnknownException;
import io.quorate.TimeoutExceededException;
import io.quorate.TooLargeException;
import io.quorate.internal.Printable;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A bounded queue of tasks. One consumer at a time works on a task, and a task stays in the queue until its consumer
 * reports that it is done.
 *
 * <p><b>This is not a message queue</b>, see the {@linkplain io.quorate.queue package}.
 *
 * <p>If a consumer crashes, is cut off or gives a task back, another one gets the task. A task can therefore be worked
 * on more than once. Only a result that is committed together with the {@linkplain TaskLease#done(io.quorate.Commit)
 * removal of the task} is stored exactly once.
 *
 * <p>Consumers take the oldest task that is free. A task that has failed repeatedly waits for its
 * {@linkplain TaskQueueOptions.Builder#retryDelay delay}, and younger tasks overtake it meanwhile.
 *
 * <p>Safe for use by many threads. Blocking methods must not be called on an event loop and throw
 * {@link IllegalStateException} there.
 */
public interface TaskQueue {

    /** The most tasks in a queue, including those that are worked on or set aside. */
    int MAX_TASKS = 1_000;

    /** The most bytes in the payload of a task. */
    int MAX_PAYLOAD_BYTES = 16 * 1024;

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
     * does not remove the task.
     *
     * <p>Two tasks can change places if the second one is put before the first future has completed.
     */
    CompletableFuture<Void> putAsync(Bytes payload);

    /**
     * Takes a task, and waits for one at most for the given time. Waiting costs the backend nothing.
     *
     * @param atMost how long to wait, including the round trips to the backend. If it is shorter than those, the result
     *     is empty although there are tasks
     * @return the task, or empty if the time is over: there was none, or the backend did not answer
     * @throws BackendUnavailableException if no session could be opened, or the backend takes no writes; no task was
     *     taken
     * @throws InterruptedException if the thread is interrupted while it waits; no task was taken
     */
    Optional<TaskLease> take(Duration atMost) throws InterruptedException;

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

    /** Does the same as {@link #putBack} without blocking. The future completes on the callback executor. */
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
     * @param since when the task was put, taken, given back or put back, by the backend's wall clock; for display
     * @param consumer the owner name of the client that works on it, if any
     */
    record Task(Key key, Bytes payload, int deliveries, Instant since, Optional<String> consumer) {

        /** Escapes foreign text in the owner name. */
        public Task {
            consumer = consumer.map(owner -> printable(owner));
        }

        @Override
        public String toString() {
            return Printable.describe(this);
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
}
