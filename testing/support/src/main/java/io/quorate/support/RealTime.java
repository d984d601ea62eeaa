package io.quorate.support;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * The only way for a test to sleep. Use it where neither virtual time nor a condition can serve: for the timer of a
 * real server, the length of a fault, or the pace of a workload or a poll.
 */
public final class RealTime {
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

    private RealTime() {}

    /**
     * Sleeps for at least the given time. An interrupt ends the sleep early, and the thread stays interrupted.
     *
     * @param reason why real time must pass
     */
    public static void sleep(Duration time, String reason) {
        long end = System.nanoTime() + time.toNanos();
        while (end - System.nanoTime() > 0 && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(reason, end - System.nanoTime());
        }
    }

    /**
     * Checks a condition repeatedly for at least the given time, and fails as soon as it is false. Awaitility's
     * {@code during} would start again instead, and so miss an event that the condition consumes.
     */
    public static void assertStaysTrue(Duration time, String description, BooleanSupplier condition) {
        long end = System.nanoTime() + time.toNanos();
        do {
            sleep(CHECK_INTERVAL, description);
            if (!condition.getAsBoolean()) {
                throw new AssertionError("expected for " + time + ": " + description);
            }
        } while (end - System.nanoTime() > 0);
    }
}
