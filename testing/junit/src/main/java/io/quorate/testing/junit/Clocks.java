package io.quorate.testing.junit;

import io.quorate.spi.Ticker;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * The clocks of one process, which may be wrong.
 *
 * <p>Elapsed time never decreases. If a test moves the clocks forward and then corrects the wall clock, the elapsed
 * time keeps the jump. If a test moves the wall clock back, the elapsed time continues normally. Real machines behave
 * the same way.
 */
final class Clocks {

    private final AtomicLong skippedNanos = new AtomicLong();
    private final AtomicLong wallAheadMillis = new AtomicLong();

    /** Moves the clocks forward, or only the wall clock back if {@code ahead} is negative. */
    void jump(Duration ahead) {
        wallAheadMillis.addAndGet(ahead.toMillis());
        if (!ahead.isNegative()) {
            skippedNanos.addAndGet(ahead.toNanos());
        }
    }

    /** Corrects the wall clock after a {@link #jump}. */
    void setRight(Duration ahead) {
        wallAheadMillis.addAndGet(-ahead.toMillis());
    }

    LongSupplier monotonicNanos(LongSupplier right) {
        return () -> right.getAsLong() + skippedNanos.get();
    }

    LongSupplier wallMillis(LongSupplier right) {
        return () -> right.getAsLong() + wallAheadMillis.get();
    }

    Ticker ticker(Ticker right) {
        return () -> right.nanos() + skippedNanos.get();
    }
}
