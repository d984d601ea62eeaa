package io.quorate.leader;

import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Runs a body on a thread of its own. The order to stop interrupts exactly this run, and nothing that the thread does
 * later.
 */
public final class BlockingRun implements BodyRun {

    private final LeaderElection.Body body;
    private final Term term;
    private final Executor workers;
    private final ReentrantLock lock = new ReentrantLock();
    private @Nullable Thread thread;
    private boolean stopped;
    private volatile boolean skipped;

    /** Creates a run that starts on one of the workers. */
    public BlockingRun(LeaderElection.Body body, Term term, Executor workers) {
        this.body = body;
        this.term = term;
        this.workers = workers;
    }

    @Override
    public void start(End end) {
        try {
            workers.execute(() -> end.ended(run()));
        } catch (Throwable e) {
            end.ended(e);
        }
    }

    @Override
    public void stop() {
        lock.lock();
        try {
            stopped = true;
            Thread running = thread;
            if (running != null) {
                running.interrupt();
            }
        } finally {
            lock.unlock();
        }
    }

    @Override
    public boolean wasSkipped() {
        return skipped;
    }

    @Override
    public boolean isOnBody() {
        lock.lock();
        try {
            return thread == Thread.currentThread();
        } finally {
            lock.unlock();
        }
    }

    private @Nullable Throwable run() {
        if (!enter()) {
            skipped = true;
            return null;
        }
        Throwable failure = null;
        try {
            body.lead(term);
        } catch (Throwable e) {
            failure = e;
        }
        return leave() ? compliance(failure) : failure;
    }

    /** Returns whether the body is still wanted. */
    private boolean enter() {
        lock.lock();
        try {
            thread = stopped ? null : Thread.currentThread();
            return !stopped;
        } finally {
            lock.unlock();
        }
    }

    /** Clears an interrupt that was meant for the body. Returns whether the body was told to stop. */
    private boolean leave() {
        lock.lock();
        try {
            thread = null;
            boolean ignored = Thread.interrupted();
            return stopped;
        } finally {
            lock.unlock();
        }
    }

    /** A body that was told to stop may end with any exception. An error counts as a failure. */
    private static @Nullable Throwable compliance(@Nullable Throwable failure) {
        return failure instanceof Error ? failure : null;
    }
}
