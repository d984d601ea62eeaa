package io.quorate.remote;

import io.quorate.support.RealTime;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Asks over and over, some ten thousand times a second, on a thread of its own, and remembers when the answer was last
 * yes.
 */
final class Sampler implements AutoCloseable {

    private final AtomicBoolean ended = new AtomicBoolean();
    private final Thread thread;
    private volatile long lastTrue = System.nanoTime();
    private volatile long longestPause;

    Sampler(BooleanSupplier held) {
        thread = new Thread(() -> {
            long last = System.nanoTime();
            while (!ended.get()) {
                long now = System.nanoTime();
                longestPause = Math.max(longestPause, now - last);
                last = now;
                if (held.getAsBoolean()) {
                    // The time of the question, because this thread may pause before the next line.
                    lastTrue = now;
                }
                RealTime.sleep(Duration.ofNanos(20_000), "leaves the processor to the observed threads");
            }
        });
        thread.start();
    }

    /** Returns how long after the grant the answer was still yes; negative if it was no before. */
    Duration overlap(long grantedAt) {
        return Duration.ofNanos(lastTrue - grantedAt);
    }

    /** Returns the longest time between two questions, for which the machine did not run this thread. */
    Duration longestPause() {
        return Duration.ofNanos(longestPause);
    }

    @Override
    public void close() {
        ended.set(true);
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
