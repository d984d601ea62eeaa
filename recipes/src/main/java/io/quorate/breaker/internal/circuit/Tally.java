package io.quorate.breaker.internal.circuit;

import io.quorate.breaker.CircuitBreakerOptions;
import io.quorate.breaker.CircuitBreakerOptions.SlidingWindowType;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts good and bad calls within a sliding window. A circuit has one for failures, and one for slow calls.
 *
 * <p>A good call only increments a striped counter, on any thread. The owner's lock guards everything else. A window of
 * the last N calls is still exact, because each bad call stores its position among all calls.
 */
final class Tally {

    /** The totals at one time. */
    private record Checkpoint(long nanos, long calls, long bad) {}

    private final boolean isCountBased;
    private final int size;
    private final LongAdder good = new LongAdder();
    private long bad;

    /** The total of good calls at the latest bad call. While that total stays the same, the streak continues. */
    private long goodBeforeStreak;

    /** The number of bad calls in a row, up to the latest bad call. */
    private long streak;

    /** The positions of the bad calls in a count-based window. */
    private final Deque<Long> positions = new ArrayDeque<>();

    /** The checkpoints in a time-based window. */
    private final Deque<Checkpoint> checkpoints = new ArrayDeque<>();

    /** The newest checkpoint that has left a time-based window. */
    private Checkpoint expired = new Checkpoint(0, 0, 0);

    Tally(CircuitBreakerOptions options) {
        this.isCountBased = options.slidingWindowType() == SlidingWindowType.COUNT_BASED;
        this.size = options.slidingWindowSize();
    }

    void addGood() {
        good.increment();
    }

    void add(boolean isBad) {
        if (!isBad) {
            addGood();
            return;
        }
        long goodSoFar = good.sum();
        streak = goodSoFar == goodBeforeStreak ? streak + 1 : 1;
        goodBeforeStreak = goodSoFar;
        bad++;
        if (isCountBased) {
            positions.addLast(goodSoFar + bad);
            dropPositions(goodSoFar + bad);
        }
    }

    private void dropPositions(long total) {
        while (!positions.isEmpty() && positions.getFirst() <= total - size) {
            positions.removeFirst();
        }
    }

    /** Moves a time-based window. The calls since the last move count as having ended at {@code endedNanos}. */
    void advance(long endedNanos, long now) {
        if (isCountBased) {
            return;
        }
        if (total() > (checkpoints.isEmpty() ? expired : checkpoints.getLast()).calls()) {
            checkpoints.addLast(new Checkpoint(endedNanos, total(), bad));
        }
        while (!checkpoints.isEmpty() && now - checkpoints.getFirst().nanos() >= TimeUnit.SECONDS.toNanos(size)) {
            expired = checkpoints.removeFirst();
        }
    }

    /** Returns the number of all calls, including those that have left the window. */
    private long total() {
        return good.sum() + bad;
    }

    /** Returns the number of calls within the window. */
    long calls() {
        return isCountBased ? Math.min(size, total()) : total() - expired.calls();
    }

    /** Returns the number of bad calls within the window. */
    long bad() {
        dropPositions(total());
        return isCountBased ? positions.size() : bad - expired.bad();
    }

    /** Returns the number of bad calls within the window that no good call has followed. */
    long streak() {
        return good.sum() == goodBeforeStreak ? Math.min(streak, bad()) : 0;
    }
}
