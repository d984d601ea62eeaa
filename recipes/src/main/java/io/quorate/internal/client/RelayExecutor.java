package io.quorate.internal.client;

import io.quorate.internal.EscapingLogger;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;

/**
 * Runs a burst of short tasks on few threads of a pool, and still lets no task wait for one that blocks.
 *
 * <p>A cached pool wakes or starts a thread for each task, which takes longer than most callbacks do. Here tasks wait
 * in a queue, and a new task needs no worker of its own while another worker is about to start. A worker that takes a
 * task and leaves others in the queue first submits the next worker. Go's scheduler wakes its threads in the same way.
 * Safe for use by many threads.
 */
final class RelayExecutor implements Executor {

    private static final Logger log = EscapingLogger.of(RelayExecutor.class);

    private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

    private final Executor pool;
    private final Delays delays;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    /**
     * A lower bound on the workers that the pool has accepted and not started. It is negative if a worker starts before
     * its submitter has counted it.
     */
    private final AtomicInteger pendingWorkers = new AtomicInteger();

    private final AtomicBoolean retrying = new AtomicBoolean();
    private volatile boolean closing;

    /**
     * Creates an executor without tasks.
     *
     * @param pool runs each worker at once, or refuses it
     * @param delays waits before a refused worker is submitted again
     */
    RelayExecutor(Executor pool, Delays delays) {
        this.pool = pool;
        this.delays = delays;
    }

    /**
     * Runs a task soon. If the task needs a worker and the pool refuses that, this throws the pool's exception and the
     * task never runs.
     */
    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        try {
            if (closing || pendingWorkers.get() <= 0) {
                submitWorker();
            }
        } catch (Throwable e) {
            if (tasks.remove(task)) {
                throw e;
            }
        }
    }

    /** Gives each waiting or later task a worker of its own, because the pool will soon refuse further ones. */
    void beforeShutdown() {
        closing = true;
        for (int waiting = tasks.size(); waiting > 0; waiting--) {
            submitWorkerIfTasksWait();
        }
    }

    private void submitWorker() {
        pool.execute(this::work);
        pendingWorkers.incrementAndGet();
    }

    private void submitWorkerIfTasksWait() {
        try {
            if (!tasks.isEmpty()) {
                submitWorker();
            }
        } catch (Throwable e) {
            log.debug("No further callback thread could be started", e);
            retryLater();
        }
    }

    /** The running tasks may block until a waiting one has run, so the next worker must not depend on them. */
    private void retryLater() {
        if (closing || !retrying.compareAndSet(false, true)) {
            return;
        }
        try {
            delays.schedule(
                    () -> {
                        retrying.set(false);
                        submitWorkerIfTasksWait();
                    },
                    RETRY_PAUSE);
        } catch (Throwable e) {
            retrying.set(false);
            log.warn("Neither a callback thread nor a timer could be started; callbacks wait for earlier ones", e);
        }
    }

    private void work() {
        pendingWorkers.decrementAndGet();
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            if (pendingWorkers.get() <= 0) {
                submitWorkerIfTasksWait();
            }
            try {
                task.run();
            } catch (Throwable e) {
                log.error("A callback threw; the others continue", e);
            }
            // Clear the interrupt, so that it does not reach the next task.
            Thread.interrupted();
        }
    }
}
