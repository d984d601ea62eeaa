package io.quorate.testing.junit;

import io.quorate.Subscription;
import io.quorate.embedded.internal.session.ClosableEventLoop;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An event loop that can be paused. During a pause, it keeps the tasks that are due, and runs them in order afterwards.
 * It does not stop a running task. Thread-safe.
 */
final class PausableEventLoop implements ClosableEventLoop {

    private final ClosableEventLoop eventLoop;
    private final ReentrantLock lock = new ReentrantLock();

    // Guarded by the lock.
    private final ArrayDeque<Runnable> kept = new ArrayDeque<>();
    private boolean paused;

    PausableEventLoop(ClosableEventLoop eventLoop) {
        this.eventLoop = eventLoop;
    }

    void pause() {
        lock.lock();
        try {
            paused = true;
        } finally {
            lock.unlock();
        }
    }

    void resume() {
        lock.lock();
        try {
            paused = false;
        } finally {
            lock.unlock();
        }
        eventLoop.offer(this::runKept);
    }

    private Runnable gated(Runnable task) {
        return () -> {
            keep(task);
            runKept();
        };
    }

    private void keep(Runnable task) {
        lock.lock();
        try {
            kept.add(task);
        } finally {
            lock.unlock();
        }
    }

    /** Runs the kept tasks on the event loop, until the next pause. */
    private void runKept() {
        boolean finished = false;
        try {
            for (Runnable task = next(); task != null; task = next()) {
                task.run();
            }
            finished = true;
        } finally {
            if (!finished) {
                // A task failed. Run the others nevertheless.
                eventLoop.offer(this::runKept);
            }
        }
    }

    private @Nullable Runnable next() {
        lock.lock();
        try {
            return paused ? null : kept.poll();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public boolean offer(Runnable task) {
        return eventLoop.offer(gated(task));
    }

    @Override
    public void finish(Runnable task) {
        // Finish the event loop only after the kept tasks.
        eventLoop.offer(gated(() -> eventLoop.finish(task)));
    }

    @Override
    public Subscription schedule(Runnable task, Duration delay) {
        AtomicBoolean cancelled = new AtomicBoolean();
        Subscription timer = eventLoop.schedule(
                gated(() -> {
                    if (!cancelled.get()) {
                        task.run();
                    }
                }),
                delay);
        return () -> {
            // The task may be among the kept ones.
            cancelled.set(true);
            timer.close();
        };
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> runUntil(
            Supplier<CompletableFuture<T>> operation, Duration atMost) {
        return eventLoop.runUntil(operation, atMost);
    }

    @Override
    public boolean willHelp() {
        return eventLoop.willHelp();
    }

    @Override
    public boolean inEventLoop() {
        return eventLoop.inEventLoop();
    }

    @Override
    public String name() {
        return eventLoop.name();
    }

    @Override
    public void join(long millis) throws InterruptedException {
        eventLoop.join(millis);
    }
}
