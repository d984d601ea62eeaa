package io.quorate;

import io.quorate.spi.internal.EscapingLogger;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;

/**
 * Runs a burst of short tasks on few threads of a pool, and still lets no task wait for one that blocks.
 *
 * <p>A cached pool wakes or starts a thread for each task, which takes longer than most callbacks do. Here tasks wait in a queue, and one thread at a
 * time is on its way to it. A thread that takes a task and leaves others behind first calls the next thread. Go's scheduler wakes its threads in the same way.
 *
 * <p>If the pool has no further thread, the waiting tasks run one after the other. Safe for use by many threads.
 */
final class RelayExecutor implements Executor {

    private static final Logger log = EscapingLogger.of(RelayExecutor.class);

    private final Executor pool;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    /** How many threads are on their way to the queue. It may be too small, but never too large: a thread counts only after the pool has accepted the call. */
    private final AtomicInteger coming = new AtomicInteger();

    /** Creates it on top of a pool that runs each task at once, or refuses it. */
    RelayExecutor(Executor pool) {
        this.pool = pool;
    }

    /** Runs a task soon. Throws what the pool throws if it has no thread for the task. */
    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        try {
            if (coming.get() <= 0) {
                callThread();
            }
        } catch (Throwable e) {
            if (tasks.remove(task)) {
                throw e;
            }
        }
    }

    /** Calls a thread for each waiting task, because the pool will soon refuse further calls. */
    void beforeShutdown() {
        for (int waiting = tasks.size(); waiting > 0; waiting--) {
            callThreadForOthers();
        }
    }

    private void callThread() {
        pool.execute(this::runTasks);
        coming.incrementAndGet();
    }

    private void callThreadForOthers() {
        try {
            if (!tasks.isEmpty()) {
                callThread();
            }
        } catch (Throwable e) {
            log.debug("No further callback thread is available; callbacks run one after the other", e);
        }
    }

    private void runTasks() {
        coming.decrementAndGet();
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            if (coming.get() <= 0) {
                callThreadForOthers();
            }
            try {
                task.run();
            } catch (Throwable e) {
                log.error("A callback threw; the others continue", e);
            }
            // An interrupt was meant for the task that has ended.
            Thread.interrupted();
        }
    }
}
