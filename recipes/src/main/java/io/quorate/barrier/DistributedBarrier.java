package io.quorate.barrier;

import io.quorate.OutcomeUnknownException;
import io.quorate.TimeoutExceededException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A barrier between processes: a fixed number of parties wait for each other, begin together, and end together. One
 * such phase is a round.
 *
 * <p><b>Either all parties enter or none.</b> If a party gives up, the others continue to wait for another one, each as
 * long as its own time limit. The first parties that wait enter; a surplus party waits for the next round. That begins
 * when all parties of the last one have left or are gone.
 *
 * <p>A party is an entry of the client's session. A party that waits survives a lost connection. If its session expires
 * or its entry is deleted, it lines up again at the end.
 *
 * <p>Safe for use by many threads, each of which can be a party. Blocking methods throw {@link IllegalStateException}
 * on an event loop.
 */
public interface DistributedBarrier {

    /** The most parties that a barrier can have, because one commit lets all of them enter. */
    int MAX_PARTIES = 100;

    /** Returns the name of the barrier. */
    String name();

    /**
     * Waits until all parties are there, and enters with them.
     *
     * @param atMost how long to wait. The call returns within this time even if the backend is down. The last quarter,
     *     but at most a second, is reserved for leaving the line, so that the answer is certain.
     * @return the place in the round; close it to end the phase together with the others
     * @throws TimeoutExceededException if the time is over; no party has entered with this one
     * @throws OutcomeUnknownException if the backend did not confirm in time that this party has left the line. If the
     *     others have entered, their round is broken.
     * @throws IllegalStateException if the parties do not agree on their number
     * @throws InterruptedException if the thread is interrupted while it waits. If the others have entered, their round
     *     is broken.
     */
    Arrival enter(Duration atMost) throws InterruptedException;

    /**
     * Enters without blocking, as {@link #enter} does. The future completes on the callback executor as soon as the
     * outcome is certain, which may be later than the time limit if the backend is down. Cancelling it gives up; if the
     * others have entered, their round is broken.
     */
    CompletableFuture<Arrival> enterAsync(Duration atMost);

    /**
     * Enters, runs a task on this thread, and waits until the tasks of all parties have ended. If the task throws, the
     * round is {@linkplain Arrival#abandon() abandoned} without waiting.
     *
     * @param atMost how long to wait for the others, before the task and again after it
     * @throws TimeoutExceededException if the time is over, before the task or after it
     * @throws RoundBrokenException if another party did not end its task
     * @throws InterruptedException if the thread is interrupted while it waits, before the task or after it
     */
    default void run(Duration atMost, Runnable task) throws InterruptedException {
        Arrival arrival = enter(atMost);
        try {
            task.run();
        } catch (Throwable e) {
            arrival.abandon();
            throw e;
        }
        arrival.leave(atMost);
    }
}
