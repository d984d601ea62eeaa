package io.quorate.shedlock;

import io.quorate.Bytes;
import io.quorate.Quorate;
import io.quorate.lease.Contender;
import io.quorate.lease.ForwardingLease;
import io.quorate.lease.Lease;
import io.quorate.lock.DistributedLock;
import io.quorate.spi.Ticker;
import io.quorate.value.AtomicValue;
import io.quorate.value.AtomicValue.Versioned;
import io.quorate.value.ValueCodec;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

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
    private final DistributedLock lock;
    private final Ticker ticker;
    private final long startNanos;

    /** When the backend created the ticket of the lease; null until that is needed. */
    private volatile @Nullable Instant start;

    /** Creates the reservation of a lease that was just granted. */
    Reservation(Quorate quorate, String name, DistributedLock lock, Lease lease, Ticker ticker) {
        this.end = quorate.atomicValue(name, TIME, Instant.EPOCH);
        this.lease = lease;
        this.vacated = ForwardingLease.whenVacated(lease);
        this.lock = lock;
        this.ticker = ticker;
        this.startNanos = ticker.nanos();
    }

    /** Reserves the lock for a new task. Returns false if it is reserved already, or if the lease is lost. */
    boolean begin(Duration atLeast) throws InterruptedException {
        Instant since = start();
        if (since == null) {
            return false;
        }
        Versioned<Instant> known = end.getVersioned();
        return !known.value().isAfter(since) && lease.isHeld() && replace(known, since, atLeast, ticker.nanos());
    }

    /** Returns null if the ticket was gone before its time was read. */
    private @Nullable Instant start() throws InterruptedException {
        if (start == null) {
            start = lock.view().all().stream()
                    .filter(contender -> contender.token() == lease.token())
                    .map(Contender::since)
                    .findFirst()
                    .orElse(null);
        }
        return start;
    }

    /**
     * Replaces the reservation of this lease, counted from a time on the ticker. Returns false if its ticket is gone; a
     * lost lease may still have it.
     */
    boolean renew(Duration atLeast, long fromNanos) throws InterruptedException {
        Instant since = start();
        return since != null && replace(end.getVersioned(), since, atLeast, fromNanos);
    }

    /** If the ticket is there after the reservation was read, no later holder has changed what was read. */
    private boolean replace(Versioned<Instant> known, Instant since, Duration atLeast, long fromNanos)
            throws InterruptedException {
        Instant now = since.plusNanos(fromNanos - startNanos);
        boolean isNeeded = !atLeast.isZero() || known.value().isAfter(now);
        boolean fits = atLeast.toSeconds() < Instant.MAX.getEpochSecond() - now.getEpochSecond();
        return !vacated.isDone() && (!isNeeded || end.compareAndSet(known, fits ? now.plus(atLeast) : Instant.MAX));
    }
}
