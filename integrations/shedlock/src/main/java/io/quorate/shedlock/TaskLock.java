package io.quorate.shedlock;

import io.quorate.OutcomeUnknownException;
import io.quorate.Quorate;
import io.quorate.QuorateException;
import io.quorate.Subscription;
import io.quorate.TimeoutExceededException;
import io.quorate.lease.LockLease;
import io.quorate.spi.Ticker;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;

/**
 * ShedLock's handle for one running task. It releases the lease when the task ends, or when a timer on the client's
 * event loop reaches {@code lockAtMostFor}. The {@link Reservation} enforces {@code lockAtLeastFor}.
 *
 * <p>Extending the lock passes the lease to a new object with a new timer. {@link #isOver} decides the race between the
 * task's thread and the timer.
 */
final class TaskLock extends AbstractSimpleLock {

    private final Quorate quorate;
    private final LockLease lease;
    private final Reservation reservation;
    private final Ticker ticker;
    private final Runnable onUnlock;
    private final long startNanos;

    /** Set by the first of these: the task ends, the lock is extended, or {@code lockAtMostFor} is over. */
    private final AtomicBoolean isOver = new AtomicBoolean();

    private final CompletableFuture<Subscription> limit;

    /** Completes when the last attempt to extend the lock has ended. */
    private volatile CompletableFuture<Void> extension = CompletableFuture.completedFuture(null);

    TaskLock(
            LockConfiguration configuration,
            Quorate quorate,
            LockLease lease,
            Reservation reservation,
            Ticker ticker,
            Runnable onUnlock) {
        super(configuration);
        this.quorate = quorate;
        this.lease = lease;
        this.reservation = reservation;
        this.ticker = ticker;
        this.onUnlock = onUnlock;
        this.startNanos = ticker.nanos();
        // If the session ends before, the lease ends with it.
        this.limit = quorate.context()
                .session()
                .thenApply(session -> session.eventLoop()
                        .schedule(() -> extension.thenRun(this::endLease), configuration.getLockAtMostFor()));
    }

    private void endLease() {
        if (isOver.compareAndSet(false, true)) {
            lease.close();
        }
    }

    @Override
    protected void doUnlock() {
        onUnlock.run();
        limit.thenAccept(Subscription::close);
        endLease();
    }

    /** The old limit waits for an extension that began in time. If the backend does not answer, it applies again. */
    @Override
    protected Optional<SimpleLock> doExtend(LockConfiguration next) {
        CompletableFuture<Void> decided = new CompletableFuture<>();
        extension = decided;
        try {
            // The timer of the limit may be late.
            boolean isInTime = elapsed().compareTo(lockConfiguration.getLockAtMostFor()) < 0;
            if (isInTime && renewed(next) && isOver.compareAndSet(false, true)) {
                limit.thenAccept(Subscription::close);
                return Optional.of(new TaskLock(next, quorate, lease, reservation, ticker, onUnlock));
            }
            endLease();
            return Optional.empty();
        } catch (QuorateException e) {
            throw QuorateLockProvider.failed(e);
        } finally {
            decided.complete(null);
        }
    }

    private Duration elapsed() {
        return Duration.ofNanos(ticker.nanos() - startNanos);
    }

    /** Outlasts a short outage, because {@code KeepAliveLockProvider} stops extending after its first failure. */
    private boolean renewed(LockConfiguration next) {
        long askedNanos = ticker.nanos();
        Duration deadline =
                elapsed().plus(quorate.context().sessionOptions().timeout().multipliedBy(2));
        while (true) {
            try {
                return reservation.renew(next.getLockAtLeastFor(), askedNanos);
            } catch (TimeoutExceededException | OutcomeUnknownException e) {
                if (elapsed().compareTo(deadline) >= 0) {
                    throw e;
                }
            } catch (InterruptedException e) {
                throw QuorateLockProvider.interrupted(e);
            }
        }
    }
}
