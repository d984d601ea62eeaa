package io.quorate.barrier;

import static java.util.Objects.requireNonNull;

import io.quorate.Incubating;
import io.quorate.Key;
import io.quorate.OutcomeUnknownException;
import io.quorate.SessionClosedException;
import io.quorate.TimeoutExceededException;
import io.quorate.recipe.RecipeHost;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A barrier between processes: a fixed number of parties wait for each other, begin together, and end together. One
 * such phase is a round.
 *
 * <p><b>Either all parties enter or none.</b> If a party gives up, the others continue to wait for another one, each as
 * long as its own timeout. The first parties that wait enter; a surplus party waits for the next round. That begins
 * when all parties of the last one have left or are gone.
 *
 * <p>A party is an entry of the client's session. A party that waits survives a lost connection. If its session expires
 * or its entry is deleted, it joins the queue again at the end.
 *
 * <p>Safe for use by many threads, each of which can be a party. Blocking methods throw {@link IllegalStateException}
 * on an event loop.
 */
@Incubating
public interface DistributedBarrier {

    /** The most parties that a barrier can have, because one commit lets all of them enter. */
    int MAX_PARTIES = 100;

    /** The key above all barriers. */
    Key ROOT = Key.of("/barriers");

    /**
     * Returns the barrier of the given name, which all clients on the same backend and namespace share.
     *
     * @param parties how many parties enter together, 1 to {@value #MAX_PARTIES}; the same for all clients
     * @throws IllegalArgumentException if the number of parties is out of its range
     * @throws SessionClosedException if the client is closed
     */
    static DistributedBarrier of(RecipeHost host, String name, int parties) {
        return new QueueBarrier(host.context(), name, parties);
    }

    /** Returns the name of the barrier. */
    String name();

    /**
     * Waits until all parties are there, and enters with them.
     *
     * @param timeout how long to wait. The call returns within this time even if the backend is down. The last quarter,
     *     but at most a second, is reserved for giving up, so that the answer is certain. A timeout below 100
     *     milliseconds limits only the wait for the others, and the round trips may take up to the operation timeout.
     *     So the last party can enter with a timeout of zero.
     * @return this party in the round; call {@link Arrival#leave} when its work has succeeded, and always close it
     * @throws SessionClosedException if the client is closed
     * @throws TimeoutExceededException if the time is over; no party has entered with this one
     * @throws OutcomeUnknownException if the backend did not confirm in time that this party has given up. If the
     *     others have entered, their round is broken.
     * @throws IllegalStateException if the parties do not agree on their number
     * @throws InterruptedException if the thread is interrupted while it waits. If the others have entered, their round
     *     is broken.
     */
    Arrival enter(Duration timeout) throws InterruptedException;

    /**
     * Enters without blocking, as {@link #enter} does. The future completes on the callback executor as soon as the
     * outcome is certain, and at most an operation timeout after the timeout. Cancelling it gives up; if the others
     * have entered, their round is broken.
     */
    CompletableFuture<Arrival> enterAsync(Duration timeout);

    /**
     * Enters, runs a task on this thread, and waits until the tasks of all parties have ended. If the task throws, the
     * round is broken.
     *
     * @param timeout how long to wait for the others, before the task and again after it
     * @throws TimeoutExceededException if the time is over, before the task or after it
     * @throws RoundBrokenException if another party did not end its task
     * @throws InterruptedException if the thread is interrupted while it waits, before the task or after it
     */
    default void run(Duration timeout, Runnable task) throws InterruptedException {
        requireNonNull(task, "task");
        try (Arrival arrival = enter(timeout)) {
            task.run();
            arrival.leave(timeout);
        }
    }
}
