package io.quorate.breaker;

import io.quorate.breaker.CircuitBreaker.CallCounts;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.concurrent.atomic.LongAdder;

/**
 * The calls of one instance within the rolling window, in buckets of a second.
 *
 * <p>Each call adds to a striped counter of the newest bucket, and to a second one if it was slow. The lock of the
 * circuit guards everything else. The window never reuses an old bucket, so a late call may count in vain but never
 * twice.
 */
final class CallWindow {

    /** The counters of one second. */
    static final class Bucket {

        private final CallWindow window;
        private final LongAdder good = new LongAdder();
        private final LongAdder failed = new LongAdder();
        private final LongAdder slow = new LongAdder();

        Bucket(CallWindow window) {
            this.window = window;
        }

        /** Returns the window that this bucket belongs to. */
        CallWindow window() {
            return window;
        }

        /**
         * Counts a call that succeeded.
         *
         * @param slowCalls the number of slow calls that this one represents; 0 if it was not slow or not timed
         */
        void succeeded(int slowCalls) {
            good.increment();
            countSlow(slowCalls);
        }

        /** Counts a call that failed. Otherwise like {@link #succeeded}. */
        void failed(int slowCalls) {
            failed.increment();
            countSlow(slowCalls);
        }

        private void countSlow(int slowCalls) {
            if (slowCalls > 0) {
                slow.add(slowCalls);
            }
        }

        CallCounts counts() {
            long failures = failed.sum();
            long calls = good.sum() + failures;
            // The sum of slow calls is an estimate, and may exceed the number of calls.
            return new CallCounts(calls, failures, Math.min(calls, slow.sum()));
        }
    }

    /** The newest bucket is the last. */
    private final Deque<Bucket> buckets = new ArrayDeque<>();

    CallWindow() {
        buckets.add(new Bucket(this));
    }

    Bucket newest() {
        return buckets.getLast();
    }

    /** Returns the number of calls of the last whole second; 0 if there was none. */
    long callsOfLastSecond() {
        Iterator<Bucket> fromTheNewest = buckets.descendingIterator();
        fromTheNewest.next();
        return fromTheNewest.hasNext() ? fromTheNewest.next().counts().calls() : 0;
    }

    /** Adds buckets for seconds that have passed, and drops those that leave the window. */
    void advance(long seconds, long windowSeconds) {
        for (long i = 0; i < Math.min(seconds, windowSeconds); i++) {
            buckets.addLast(new Bucket(this));
        }
        while (buckets.size() > windowSeconds) {
            buckets.removeFirst();
        }
    }

    CallCounts counts() {
        CallCounts sum = CallCounts.NONE;
        for (Bucket bucket : buckets) {
            sum = sum.plus(bucket.counts());
        }
        return sum;
    }
}
