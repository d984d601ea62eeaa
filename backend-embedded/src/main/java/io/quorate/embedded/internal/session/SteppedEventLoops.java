package io.quorate.embedded.internal.session;

import io.quorate.Subscription;
import io.quorate.spi.Ticker;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates event loops without threads, for sessions in virtual time. The driver, a simulation or a test, runs their
 * tasks one by one, in the order in which they arrived unless {@link #choose} says otherwise. The driver calls
 * {@link #runTimers} and {@link #runNext}. A subclass may override the protected methods to reorder or observe tasks.
 * Confined to the driver's thread.
 */
public class SteppedEventLoops implements ClosableEventLoop.Factory {

    private final Runnable onTask;
    private final Timers timers;

    /** The event loop of each task that waits. */
    private final List<EventLoop> ready = new ArrayList<>();

    /**
     * Creates a factory without event loops. {@code onTask} runs when a task was handed over, {@code onTimer} when a
     * timer is due before all others.
     */
    public SteppedEventLoops(Ticker ticker, Runnable onTask, Runnable onTimer) {
        this.onTask = onTask;
        this.timers = new Timers(ticker, due -> onTimer.run());
    }

    @Override
    public final ClosableEventLoop open(String name) {
        return new EventLoop(name);
    }

    /** Hands the tasks whose time has come over to their event loops; returns whether there were any. */
    public final boolean runTimers(long nowNanos) {
        return timers.run(nowNanos);
    }

    /** Returns in how many nanoseconds a timer is due, {@link Long#MAX_VALUE} if there is none. */
    public final long nanosToTimer(long nowNanos) {
        return timers.nanosToFirst(nowNanos);
    }

    /** Runs one task; returns whether it did. A nested call skips event loops that are in the middle of a task. */
    public final boolean runNext() {
        for (int left = ready.size(); left > 0; left--) {
            EventLoop next = ready.remove(choose(ready.size()));
            if (!next.running) {
                next.running = true;
                try {
                    run(next, next.tasks);
                } finally {
                    next.running = false;
                }
                return true;
            }
            ready.add(next);
        }
        return false;
    }

    /**
     * Returns the position of the waiting task whose event loop runs next, counted from 0. The tasks of one event loop
     * still keep their order.
     */
    protected int choose(int waiting) {
        return 0;
    }

    /** Removes the first task of an event loop, and runs it. An override must also remove exactly one. */
    protected void run(ClosableEventLoop eventLoop, Deque<Runnable> tasks) {
        tasks.remove().run();
    }

    /** Does what {@link ClosableEventLoop#runUntil} promises, for all event loops. */
    protected <T extends @Nullable Object> CompletableFuture<T> runUntil(
            Supplier<CompletableFuture<T>> operation, Duration atMost) {
        return operation.get();
    }

    private final class EventLoop implements ClosableEventLoop {

        private final String name;
        private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
        private boolean running;
        private boolean finishing;

        EventLoop(String name) {
            this.name = name;
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public boolean offer(Runnable task) {
            if (finishing) {
                return false;
            }
            // Call this before any change: the driver may throw here if the calling thread is the wrong one.
            onTask.run();
            tasks.add(task);
            ready.add(this);
            return true;
        }

        @Override
        public void finish(Runnable task) {
            offer(task);
            finishing = true;
        }

        @Override
        public Subscription schedule(Runnable task, Duration delay) {
            if (finishing) {
                throw over();
            }
            return timers.schedule(this::offer, task, delay);
        }

        @Override
        public <T extends @Nullable Object> CompletableFuture<T> runUntil(
                Supplier<CompletableFuture<T>> operation, Duration atMost) {
            return SteppedEventLoops.this.runUntil(operation, atMost);
        }

        @Override
        public Ticker ticker() {
            return timers.ticker;
        }

        @Override
        public boolean inEventLoop() {
            return running;
        }

        @Override
        public void join(long millis) {}
    }
}
