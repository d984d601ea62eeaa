package io.quorate.testing.junit;

import io.quorate.Incubating;
import io.quorate.Subscription;
import io.quorate.spi.kit.BackendText;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Time that passes only while the test waits for a duration, a condition, a fault, or a blocking call of a client.
 *
 * <p>Events are ordered by their time, and the test's thread executes them one by one. The execution takes no virtual
 * time. Each action of {@link #after} and each blocking task of a recipe has its own thread, and the next event waits
 * until that thread ends or waits in virtual time. If this takes ten seconds of real time, the test's call throws an
 * {@link AssertionError}. Other threads may only use {@link #elapsed()} and {@link #instant()}.
 */
@Incubating
public final class VirtualClock implements InstantSource {

    private static final Instant BEGINNING = Instant.parse("2030-01-01T00:00:00Z");

    /** A future event. */
    private static final class Event implements Comparable<Event> {
        final long due;

        /** Orders events with the same due time by their creation. */
        final long number;

        /** Null once the event has run or is cancelled. A cancelled event stays queued until {@link #step} drops it. */
        private @Nullable Runnable action;

        Event(long due, long number, Runnable action) {
            this.due = due;
            this.number = number;
            this.action = action;
        }

        @Override
        public int compareTo(Event other) {
            return due != other.due ? Long.compare(due, other.due) : Long.compare(number, other.number);
        }
    }

    /** Lets only one thread run at a time: the test's thread, or that of an action or a blocking task. */
    private final Turns turns;

    private final PriorityQueue<Event> events = new PriorityQueue<>(256);
    private volatile long now;
    private long planned;
    private long happened;

    VirtualClock() {
        this(Duration.ofSeconds(10));
    }

    VirtualClock(Duration turnLimit) {
        this.turns = new Turns(turnLimit);
    }

    /** Returns the time since the creation of the ensemble. */
    public Duration elapsed() {
        return Duration.ofNanos(now);
    }

    /** Returns the time of day. It begins at the start of the year 2030. */
    @Override
    public Instant instant() {
        return BEGINNING.plusNanos(now);
    }

    /**
     * Lets time pass, and executes all events that are due. More time passes if a callback blocks beyond the end. The
     * clock never goes back.
     */
    public void advance(Duration duration) {
        if (duration.isNegative()) {
            throw new IllegalArgumentException("time cannot go back by " + BackendText.format(duration));
        }
        runUntil(() -> false, Math.addExact(now, duration.toNanos()) - now);
    }

    /**
     * Replaces {@link Thread#sleep} in a task of a recipe or an action. A duration that is not positive takes no time.
     *
     * @throws InterruptedException if the task is interrupted, for example because it has lost its leadership
     */
    @Incubating
    public void sleep(Duration duration) throws InterruptedException {
        if (!Thread.currentThread().isInterrupted()) {
            runUntil(turns.nextInterrupt(), TimeUnit.NANOSECONDS.convert(duration));
        }
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }

    /**
     * Runs an action after a delay, on its own thread, so it may make blocking calls. The call of the test that lets
     * the time pass throws its failure.
     *
     * @return closing it cancels the action
     */
    public Subscription after(Duration delay, Runnable action) {
        if (delay.isNegative()) {
            throw new IllegalArgumentException("a delay must not be negative, but is " + BackendText.format(delay));
        }
        Event event = plan(delay.toNanos(), () -> turns.run(action));
        return () -> event.action = null;
    }

    // ---- for the ensemble

    long nanos() {
        return now;
    }

    /** Returns the number of executed events. */
    long happened() {
        return happened;
    }

    void in(long nanos, Runnable action) {
        plan(nanos, action);
    }

    private Event plan(long nanos, Runnable action) {
        checkThread();
        Event event =
                new Event(nanos > Long.MAX_VALUE - now ? Long.MAX_VALUE : now + Math.max(0, nanos), planned++, action);
        events.add(event);
        return event;
    }

    /** Lets time pass until a condition holds, and checks it after every event. Returns whether it holds. */
    boolean runUntil(BooleanSupplier condition, long limitNanos) {
        long limit = limitNanos > Long.MAX_VALUE - now ? Long.MAX_VALUE : now + limitNanos;
        if (turns.isInTask()) {
            return awaitTurn(condition, limit);
        }
        while (!condition.getAsBoolean()) {
            if (!step(limit)) {
                now = limit == Long.MAX_VALUE ? now : Math.max(now, limit);
                return condition.getAsBoolean();
            }
        }
        return true;
    }

    /** Lets a task wait while the test's thread executes the events. */
    private boolean awaitTurn(BooleanSupplier condition, long limit) {
        boolean[] holds = {condition.getAsBoolean()};
        if (!holds[0]) {
            // The event stops the clock at the limit.
            Event timeout = plan(limit - now, () -> {});
            if (limit == Long.MAX_VALUE) {
                timeout.action = null;
            }
            turns.await(() -> {
                holds[0] = condition.getAsBoolean();
                return holds[0] || now >= limit;
            });
            timeout.action = null;
        }
        return holds[0];
    }

    /** Continues a task, or executes the next event if it is due at the given time. */
    private boolean step(long limit) {
        checkThread();
        if (turns.runNext()) {
            return true;
        }
        Event next = events.peek();
        while (next != null && next.action == null) {
            events.remove();
            next = events.peek();
        }
        if (next == null || next.due > limit) {
            return false;
        }
        events.remove();
        now = next.due;
        happened++;
        Runnable action = next.action;
        next.action = null;
        if (action != null) {
            action.run();
        }
        return true;
    }

    Turns turns() {
        return turns;
    }

    void checkThread() {
        turns.checkThread();
    }

    /** Returns the time of day and the elapsed time. */
    @Override
    public String toString() {
        return instant() + " (" + BackendText.format(elapsed()) + ")";
    }
}
