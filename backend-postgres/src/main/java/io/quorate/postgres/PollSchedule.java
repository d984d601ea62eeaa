package io.quorate.postgres;

import io.quorate.spi.Ticker;
import java.time.Duration;

/**
 * Decides when {@link Notifications} polls for changes behind a connection pooler, where {@code LISTEN} does not work.
 * The pause is a tenth of the time since the last activity, at most a second, and at least the poll interval. One
 * thread polls, and any thread reports activity.
 */
final class PollSchedule {

    private static final long LONGEST_NANOS = Duration.ofSeconds(1).toNanos();

    private final Ticker ticker;
    private final long intervalNanos;
    private volatile long activeNanos;
    private long polledNanos;

    PollSchedule(Ticker ticker, Duration interval) {
        this.ticker = ticker;
        this.intervalNanos = interval.toNanos();
        this.polledNanos = ticker.nanos();
        this.activeNanos = polledNanos;
    }

    void onActivity() {
        activeNanos = ticker.nanos();
    }

    /** Returns whether a poll is due, and if so, counts it as done. */
    boolean tryPoll() {
        long now = ticker.nanos();
        if (now - polledNanos < Math.max(intervalNanos, Math.min(LONGEST_NANOS, (now - activeNanos) / 10))) {
            return false;
        }
        polledNanos = now;
        return true;
    }
}
