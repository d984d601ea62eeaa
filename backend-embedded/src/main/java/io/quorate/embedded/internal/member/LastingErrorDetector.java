package io.quorate.embedded.internal.member;

import java.util.concurrent.TimeUnit;

/**
 * Distinguishes a lasting {@link Error} on the ensemble's loop, such as a missing class, from a passing one, such as a
 * brief lack of memory. Errors within one tick count once, and a minute without any resets the count. Not thread-safe.
 */
final class LastingErrorDetector {

    private static final int LIMIT = 3;
    private static final long QUIET_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final long tickNanos;
    private long count;
    private long countedAtNanos;

    LastingErrorDetector(long tickNanos) {
        this.tickNanos = tickNanos;
    }

    /** Counts an error; returns whether the errors have reached the limit. */
    boolean add(long nowNanos) {
        long elapsed = nowNanos - countedAtNanos;
        if (count == 0 || elapsed >= tickNanos) {
            count = elapsed > QUIET_NANOS ? 1 : count + 1;
            countedAtNanos = nowNanos;
        }
        return count >= LIMIT;
    }
}
