package io.quorate.shedlock;

import io.quorate.Bytes;
import io.quorate.Quorate;
import io.quorate.lease.ForwardingLease;
import io.quorate.lease.Lease;
import io.quorate.spi.Ticker;
import io.quorate.value.AtomicValue;
import io.quorate.value.AtomicValue.Versioned;
import io.quorate.value.ValueCodec;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;

/**
 * Reserves a lock until {@code lockAtLeastFor} is over, even if the process of its holder ends.
 *
 * <p>The backend stores the end of the reservation. All times are readings of the backend's clock: the moment at which
 * it created the ticket of the lease, and the time that has passed since then.
 */
final class Reservation {

    private static final ValueCodec<Instant> TIME =
            ValueCodec.of(time -> Bytes.utf8(time.toString()), bytes -> Instant.parse(bytes.utf8()));

    private final AtomicValue<Instant> end;
    private final Lease lease;
    private final CompletableFuture<Void> vacated;
    private final Instant start;
    private final Ticker ticker;
    private final long startNanos;

    /**
     * Creates the reservation of a lease.
     *
     * @param start when the backend created the ticket of the lease
     * @param startNanos the same moment, or a later one, on the ticker
     */
    Reservation(Quorate quorate, String name, Lease lease, Instant start, Ticker ticker, long startNanos) {
        this.end = quorate.atomicValue(name, TIME, Instant.EPOCH);
        this.lease = lease;
        this.vacated = ForwardingLease.whenVacated(lease);
        this.start = start;
        this.ticker = ticker;
        this.startNanos = startNanos;
    }

    /** Reserves the lock for a new task. Returns false if it is reserved already, or if the lease is lost. */
    boolean begin(Duration atLeast) throws InterruptedException {
        Versioned<Instant> known = end.getVersioned();
        return !known.value().isAfter(start) && lease.isHeld() && replace(known, atLeast, ticker.nanos());
    }

    /**
     * Replaces the reservation of this lease, counted from a time on the ticker. Returns false if its ticket is gone; a
     * lost lease may still have it.
     */
    boolean renew(Duration atLeast, long fromNanos) throws InterruptedException {
        return replace(end.getVersioned(), atLeast, fromNanos);
    }

    /** If the ticket is there after the reservation was read, no later holder has changed what was read. */
    private boolean replace(Versioned<Instant> known, Duration atLeast, long fromNanos) throws InterruptedException {
        Instant now = start.plusNanos(fromNanos - startNanos);
        boolean isNeeded = !atLeast.isZero() || known.value().isAfter(now);
        boolean fits = atLeast.toSeconds() < Instant.MAX.getEpochSecond() - now.getEpochSecond();
        return !vacated.isDone() && (!isNeeded || end.compareAndSet(known, fits ? now.plus(atLeast) : Instant.MAX));
    }
}
