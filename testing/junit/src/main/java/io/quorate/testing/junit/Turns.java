package io.quorate.testing.junit;

import io.quorate.spi.kit.BackendText;
import io.quorate.spi.kit.IsolatedThread;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets the test's thread and the threads of blocking tasks take turns in virtual time. The test's thread gives a task
 * the turn, and gets it back when the task ends or waits. So only one thread runs, and the order repeats.
 *
 * <p>Only the thread that has the turn may call the methods or touch the fields, so they need no lock.
 */
final class Turns {

    /** The limit of a turn is counted in such steps, so that a stop in a debugger counts as only one. */
    private static final long POLL_MILLIS = 100;

    private final Thread test = Thread.currentThread();
    private final List<Task> waiting = new ArrayList<>();
    private final Duration limit;
    private volatile Thread current = test;
    private boolean closed;

    /** {@code limit} is the real time for which a task may keep the turn. */
    Turns(Duration limit) {
        this.limit = limit;
    }

    /** Adds a task of a process. It begins in a later call of {@link #runNext}. */
    void start(VirtualClient process, Runnable work) {
        checkThread();
        waiting.add(new Task("quorate-virtual-task-" + process.name(), process, work));
    }

    /** Runs an action until it ends or waits. */
    void run(Runnable action) {
        resume(new Task("quorate-virtual-action", null, action));
    }

    /** Gives the turn to the first task that can continue, and returns whether there was one. */
    boolean runNext() {
        for (int i = 0; i < waiting.size(); i++) {
            Task task = waiting.get(i);
            if (task.canContinue()) {
                waiting.remove(task);
                resume(task);
                return true;
            }
        }
        return false;
    }

    boolean isInTask() {
        return Thread.currentThread() instanceof Task task && task == current;
    }

    boolean isInTaskOf(VirtualClient process) {
        return Thread.currentThread() instanceof Task task && task.process == process;
    }

    /** Returns a condition that holds once the calling task gets another interrupt. It never holds for the test. */
    BooleanSupplier nextInterrupt() {
        if (Thread.currentThread() instanceof Task task) {
            task.gotInterrupt = false;
            return () -> task.gotInterrupt;
        }
        return () -> false;
    }

    /** Gives up the turn of the calling task until a condition holds. The test's thread checks the condition. */
    void await(BooleanSupplier condition) {
        Task task = (Task) Thread.currentThread();
        if (!closed) {
            task.condition = condition;
            waiting.add(task);
            task.returned.release();
            task.granted.acquireUninterruptibly();
        }
        if (closed) {
            throw new Closed();
        }
    }

    void checkThread() {
        if (Thread.currentThread() != current) {
            throw new IllegalStateException("virtual time belongs to thread " + test.getName() + ", but "
                    + Thread.currentThread().getName() + " entered it: run this code in the test, in a task of a"
                    + " recipe, or with VirtualClock.after");
        }
    }

    /** Ends the threads of the tasks that still wait. */
    void close() {
        closed = true;
        while (!waiting.isEmpty()) {
            Task task = waiting.remove(0);
            if (task.isAlive()) {
                resume(task);
            }
        }
    }

    /** Runs a task until it ends or waits, and throws its failure. */
    private void resume(Task task) {
        Thread caller = current;
        current = task;
        try {
            if (task.isAlive()) {
                task.granted.release();
            } else {
                task.start();
            }
            if (!returnsTurn(task)) {
                AssertionError stuck = stuck(task);
                // It still has the turn, so its recipe can see its end.
                task.interrupt();
                returnsTurn(task);
                throw stuck;
            }
        } finally {
            current = caller;
        }
        if (task.failure instanceof Error error) {
            throw error;
        } else if (task.failure instanceof RuntimeException exception) {
            throw exception;
        } else if (task.failure != null) {
            throw new AssertionError(task.getName() + " failed", task.failure);
        }
    }

    private boolean returnsTurn(Task task) {
        boolean interrupted = false;
        boolean returned = false;
        for (long waited = 0; !returned && waited < limit.toMillis(); waited += POLL_MILLIS) {
            try {
                returned = task.returned.tryAcquire(POLL_MILLIS, TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return returned;
    }

    private AssertionError stuck(Task task) {
        AssertionError stuck = new AssertionError(task.getName() + " has stopped virtual time for "
                + BackendText.format(limit) + " of real time, at the place below: instead of Thread.sleep, a latch or"
                + " Future.get, wait with ensemble.clock().sleep, ensemble.runUntil or ensemble.await");
        stuck.setStackTrace(task.getStackTrace());
        return stuck;
    }

    /** Ends a task that waits when its ensemble closes. */
    private static final class Closed extends Error {
        private static final long serialVersionUID = 1L;

        Closed() {
            super("the virtual ensemble is closed");
        }
    }

    /** The semaphores order all accesses to its fields. */
    private static final class Task extends IsolatedThread {
        /** Released to give this task the turn. */
        final Semaphore granted = new Semaphore(0);

        /** Released by this task when it ends or waits. */
        final Semaphore returned = new Semaphore(0);

        /** The simulated process, whose pause or death also stops this task; null for an action of the test. */
        final @Nullable VirtualClient process;

        private final Runnable work;
        BooleanSupplier condition = () -> true;
        volatile boolean gotInterrupt;

        @Nullable
        Throwable failure;

        private boolean checking;

        Task(String name, @Nullable VirtualClient process, Runnable work) {
            super(name);
            this.process = process;
            this.work = work;
        }

        /**
         * Returns whether the task's condition holds. A blocking call in the condition leads here again, and gets
         * false.
         */
        boolean canContinue() {
            if (checking || (process != null && !process.isRunning())) {
                return false;
            }
            checking = true;
            try {
                return condition.getAsBoolean();
            } finally {
                checking = false;
            }
        }

        /** Records the interrupt, because a thread that waits for a semaphore hides it for a while. */
        @Override
        public void interrupt() {
            gotInterrupt = true;
            super.interrupt();
        }

        @Override
        public void run() {
            try {
                work.run();
            } catch (Closed e) {
                // The test is over.
            } catch (Throwable e) {
                failure = e;
            } finally {
                returned.release();
            }
        }
    }
}
