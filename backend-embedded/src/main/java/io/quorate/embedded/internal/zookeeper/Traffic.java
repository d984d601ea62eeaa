package io.quorate.embedded.internal.zookeeper;

import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Counts the packets of one ZooKeeper client, or of all clients of a member, and measures the latency of the requests.
 * Four-letter commands such as {@code stat} and {@code mntr} show the values. Confined to the ensemble's loop.
 */
final class Traffic {

    private static final long NANOS_PER_MILLI = TimeUnit.MILLISECONDS.toNanos(1);

    private long received;
    private long sent;
    private long answered;
    private double totalNanos;
    private long minNanos;
    private long maxNanos;
    private long lastNanos;

    void countReceived(int packets) {
        received += packets;
    }

    void countSent() {
        sent++;
    }

    /** Counts a request with the time from the iteration in which it arrived to its reply. */
    void countAnswered(long nanos) {
        minNanos = answered == 0 ? nanos : Math.min(minNanos, nanos);
        maxNanos = Math.max(maxNanos, nanos);
        lastNanos = nanos;
        totalNanos += (double) nanos;
        answered++;
    }

    void reset() {
        received = 0;
        sent = 0;
        answered = 0;
        totalNanos = 0;
        minNanos = 0;
        maxNanos = 0;
        lastNanos = 0;
    }

    long received() {
        return received;
    }

    long sent() {
        return sent;
    }

    boolean hasLatency() {
        return answered > 0;
    }

    /** Rounds down, because tools expect a whole number. */
    long minMillis() {
        return minNanos / NANOS_PER_MILLI;
    }

    /** Rounds up, so that the maximum is never below the average. */
    long maxMillis() {
        return (maxNanos + NANOS_PER_MILLI - 1) / NANOS_PER_MILLI;
    }

    long lastMillis() {
        return lastNanos / NANOS_PER_MILLI;
    }

    double averageMillis() {
        return answered == 0 ? 0 : totalNanos / (double) answered / (double) NANOS_PER_MILLI;
    }

    /** Returns the average in milliseconds, with the four decimals of ZooKeeper. */
    String average() {
        return String.format(Locale.ROOT, "%.4f", averageMillis());
    }
}
