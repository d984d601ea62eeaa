package io.quorate.remote.internal.session;

import io.quorate.spi.Ticker;
import java.time.Duration;

/** Allows a burst of actions, and then one in each interval. It starts full. Not thread-safe. */
final class TokenBucket {

    private final int capacity;
    private final long intervalNanos;
    private final Ticker ticker;
    private long fullAtNanos;

    TokenBucket(int capacity, Duration interval, Ticker ticker) {
        this.capacity = capacity;
        this.intervalNanos = interval.toNanos();
        this.ticker = ticker;
        this.fullAtNanos = ticker.nanos();
    }

    /** Takes a token. Returns false if there is none. */
    boolean tryTake() {
        long now = ticker.nanos();
        long refillNanos = Math.max(0, fullAtNanos - now) + intervalNanos;
        if (refillNanos > capacity * intervalNanos) {
            return false;
        }
        fullAtNanos = now + refillNanos;
        return true;
    }
}
