package io.quorate.embedded.internal.member;

import io.quorate.embedded.internal.transport.Driving;
import io.quorate.internal.EscapingLogger;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Drives the members of one process and the sessions that they serve, on its own thread and on threads that wait for a
 * result.
 *
 * <p>The thread that holds the loop's lock does the work. A thread that has made work and waits for the outcome
 * {@linkplain #help helps}: if the lock is free, it does all waiting work, also that of others, and wakes no other
 * thread (Hendler, Incze, Shavit, Tzafrir: "Flat Combining and the Synchronization-Parallelism Tradeoff", SPAA 2010). A
 * thread that does not wait {@linkplain #wakeUp wakes} the loop's thread, which also runs the ticks and timers.
 *
 * <p>A thread that is about to make more work {@linkplain #promiseHelp promises} to help afterwards. Until then the
 * work gathers, and one running thread does all of it, instead of a thread that is woken for each piece. A promise
 * expires after a moment, because the thread may be delayed.
 *
 * <p>No work is lost between them: a thread signals after it has made work, and the lock holder checks for a signal
 * after unlocking.
 *
 * <p>The loop does not catch up on missed ticks. Otherwise, after a pause of this process, the members would take each
 * other for silent.
 *
 * <p>Thread-safe.
 */
public final class EnsembleLoop implements Runnable, Driving {

    private static final Logger log = EscapingLogger.of(EnsembleLoop.class);

    /** How often a helper looks for more work before it leaves the rest to the loop's thread. */
    private static final int HELPING_ITERATIONS = 64;

    /**
     * How many iterations of work the loop's thread, or a helper with other duties, does before it checks the clock.
     */
    private static final int ITERATIONS_PER_LOOK = 4;

    /** How long the thread leaves background work to helpers. */
    private static final long BACKGROUND_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /** A timer wakes the thread only if it is due this much earlier. Two readings of the clock always differ. */
    private static final long TIMER_SLACK_NANOS = TimeUnit.MICROSECONDS.toNanos(50);

    /** How long other threads rely on a promise to help. */
    private static final long PROMISE_NANOS = TimeUnit.MICROSECONDS.toNanos(200);

    /** The work of a loop. The thread that holds the loop's lock calls all methods. */
    public interface Work {

        /** Does all waiting work; returns whether there was any. */
        boolean runOnce();

        /** Does a small piece of background work; returns whether there is more. */
        default boolean runInBackground() {
            return false;
        }

        /** Lets a tick pass. */
        void tick();

        /** Returns in how many nanoseconds a timer is due, {@link Long#MAX_VALUE} if there is none. */
        long nanosToTimer();

        /** Halts the members because errors repeat, and reports why. Called again for each further error. */
        default void halt(Error cause) {}

        /** Returns whether the thread may end. */
        boolean isDone();
    }

    private final Work work;
    private final long tickNanos;
    private final LongSupplier monotonicNanos;
    private final Thread thread;
    private final AtomicBoolean started = new AtomicBoolean();
    private final ReentrantLock driving = new ReentrantLock();

    /** Whether there may be work that no thread has seen. */
    private volatile boolean signalled = true;

    private volatile boolean asleep;

    /** When the thread will read the clock again. */
    private volatile long wakesAt;

    /** Until when other threads rely on a promise to help. */
    private volatile long promisedUntil;

    // The lock guards the remaining fields.
    private final RepeatedErrors errors;
    private long nextTick;

    /** Whether a helper has run since the loop's thread last considered background work. */
    private boolean helped;

    /** Whether any thread has done regular work since then. */
    private boolean worked;

    /** Whether background work remains. */
    private boolean hasMore;

    /** Creates a loop whose thread is not started. */
    public EnsembleLoop(String name, Work work, long tickNanos, LongSupplier monotonicNanos) {
        this.work = work;
        this.tickNanos = tickNanos;
        this.monotonicNanos = monotonicNanos;
        this.errors = new RepeatedErrors(tickNanos);
        this.nextTick = monotonicNanos.getAsLong() + tickNanos;
        this.wakesAt = nextTick;
        this.promisedUntil = nextTick - tickNanos;
        this.thread = new Thread(this, name);
        thread.setDaemon(true);
    }

    /** Starts the thread. Idempotent. */
    public void start() {
        if (started.compareAndSet(false, true)) {
            try {
                thread.start();
            } catch (Throwable e) {
                // The process may be able to start threads again when the next caller comes.
                started.set(false);
                throw e;
            }
        }
    }

    /** Announces work after it was made. The caller must {@link #help} afterwards. */
    public void signal() {
        if (!signalled) {
            signalled = true;
        }
    }

    /** Announces work after it was made, and lets another thread do it. Called by any thread. */
    public void wakeUp() {
        signal();
        // Unpark only if no other thread will see the work. The lock holder checks again after unlocking, and so does a
        // thread that promised to help.
        if (asleep && !driving.isLocked() && !isHelpPromised()) {
            LockSupport.unpark(thread);
        }
    }

    /** Makes sure that the thread wakes before a timer is due. Called by any thread. */
    public void wakeBy(long nanos) {
        if (asleep && wakesAt - nanos > TIMER_SLACK_NANOS) {
            LockSupport.unpark(thread);
        }
    }

    /** Returns whether work may wait while no thread does any. */
    public boolean needsHelp() {
        return signalled && !driving.isLocked();
    }

    /** Does the announced work unless another thread does it. Called by any thread that holds no lock of the work. */
    public void help() {
        help(HELPING_ITERATIONS, false);
    }

    /**
     * Promises that a thread of this process will {@linkplain #helpAsPromised help} as soon as it has finished its
     * present task. Called by any thread.
     */
    @Override
    public void promiseHelp() {
        promisedUntil = monotonicNanos.getAsLong() + PROMISE_NANOS;
    }

    /** Keeps a promise: helps until no work waits or a thread promises again. */
    public void helpAsPromised() {
        promisedUntil = monotonicNanos.getAsLong();
        help(HELPING_ITERATIONS, true);
    }

    /**
     * Keeps the promise of a thread that has other duties: helps for a few iterations and leaves the rest to the loop's
     * thread.
     */
    @Override
    public void helpBriefly() {
        promisedUntil = monotonicNanos.getAsLong();
        help(ITERATIONS_PER_LOOK, true);
    }

    private boolean isHelpPromised() {
        return monotonicNanos.getAsLong() - promisedUntil < 0;
    }

    private void help(int iterations, boolean untilPromised) {
        while (signalled && driving.tryLock()) {
            boolean finished;
            boolean foundMore;
            try {
                finished = drive(iterations, untilPromised) && !work.isDone();
                boolean hadMore = hasMore;
                runInBackground();
                foundMore = hasMore && !hadMore;
                helped = true;
            } finally {
                driving.unlock();
            }
            if (foundMore) {
                // The loop's thread would leave the new background work until the next tick.
                LockSupport.unpark(thread);
            }
            if (!finished) {
                signal();
                if (!untilPromised || !isHelpPromised()) {
                    LockSupport.unpark(thread);
                }
                return;
            }
        }
    }

    /**
     * Does the work, lets a tick pass if one is due, and updates {@link #wakesAt}. Returns whether the loop's thread
     * may sleep until the wake-up that it had planned.
     *
     * @param untilPromised whether to leave the remaining work to another thread as soon as that promises to help
     */
    private boolean drive(int iterations, boolean untilPromised) {
        boolean idle = runUntilIdle(iterations, untilPromised);
        long now = monotonicNanos.getAsLong();
        if (now - nextTick >= 0) {
            nextTick = now + tickNanos;
            try {
                work.tick();
            } catch (Throwable e) {
                continueAfter(e);
            }
            idle &= runUntilIdle(iterations, untilPromised);
        }
        long wakes = now + Math.min(nextTick - now, Math.max(1, work.nanosToTimer()));
        // The loop's thread would wake too late if the work has set an earlier timer. A helper then wakes it.
        boolean late = wakesAt - wakes > TIMER_SLACK_NANOS;
        if (late || Thread.currentThread() == thread) {
            wakesAt = idle ? wakes : now;
        }
        return idle && !late;
    }

    private void runInBackground() {
        try {
            hasMore = work.runInBackground();
        } catch (Throwable e) {
            continueAfter(e);
            hasMore = false;
        }
    }

    /**
     * No failure may end the loop's thread, or keep a caller that helps from its result: all members and sessions
     * depend on it. If errors repeat, the members halt, and the loop continues so that they and the sessions can end.
     */
    private void continueAfter(Throwable failure) {
        try {
            if (failure instanceof Error error && errors.add(monotonicNanos.getAsLong())) {
                work.halt(error);
            } else {
                log.error("{} continues after a failure", thread.getName(), failure);
            }
        } catch (Throwable again) {
            // There is not even memory for the report. The next error tries again.
        }
    }

    /**
     * Does a piece of background work on the loop's thread unless helpers have done some. After other work the thread
     * pauses for a moment, because a caller that finds the lock taken has to wait for another thread.
     *
     * @return the longest time that the thread may sleep afterwards, in nanoseconds
     */
    private long runInBackgroundUnlessHelped() {
        if (!helped || !hasMore) {
            runInBackground();
        }
        long pause = helped || worked ? BACKGROUND_PAUSE_NANOS : 0;
        helped = false;
        worked = false;
        return hasMore ? pause : Long.MAX_VALUE;
    }

    /** Does the work; returns whether all of it was done. */
    private boolean runUntilIdle(int iterations, boolean untilPromised) {
        for (int iteration = 0; iteration < iterations; iteration++) {
            signalled = false;
            try {
                if (!work.runOnce()) {
                    return true;
                }
            } catch (Throwable e) {
                // Members catch their own failures, so the sessions' side has a defect. The next tick does the rest,
                // so that a lasting failure does not keep the thread busy.
                continueAfter(e);
                return true;
            }
            worked = true;
            // Iterations may be long, and the other members wait for the heartbeat of a tick.
            boolean tickIsDue =
                    (iteration + 1) % ITERATIONS_PER_LOOK == 0 && monotonicNanos.getAsLong() - nextTick >= 0;
            if (tickIsDue || (untilPromised && isHelpPromised())) {
                signal();
                return false;
            }
        }
        return false;
    }

    /** Waits for the thread to end. */
    public void join(long millis) throws InterruptedException {
        thread.join(millis);
    }

    @Override
    public void run() {
        while (true) {
            long pause = Long.MAX_VALUE;
            // A helper that holds the lock also runs the ticks. Waiting for the lock would hold up all helpers.
            if (driving.tryLock()) {
                try {
                    drive(ITERATIONS_PER_LOOK, true);
                    if (work.isDone()) {
                        return;
                    }
                    pause = runInBackgroundUnlessHelped();
                } finally {
                    driving.unlock();
                }
            } else {
                signal();
            }
            sleep(pause);
        }
    }

    private void sleep(long atMost) {
        asleep = true;
        long now = monotonicNanos.getAsLong();
        long pause = Math.min(wakesAt - now, atMost);
        if (signalled) {
            // The lock holder checks again after unlocking, and so does a promised helper. Sleep briefly in case
            // neither does.
            pause = driving.isLocked() ? tickNanos / 4 : promisedUntil - now;
        }
        if (pause > 0) {
            LockSupport.parkNanos(work, pause);
        }
        asleep = false;
        // Clear an interrupt, which would make every later park return at once.
        Thread.interrupted();
    }

    @Override
    public String toString() {
        return thread.getName() + " (tick " + TimeUnit.NANOSECONDS.toMillis(tickNanos) + " ms)";
    }

    /** Returns the thread's name, or {@code null} once it has ended. */
    public @Nullable String liveThread() {
        return thread.isAlive() ? thread.getName() : null;
    }
}
