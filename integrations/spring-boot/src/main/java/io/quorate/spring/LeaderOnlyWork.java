package io.quorate.spring;

import io.quorate.leader.Leadership;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** The methods that run only while this instance holds one leadership. */
final class LeaderOnlyWork {

    /** The number of successive failures of each method after which this instance lets another one lead. */
    static final int FAILURES_BEFORE_HAND_OVER = 3;

    /**
     * A term of this instance.
     *
     * @param mayStepDown false if the leadership belongs to a bean of the application, which decides about its terms
     */
    private record Term(Leadership leadership, boolean mayStepDown, CompletableFuture<Void> ended) {}

    private final ReentrantLock lock = new ReentrantLock();

    /** The threads that run such a method; twice if one method calls another. */
    private final List<Thread> running = new ArrayList<>();

    /** The successive failures of each method in this term. */
    private final Map<Method, Integer> failures = new HashMap<>();

    private @Nullable Term term;

    /** Completes when no method runs any more; null unless the application shuts down. */
    private @Nullable CompletableFuture<Void> drained;

    void add(Method method) {
        locked(() -> failures.put(method, 0));
    }

    /**
     * Allows the methods to run until the leadership is about to end. The future completes when none of them runs any
     * more.
     */
    CompletableFuture<Void> lead(Leadership leadership) {
        return begin(new Term(leadership, true, new CompletableFuture<>()));
    }

    /** Allows the methods to run during a term of a bean. */
    void follow(Leadership leadership) {
        var unused = begin(new Term(leadership, false, new CompletableFuture<>()));
    }

    private CompletableFuture<Void> begin(Term begun) {
        locked(() -> {
            term = begun;
            failures.replaceAll((method, count) -> 0);
        });
        begun.leadership().onStop(this::interruptAll);
        return begun.ended();
    }

    private void interruptAll() {
        locked(() -> {
            running.forEach(Thread::interrupt);
            endIfIdle();
        });
    }

    /** Skips further calls until {@link #resume()}. The future completes when the running ones have ended. */
    CompletableFuture<Void> drain() {
        CompletableFuture<Void> idle = new CompletableFuture<>();
        locked(() -> {
            drained = idle;
            endIfIdle();
        });
        return idle;
    }

    void resume() {
        locked(() -> drained = null);
    }

    /** Returns whether this thread may run a method now. It then calls {@link #leave} afterwards. */
    boolean enter() {
        lock.lock();
        try {
            boolean isNested = running.contains(Thread.currentThread());
            if (term == null || term.leadership().shouldStop() || (drained != null && !isNested)) {
                return false;
            }
            running.add(Thread.currentThread());
            return true;
        } finally {
            lock.unlock();
        }
    }

    void leave(Method method, boolean failed) {
        locked(() -> {
            running.remove(Thread.currentThread());
            failures.compute(
                    method,
                    (same, count) -> failed ? Math.min(FAILURES_BEFORE_HAND_OVER, count == null ? 1 : count + 1) : 0);
            stepDownIfAllFail();
            endIfIdle();
        });
    }

    /** A hand-over interrupts and skips calls, so one failing method does not end the term of methods that work. */
    private void stepDownIfAllFail() {
        boolean allFail = failures.values().stream().allMatch(count -> count >= FAILURES_BEFORE_HAND_OVER);
        if (allFail && running.isEmpty() && term != null && term.mayStepDown()) {
            term.leadership().stepDown();
        }
    }

    private void endIfIdle() {
        if (!running.isEmpty()) {
            return;
        }
        if (term != null && term.leadership().shouldStop()) {
            term.ended().complete(null);
            term = null;
        }
        if (drained != null) {
            drained.complete(null);
        }
    }

    private void locked(Runnable action) {
        lock.lock();
        try {
            action.run();
        } finally {
            lock.unlock();
        }
    }
}
