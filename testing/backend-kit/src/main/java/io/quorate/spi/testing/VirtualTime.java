package io.quorate.spi.testing;

import static java.util.Objects.requireNonNull;

import io.quorate.ForAuthors;
import io.quorate.Subscription;
import io.quorate.spi.Ticker;
import io.quorate.spi.kit.Blocking;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A world in which time passes only when a test says so.
 *
 * <p>It holds a queue of events, ordered by the instant at which they are due and, among equals, by the order in which
 * they were added. Stepping the world takes the first event, moves the clock to its instant and runs it. All randomness
 * comes from one seed, so the same seed and the same calls give the same {@link #trace()}, line by line.
 *
 * <p>A world with a jitter delays every event by a random time up to that jitter, to explore interleavings. The tasks
 * of each event loop still keep their order.
 *
 * <p>Confined to the thread that created it: other threads are refused.
 */
@ForAuthors
public final class VirtualTime {

    /** How far {@link #await} and {@link #runUntil(BooleanSupplier)} go before they give up. */
    public static final Duration DEFAULT_LIMIT = Duration.ofMinutes(10);

    private static final int TRACE_LINES_IN_A_FAILURE = 40;

    private record Event(long dueNanos, long sequence, Runnable action) {}

    private record Note(long nanos, Supplier<String> line) {

        @Override
        public String toString() {
            return String.format("%d.%06d %s", nanos / 1_000_000, nanos % 1_000_000, line.get());
        }
    }

    private final Thread owner = Thread.currentThread();
    private final TreeSet<Event> events =
            new TreeSet<>(Comparator.comparingLong(Event::dueNanos).thenComparingLong(Event::sequence));
    private final long seed;
    private final SplittableRandom random;
    private final long jitterNanos;
    private final List<Note> trace = new ArrayList<>();
    private final List<Throwable> uncaught = new ArrayList<>();
    private long nowNanos;
    private long sequence;
    private boolean stepping;

    /** Creates a world without jitter at instant 0. */
    public VirtualTime(long seed) {
        this(seed, Duration.ZERO);
    }

    /**
     * Creates a world at instant 0.
     *
     * @param seed decides everything that is random
     * @param jitter by how much an event may be late; not negative
     */
    public VirtualTime(long seed, Duration jitter) {
        if (jitter.isNegative()) {
            throw new IllegalArgumentException("the jitter must not be negative, but is " + jitter);
        }
        this.seed = seed;
        this.random = new SplittableRandom(seed);
        this.jitterNanos = jitter.toNanos();
    }

    /** Returns the clock of this world. */
    public Ticker ticker() {
        return Ticker.virtual(() -> nowNanos);
    }

    /** Returns the source of all that is random in this world. */
    public RandomGenerator random() {
        checkThread();
        return random;
    }

    /** Returns whether this world delays events at random. */
    public boolean hasJitter() {
        return jitterNanos > 0;
    }

    /**
     * Adds an event.
     *
     * @param delay from now on; not negative
     * @return closes to withdraw the event if it has not happened
     */
    public Subscription after(Duration delay, Runnable action) {
        checkThread();
        if (delay.isNegative()) {
            throw new IllegalArgumentException("a delay must not be negative, but is " + delay);
        }
        return at(nowNanos + delay.toNanos() + nextJitter(), action);
    }

    /** Adds an event at an exact instant, to which no jitter is added; in the past means now. */
    Subscription at(long dueNanos, Runnable action) {
        checkThread();
        Event event = new Event(Math.max(dueNanos, nowNanos), sequence++, action);
        events.add(event);
        return () -> {
            checkThread();
            events.remove(event);
        };
    }

    /** Creates an event loop whose tasks run one at a time in this world. */
    public VirtualEventLoop newEventLoop(String name) {
        return new VirtualEventLoop(this, name);
    }

    /**
     * Runs until nothing is left to happen.
     *
     * @throws AssertionError if that takes more than {@link #DEFAULT_LIMIT}, as it does with an open session, which
     *     renews itself for ever: use {@link #advance} then
     */
    public void run() {
        runUntil(events::isEmpty);
    }

    /** Runs everything that is due within the given time from now, and moves the clock there. */
    public void advance(Duration duration) {
        long end = nowNanos + duration.toNanos();
        runWhile(() -> !events.isEmpty() && events.first().dueNanos() <= end);
        nowNanos = end;
    }

    /**
     * Runs until a condition holds, which is asked after every event.
     *
     * @throws AssertionError if nothing is left to happen or {@link #DEFAULT_LIMIT} passes first
     */
    public void runUntil(BooleanSupplier condition) {
        if (!runUntil(condition, DEFAULT_LIMIT)) {
            throw failure("the condition did not come to hold");
        }
    }

    /**
     * Runs until a condition holds, which is asked after every event.
     *
     * @return whether it holds; false if nothing is left to happen or the limit passes first
     */
    public boolean runUntil(BooleanSupplier condition, Duration limit) {
        long end = nowNanos + limit.toNanos();
        runWhile(() ->
                !condition.getAsBoolean() && !events.isEmpty() && events.first().dueNanos() <= end);
        return condition.getAsBoolean();
    }

    /**
     * Runs until a future is done and returns its result.
     *
     * @throws RuntimeException the very exception with which the future failed, if it is unchecked; a checked one is
     *     wrapped in a {@link CompletionException}
     * @throws AssertionError if nothing is left to happen or {@link #DEFAULT_LIMIT} passes first
     */
    public <T extends @Nullable Object> T await(CompletableFuture<T> future) {
        if (!runUntil(future::isDone, DEFAULT_LIMIT)) {
            throw failure("the future did not complete");
        }
        try {
            return Blocking.join(future);
        } catch (CancellationException e) {
            throw e;
        } catch (CompletionException e) {
            if (e.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            if (e.getCause() instanceof Error cause) {
                throw cause;
            }
            throw e;
        }
    }

    /** Adds a line to the trace. */
    public void note(String line) {
        note(() -> line);
    }

    /**
     * Adds a line to the trace, whose text is made only if the trace is read. It must not depend on the time of that.
     */
    void note(Supplier<String> line) {
        checkThread();
        trace.add(new Note(nowNanos, line));
    }

    /** Returns what has been noted so far: an instant in milliseconds and what happened then, one event a line. */
    public List<String> trace() {
        return trace.stream().map(Note::toString).toList();
    }

    /**
     * Returns the exceptions that event loop tasks have thrown. An event loop survives them, and a test may insist on
     * none.
     */
    public List<Throwable> uncaught() {
        return List.copyOf(uncaught);
    }

    /** Returns whether an event is under way, so that the caller must not run the world. */
    boolean isStepping() {
        return stepping;
    }

    void recordUncaught(String eventLoop, Throwable thrown) {
        uncaught.add(thrown);
        note(eventLoop + " task threw " + thrown);
    }

    /** Creates an error that shows the seed and how the trace ends. */
    AssertionError failure(String what) {
        List<Note> tail = trace.subList(Math.max(0, trace.size() - TRACE_LINES_IN_A_FAILURE), trace.size());
        String why = events.isEmpty() ? "nothing is left to happen" : "the limit passed";
        return new AssertionError(what + ": " + why + " at " + Duration.ofNanos(nowNanos) + " (seed " + seed
                + "). The trace ends with\n" + tail.stream().map(Note::toString).collect(Collectors.joining("\n")));
    }

    long nextJitter() {
        return jitterNanos == 0 ? 0 : random.nextLong(jitterNanos + 1);
    }

    long nowNanos() {
        return nowNanos;
    }

    boolean isOwnedByCaller() {
        return Thread.currentThread() == owner;
    }

    void checkThread() {
        if (!isOwnedByCaller()) {
            throw new IllegalStateException("this world belongs to thread " + owner.getName() + ", but "
                    + Thread.currentThread().getName() + " entered it");
        }
    }

    /** Lets the time pass while the owner's thread waits in a blocking call of a client. */
    void blockOn(CompletableFuture<?> future, Duration timeout) {
        if (isOwnedByCaller() && !stepping) {
            Duration limit = timeout.compareTo(DEFAULT_LIMIT) < 0 ? timeout : DEFAULT_LIMIT;
            long end = nowNanos + limit.toNanos();
            if (!runUntil(future::isDone, limit)) {
                nowNanos = end;
            }
        }
    }

    private void runWhile(BooleanSupplier goOn) {
        checkThread();
        if (stepping) {
            throw new IllegalStateException("an event must not wait for another one: it would block the world");
        }
        while (goOn.getAsBoolean()) {
            Event event = requireNonNull(events.pollFirst());
            nowNanos = event.dueNanos();
            stepping = true;
            try {
                event.action().run();
            } finally {
                stepping = false;
            }
        }
    }
}
