package io.quorate.postgres;

import io.quorate.spi.Ticker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Lets one session measure how long other sessions have been silent, without the server's clock, which may jump.
 *
 * <p>A <i>stamp</i> is a rising number that the server gives to each renewal of a session. This class keeps some of
 * this session's stamps, with their arrival times on the client's monotonic clock. {@link SessionConnection} sends them
 * back with their ages. Another session whose last renewal has no larger stamp has been silent for at least that age,
 * so the server can expire it. An age must never be too large, so it does not follow a jump of the client's wall clock,
 * as {@link Ticker#nanos()} does. Confined to the session's I/O thread.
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
        long now = ticker.awakeNanos();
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
        long now = ticker.awakeNanos();
        return readings.stream()
                .mapToLong(each -> TimeUnit.NANOSECONDS.toMillis(now - each.nanos()))
                .toArray();
    }
}
