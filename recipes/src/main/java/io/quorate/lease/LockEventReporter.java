package io.quorate.lease;

import io.quorate.QuorateListener;
import io.quorate.Subscription;
import io.quorate.internal.EscapingLogger;
import io.quorate.internal.QueuedLog;
import io.quorate.lease.Lease.LossCause;
import io.quorate.recipe.RecipeContext;
import io.quorate.spi.Session;
import io.quorate.spi.Ticker;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Reports one attempt to acquire a lock, and the end of its lease, to the user's listener and the debug log. While the
 * attempt waits, it also reports that at intervals.
 *
 * <p>The calls come from the event loop, except that any thread may report the failure or the end of the lease. The
 * flag {@code decided} lets either a grant or a failure be reported, never both.
 */
final class LockEventReporter implements WaitQueue.Observer {

    private static final Logger log = EscapingLogger.of(LockEventReporter.class);

    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(10);

    /** The part of the lock's name before its first slash. Events carry it instead of the whole name. */
    private final String family;

    /** The lock in words, with its whole name. Null if this attempt is not logged. */
    private final @Nullable String description;

    private final RecipeContext events;
    private final AtomicBoolean decided = new AtomicBoolean();
    private volatile @Nullable Ticker ticker;
    private volatile long begunNanos;
    private volatile long grantedNanos;
    private volatile boolean acquired;
    private volatile Subscription nextReport = () -> {};

    private LockEventReporter(String family, @Nullable String description, RecipeContext events) {
        this.family = family;
        this.description = description;
        this.events = events;
    }

    /** Returns an observer of one attempt for the recipe of the given name. */
    static WaitQueue.Observer of(String name, String description, RecipeContext events) {
        boolean isLogged = log.isDebugEnabled();
        return events.hasListener() || isLogged
                ? new LockEventReporter(QuorateListener.Event.familyOf(name), isLogged ? description : null, events)
                : WaitQueue.Observer.NONE;
    }

    @Override
    public void began(Session session) {
        if (ticker == null) {
            // The ticker of the first session still works after that session has ended.
            begunNanos = session.ticker().nanos();
            ticker = session.ticker();
        }
        nextReport.close();
        scheduleReport(session);
    }

    private void scheduleReport(Session session) {
        try {
            nextReport = session.eventLoop().schedule(() -> reportWaiting(session), REPORT_INTERVAL);
        } catch (RejectedExecutionException e) {
            // The session has ended. The attempt fails, or begins again in the next one.
        }
        // Another thread may have ended the attempt before it could see this timer.
        if (decided.get()) {
            nextReport.close();
        }
    }

    private void reportWaiting(Session session) {
        if (!decided.get()) {
            if (description != null) {
                debug("Still waiting for {} after {}", description, since(begunNanos));
            }
            events.emit(new LockEvent.Waiting(family, since(begunNanos)));
            scheduleReport(session);
        }
    }

    @Override
    public void granted(long token, int others) {
        // A second grant is reported too: it follows if the first lease was lost before its delivery.
        if (!decided.compareAndSet(false, true) && !acquired) {
            return;
        }
        nextReport.close();
        grantedNanos = nanos();
        acquired = true;
        if (description != null) {
            debug("Acquired {} under token {} after waiting {}", description, token, since(begunNanos));
        }
        events.emit(new LockEvent.Acquired(family, token, since(begunNanos), others));
    }

    @Override
    public void ended(long token, LossCause cause) {
        if (!acquired) {
            // Granted too late: the caller had given up, and the listener knows that.
            return;
        }
        Duration held = since(grantedNanos);
        // The lease itself warns of the other causes.
        if (description != null && (cause == LossCause.RELEASED || cause == LossCause.SESSION_CLOSED)) {
            debug("Released {} under token {} after holding it for {}", description, token, held);
        }
        events.emit(
                cause == LossCause.RELEASED
                        ? new LockEvent.Released(family, token, held)
                        : new LockEvent.Lost(family, token, held, cause));
    }

    @Override
    public void notGranted() {
        if (decided.compareAndSet(false, true)) {
            nextReport.close();
            if (description != null) {
                debug(
                        "Did not acquire {} within {}: it was busy, or the attempt failed or was cancelled",
                        description,
                        since(begunNanos));
            }
            events.emit(new LockEvent.NotAcquired(family, since(begunNanos)));
        }
    }

    private void debug(String pattern, Object... arguments) {
        events.shared(QueuedLog.class, QueuedLog::withoutThreads).debug(log, pattern, arguments);
    }

    private Duration since(long nanos) {
        return Duration.ofNanos(Math.max(0, nanos() - nanos));
    }

    /** Returns zero, as {@link #begunNanos} is, until there was a session. */
    private long nanos() {
        Ticker current = ticker;
        return current == null ? 0 : current.nanos();
    }
}
