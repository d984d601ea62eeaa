package io.quorate.embedded.internal.zookeeper;

import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Shares the time of the ensemble's loop, which also runs the members, among the connections of the ZooKeeper port. It
 * keeps them from starving the members and the application.
 *
 * <p>A connection works in steps of one request. The connection that has used the least time goes next (Goyal, Vin,
 * Cheng: "Start-time Fair Queueing", SIGCOMM 1996). When the steps of one iteration have used their slice, the port
 * pauses for a quarter of that time. Confined to the ensemble's loop.
 */
final class RequestScheduler {

    private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /** The time of one iteration from which on the reads that cannot wait are counted. */
    private static final long OVER_BUDGET_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /**
     * The cost of those reads from which on expensive ones are refused. Time alone does not show that the port is busy,
     * because it also passes while the process is paused.
     */
    private static final long MAX_LATE_BYTES = 16 << 20;

    /** The highest cost of a read that is never refused. */
    static final int EXPENSIVE_BYTES = 64 << 10;

    /** The work of one connection. Its {@code virtualNanos} is its used time, and its {@code number} breaks ties. */
    static final class Task {
        private final BooleanSupplier step;
        private long virtualNanos;
        private long number;
        private boolean queued;

        /** Creates a task whose step does one piece of work, and returns whether there may be another one. */
        Task(BooleanSupplier step) {
            this.step = step;
        }
    }

    private final ServedEnsemble ensemble;
    private final PriorityQueue<Task> ready = new PriorityQueue<>(
            Comparator.comparingLong((Task task) -> task.virtualNanos).thenComparingLong(task -> task.number));
    // The used time of the task that ran last. A task that becomes ready starts from here at least.
    private long virtualNanos;
    private long lastNumber;
    // The start time of the present iteration, which identifies it, and the time that the port has used in it.
    private long iterationNanos;
    private long usedNanos;
    // The cost of the reads that could not wait, since this iteration has exceeded its time.
    private long lateBytes;
    private boolean running;
    private boolean paused;

    RequestScheduler(ServedEnsemble ensemble) {
        this.ensemble = ensemble;
    }

    /** Runs the steps of a task: now if there is time, otherwise in later iterations. */
    void schedule(Task task) {
        scheduleAll(List.of(task));
    }

    void scheduleAll(Collection<Task> tasks) {
        tasks.forEach(this::enqueue);
        run();
    }

    /** Runs work that cannot be queued, and counts its time. */
    void runNow(Runnable work) {
        noteIteration();
        long began = ensemble.nanos();
        work.run();
        usedNanos += ensemble.nanos() - began;
    }

    /** Counts the {@linkplain ClientRead#cost cost} of a read that cannot be queued, and returns whether it may run. */
    boolean admitsNow(LongSupplier cost) {
        if (usedNanos <= OVER_BUDGET_NANOS) {
            return true;
        }
        long bytes = cost.getAsLong();
        lateBytes += bytes;
        return bytes <= EXPENSIVE_BYTES || lateBytes <= MAX_LATE_BYTES;
    }

    private void enqueue(Task task) {
        if (!task.queued) {
            task.queued = true;
            // A connection earns no credit while it is idle.
            task.virtualNanos = Math.max(task.virtualNanos, virtualNanos);
            task.number = ++lastNumber;
            ready.add(task);
        }
    }

    private void noteIteration() {
        if (iterationNanos != ensemble.iterationNanos()) {
            iterationNanos = ensemble.iterationNanos();
            resetBudget();
        }
    }

    private void resetBudget() {
        usedNanos = 0;
        lateBytes = 0;
    }

    private void run() {
        if (running || paused) {
            return;
        }
        noteIteration();
        running = true;
        try {
            while (!ready.isEmpty() && usedNanos < SLICE_NANOS) {
                step(ready.remove());
            }
        } finally {
            running = false;
        }
        if (!ready.isEmpty()) {
            ensemble.runAfter(Duration.ofNanos(Math.min(usedNanos, OVER_BUDGET_NANOS) / 4), this::resume);
            paused = true;
        }
    }

    private void step(Task task) {
        virtualNanos = task.virtualNanos;
        long began = ensemble.nanos();
        boolean more;
        try {
            more = task.step.getAsBoolean();
        } finally {
            task.queued = false;
        }
        long took = ensemble.nanos() - began;
        task.virtualNanos += took;
        usedNanos += took;
        if (more) {
            enqueue(task);
        }
    }

    private void resume() {
        paused = false;
        resetBudget();
        run();
    }
}
