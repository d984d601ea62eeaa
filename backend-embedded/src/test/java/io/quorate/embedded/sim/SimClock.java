package io.quorate.embedded.sim;

import io.quorate.spi.Ticker;

/** A clock that drifts from virtual time, and whose wall time can be changed. */
final class SimClock implements Ticker {

    private final Timeline timeline;
    private final long offset;
    private final double rate;
    private long skippedNanos;
    private long setByMillis;

    SimClock(Timeline timeline, long offset, double rate) {
        this.timeline = timeline;
        this.offset = offset;
        this.rate = rate;
    }

    @Override
    public long nanos() {
        return awakeNanos() + skippedNanos;
    }

    @Override
    public long awakeNanos() {
        return offset + (long) (timeline.now() * 1_000 * rate);
    }

    @Override
    public long wallMillis() {
        return 1_700_000_000_000L + setByMillis + nanos() / 1_000_000;
    }

    /** Moves the clock forward, as after a suspended machine. */
    void skip(long nanos) {
        skippedNanos += nanos;
    }

    /** Changes the wall clock, forwards or back. */
    void set(long byMillis) {
        setByMillis += byMillis;
    }

    /** Returns the virtual time in microseconds during which the clock advances by an amount. */
    long micros(long nanos) {
        return (long) (nanos / rate / 1_000) + 1;
    }
}
