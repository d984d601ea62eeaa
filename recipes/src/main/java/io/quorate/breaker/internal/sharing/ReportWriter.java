package io.quorate.breaker.internal.sharing;

import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.breaker.CircuitBreaker.State;
import io.quorate.internal.EscapingLogger;
import io.quorate.recipe.Failures;
import io.quorate.spi.Session;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps the report of one breaker in the backend, with one commit at a time. The report shows the breaker's state and
 * recent calls to other instances, and ends with the session. {@link Sharing} calls this class in each sync: after each
 * change, and at each <i>tick</i>, which comes once a second. Guarded by the lock of the client's {@link BreakerWatch}.
 */
final class ReportWriter {

    private static final Logger log = EscapingLogger.of(ReportWriter.class);

    private final BreakerWatch watch;
    private final Key root;
    private final int number;
    private final Runnable onCommitted;
    private boolean isCommitting;
    private boolean hasFailed;

    ReportWriter(BreakerWatch watch, Key root, Runnable onCommitted) {
        this.watch = watch;
        this.root = root;
        this.number = watch.nextNumber();
        this.onCommitted = onCommitted;
    }

    /** Returns the key of the report, or null without a session. */
    @Nullable
    Key key() {
        Session session = watch.session();
        return session == null ? null : BreakerEntries.reportKey(root, session.id(), number);
    }

    /**
     * Writes the report if it has changed. New counts and retries wait for a tick; a new state does not.
     *
     * @param source makes the report from the owner name; null to withdraw it
     * @return false if a later tick has to write
     */
    boolean write(BreakerEntries entries, @Nullable Function<String, Report> source, boolean isTick) {
        Session session = watch.session();
        Key key = key();
        if (session == null || key == null || !watch.isCurrent() || isCommitting) {
            // The watch or the commit causes another sync.
            return true;
        }
        Report stored = entries.report(key);
        boolean exists = entries.hasReport(key);
        Report wanted = source == null ? null : source.apply(session.options().ownerName());
        // A new report needs one of the client's limited places. The limit is higher for reports about an outage.
        boolean isNeeded = wanted != null
                && (exists
                        || watch.reserve(
                                key,
                                wanted.state() != State.CLOSED
                                        || wanted.isFailing()
                                        || entries.peers().stream()
                                                .anyMatch(peer -> peer.report().isFailing())));
        if (wanted == null || !isNeeded) {
            if (!exists) {
                watch.release(key);
                return true;
            }
            return (isTick || !hasFailed) && send(session, Commit.builder().delete(key));
        }
        if (wanted.equals(stored)) {
            return true;
        }
        return (isTick || (!hasFailed && isUrgent(exists, stored, wanted)))
                && send(
                        session,
                        exists
                                ? Commit.builder().update(key, wanted.encode())
                                : Commit.builder().createOwned(key, wanted.encode()));
    }

    /** Returns whether others need a change before the next tick. The turn is the number of the latest trial. */
    private static boolean isUrgent(boolean exists, @Nullable Report stored, Report wanted) {
        return stored == null
                ? !exists && wanted.state() != State.CLOSED
                : stored.state() != wanted.state()
                        || stored.turn() != wanted.turn()
                        || (wanted.state() != State.CLOSED && stored.isFailing() != wanted.isFailing());
    }

    private boolean send(Session session, Commit.Builder commit) {
        isCommitting = true;
        // The commit may fail at once, and the caller is in the middle of a sync.
        watch.lock()
                .afterRelease(() -> watch.commits().add(() -> Failures.commit(session, commit.build()), this::ended));
        return true;
    }

    private void ended(@Nullable Throwable failure) {
        if (failure != null) {
            log.debug("A commit below {} failed: {}", root, failure.getMessage());
        }
        watch.lock().run(() -> {
            isCommitting = false;
            hasFailed = failure != null;
            onCommitted.run();
        });
    }
}
