package io.quorate.embedded.internal.member;

import io.quorate.embedded.internal.log.MemberStorage;
import io.quorate.embedded.internal.log.disk.FreeSpace;
import io.quorate.internal.EscapingLogger;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * Measures the latency and the free space of a member's disk. The storage's thread updates the values, and the member's
 * thread reads them.
 *
 * <p>An operation that takes longer than the limit is slow: a warning is logged from time to time. One that takes three
 * times as long, or has been under way for that long, means that the disk stalls: a leader should step down.
 */
final class DiskWatch {

    private static final Logger log = EscapingLogger.of(DiskWatch.class);
    private static final int STALL_FACTOR = 3;
    private static final long MEASURE_MILLIS = 250;
    private static final long IDLE_MEASURE_MILLIS = 1_000;
    private static final long MEASURE_NANOS = TimeUnit.MILLISECONDS.toNanos(MEASURE_MILLIS);
    // How long the disk counts as slow after a slow operation, and the shortest time between two warnings.
    private static final long REMEMBER_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final int member;
    private final long limitNanos;
    private final LongSupplier nanoTime;

    private volatile boolean busy;
    private volatile long busySince;
    private volatile long lastSlow;
    private volatile FreeSpace space = StoreHealth.GOOD.space();
    private volatile boolean full;
    private volatile DiskMetrics metrics = DiskMetrics.NONE;

    // Confined to the storage's thread.
    private long lastMeasured;
    private long lastReported;

    DiskWatch(int member, long limitNanos, LongSupplier nanoTime) {
        this.member = member;
        this.limitNanos = limitNanos;
        this.nanoTime = nanoTime;
        long now = nanoTime.getAsLong();
        this.lastMeasured = now - MEASURE_NANOS;
        this.lastSlow = now - REMEMBER_NANOS;
        this.lastReported = lastSlow;
    }

    // ---- on the storage's thread

    /** Starts timing a write. {@link #end} or {@link #full} stops it. */
    void begin() {
        busySince = nanoTime.getAsLong();
        busy = true;
    }

    void beginIfIdle() {
        if (!busy) {
            begin();
        }
    }

    /** The operation found no room. It begins again when there may be some. */
    void full(String cause) {
        busy = false;
        if (!full) {
            full = true;
            log.warn("member {} waits for room on its disk: {}", member, cause);
        }
    }

    /** The operation has ended or failed. */
    void end() {
        if (!busy) {
            return;
        }
        busy = false;
        if (full) {
            full = false;
            log.info("member {} has found room on its disk again", member);
        }
        long now = nanoTime.getAsLong();
        long took = now - busySince;
        metrics = metrics.with(took, took > limitNanos);
        if (took > limitNanos) {
            lastSlow = now;
            report(now, took);
        }
    }

    private void report(long now, long took) {
        if (now - lastReported > REMEMBER_NANOS) {
            lastReported = now;
            log.warn(
                    "the disk of member {} took {} ms to make records durable; more than {} ms is slow, more than {} ms"
                            + " makes a leader step down",
                    member,
                    TimeUnit.NANOSECONDS.toMillis(took),
                    TimeUnit.NANOSECONDS.toMillis(limitNanos),
                    TimeUnit.NANOSECONDS.toMillis(STALL_FACTOR * limitNanos));
        }
    }

    /** Returns how long the storage's thread may wait for a task before it measures the free space again. */
    long pauseMillis() {
        return full || space.isLow() ? MEASURE_MILLIS : IDLE_MEASURE_MILLIS;
    }

    /** Measures the free space, if that was not done just now. Returns whether it did. */
    boolean measureSpace(MemberStorage storage) {
        long now = nanoTime.getAsLong();
        if (now - lastMeasured < MEASURE_NANOS) {
            return false;
        }
        lastMeasured = now;
        FreeSpace before = space;
        space = storage.measureSpace();
        metrics = storage.fileSizes().map(metrics::with).orElse(metrics);
        if (space.isLow() && !before.isLow()) {
            log.warn(
                    "member {} has little disk space left: writes are refused unless enough other members have more: {}",
                    member,
                    space.advice());
        } else if (space.failure().isPresent() && before.failure().isEmpty()) {
            log.warn("member {} continues without a reserve on its disk: {}", member, space.advice());
        } else if (before.isLow() && !space.isLow()) {
            log.info("member {} has enough disk space again", member);
        }
        return true;
    }

    // ---- on any thread

    StoreHealth health() {
        // Read busy before busySince. Otherwise a new operation could get the previous start time, and seem stalled.
        boolean under = busy;
        long since = busySince;
        long now = nanoTime.getAsLong();
        boolean stalled = under && now - since > STALL_FACTOR * limitNanos;
        boolean slow = stalled || now - lastSlow < REMEMBER_NANOS;
        return new StoreHealth(space, full, stalled, slow, Optional.of(metrics));
    }
}
