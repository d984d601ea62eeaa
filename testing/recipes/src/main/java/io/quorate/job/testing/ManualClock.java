package io.quorate.job.testing;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicInteger;

/** A wall clock that stands still until a test sets it. */
public final class ManualClock implements InstantSource {

    private final AtomicInteger readings = new AtomicInteger();
    private volatile Instant now;

    /** Creates a clock that shows an instant. */
    public ManualClock(Instant now) {
        this.now = now;
    }

    @Override
    public Instant instant() {
        readings.incrementAndGet();
        return now;
    }

    /** Sets the clock. */
    public void set(Instant instant) {
        now = instant;
    }

    /** Puts the clock forward. */
    public void advance(Duration duration) {
        now = now.plus(duration);
    }

    /** Returns how often the clock was read. */
    int readings() {
        return readings.get();
    }
}
