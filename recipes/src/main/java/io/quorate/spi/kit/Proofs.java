package io.quorate.spi.kit;

import io.quorate.ForAuthors;
import io.quorate.spi.Session;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Computes for how long a session is certain to live after a confirmed renewal, for {@link Session#provenUntilNanos()}.
 * That time, the <i>proof</i>, is the session timeout less an allowance for clock drift and a safety margin.
 */
@ForAuthors
public final class Proofs {

    private static final long LEAST_MARGIN_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private Proofs() {}

    /**
     * Returns for how many nanoseconds a confirmed renewal proves that a session lives. Count them from the sending of
     * the renewal, never from the reply. The service must have restarted the whole timeout before it replied.
     */
    public static long provenNanos(Duration sessionTimeout) {
        long timeout = sessionTimeout.toNanos();
        // Each of the two clocks may be off by 0.1 %.
        return timeout - timeout / 500 - marginNanos(sessionTimeout);
    }

    /** Returns the margin in nanoseconds that each proof keeps: the larger of 50 ms and 2 % of the timeout. */
    public static long marginNanos(Duration sessionTimeout) {
        return Math.max(LEAST_MARGIN_NANOS, sessionTimeout.toNanos() / 50);
    }
}
