package io.quorate.postgres;

import io.quorate.spi.Ticker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The stamps that a session has received from the server, and when they arrived by the client's monotonic clock.
 *
 * <p>Another session whose last renewal has no larger stamp than one of these has been silent for at least the age of
 * that stamp. So sessions expire without the server's clock, which may jump. Confined to the session's I/O thread.
 */
final class Stamps {

    private record Reading(long stamp, long nanos) {}

    private final Ticker ticker;

    /** The newest comes first. */
    private final List<Reading> readings = new ArrayList<>();

    Stamps(Ticker ticker) {
        this.ticker = ticker;
    }

    boolean isEmpty() {
        return readings.isEmpty();
    }

    /** Adds a stamp that has just arrived. Of those that are older than all timeouts, it keeps only the newest. */
    void add(long stamp, Duration longestTimeout) {
        long now = ticker.nanos();
        readings.add(0, new Reading(stamp, now));
        while (readings.size() > 1 && now - readings.get(readings.size() - 2).nanos() > longestTimeout.toNanos()) {
            readings.remove(readings.size() - 1);
        }
    }

    void clear() {
        readings.clear();
    }

    long[] values() {
        return readings.stream().mapToLong(Reading::stamp).toArray();
    }

    long[] agesMillis() {
        long now = ticker.nanos();
        return readings.stream()
                .mapToLong(each -> TimeUnit.NANOSECONDS.toMillis(now - each.nanos()))
                .toArray();
    }
}
