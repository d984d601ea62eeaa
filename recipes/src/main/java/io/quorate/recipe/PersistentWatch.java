package io.quorate.recipe;

import static java.util.Objects.requireNonNull;

import io.quorate.BackendUnavailableException;
import io.quorate.ForAuthors;
import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.Subscription;
import io.quorate.internal.EscapingLogger;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import io.quorate.spi.Watch;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.WatchListener;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Watches one key from session to session: when a session ends, the watch continues on the client's next one.
 *
 * <p>A new session knows nothing of what the one before has seen, and may be served by a member that lags behind. So
 * the watch first makes a linearizable read of the key. The member has then caught up, and no batch is older than the
 * last one.
 *
 * <p>Confined to an executor that runs its tasks one at a time, except for {@link #isConnected()}.
 */
@ForAuthors
public final class PersistentWatch {

    /** Receives the updates of the watch, on its executor. */
    public interface Listener {
        /**
         * Brings the view up to date. An initial batch carries the whole state. If this method throws, the watch begins
         * again after a pause.
         */
        void onBatch(WatchBatch batch);

        /** Reports a session, before its first batch. The entries that an earlier session owned are gone. */
        default void onSession(Session session) {}

        /** Reports that the backend cannot be reached, or refuses. Another attempt follows. */
        void onUnavailable(QuorateException cause);

        /** Reports that the client or its backend is closed. Nothing follows. */
        void onClosed(QuorateException cause);
    }

    private static final Logger log = EscapingLogger.of(PersistentWatch.class);

    private final Executor executor;
    private final Key key;
    private final BiFunction<Session, WatchListener, Subscription> opener;
    private final Listener listener;
    private final SessionLoop sessions;

    /** Whether the next batch must not be older than a state that is known already. */
    private boolean needsLatest;

    /** Whether the member should catch up before the first batch. */
    private boolean prefersLatest;

    private @Nullable Subscription watch;
    private volatile @Nullable Session current;

    /**
     * Creates a watch that {@link #connect()} starts.
     *
     * @param executor runs one task at a time, and calls the listener
     */
    public PersistentWatch(RecipeContext context, Executor executor, Key key, Watch.Scope scope, Listener listener) {
        this(context, executor, key, (session, batches) -> session.watch(key, scope, batches), listener);
        requireNonNull(scope, "scope");
    }

    PersistentWatch(
            RecipeContext context,
            Executor executor,
            Key key,
            BiFunction<Session, WatchListener, Subscription> opener,
            Listener listener) {
        this.executor = executor;
        this.key = requireNonNull(key, "key");
        this.opener = opener;
        this.listener = requireNonNull(listener, "listener");
        this.sessions = new SessionLoop(context, executor, this::connected, this::unavailable);
    }

    /** Makes sure that the first batch is not older than the next call of {@link #connect()}. */
    void requireLatest() {
        needsLatest = true;
    }

    /**
     * Works as {@link #requireLatest()} does, but also begins to watch if the read is refused. An open
     * {@code GuardedBackend} refuses reads and still allows watches.
     */
    void preferLatest() {
        prefersLatest = true;
    }

    /** Asks for a session and watches on it. */
    public void connect() {
        sessions.connect();
    }

    /** Returns whether there is a connected session on which the state has arrived. */
    public boolean isConnected() {
        Session session = current;
        return session != null && session.state() == SessionState.CONNECTED;
    }

    /** Stops watching. */
    public void close() {
        sessions.close();
        current = null;
        if (watch != null) {
            watch.close();
            watch = null;
        }
    }

    private void connected(Session session) {
        listener.onSession(session);
        // Without the read, the watch stays ahead of later writes, which the backend may hold back after a failover.
        if (!needsLatest && (!prefersLatest || session.startsWatchesAtLatest())) {
            watch(session);
            return;
        }
        // The root cannot be read, and a read of any key lets the member catch up.
        session.get(key.isRoot() ? RecipeRoots.GROUPS : key, Read.LATEST)
                .whenComplete((entry, failure) -> executor.execute(() -> {
                    if (failure == null || mayWatchAfter(Failures.of(failure))) {
                        watch(session);
                    } else {
                        sessions.retry(Failures.of(failure));
                    }
                }));
    }

    private boolean mayWatchAfter(QuorateException failedRead) {
        // An overload passes soon, so it does not justify an outdated state.
        return !needsLatest && !BackendUnavailableException.Reason.OVERLOADED.isReasonOf(failedRead);
    }

    private void watch(Session session) {
        if (sessions.isClosed()) {
            return;
        }
        try {
            watch = opener.apply(session, new Batches(session));
        } catch (QuorateException e) {
            sessions.retry(e);
        }
    }

    /** Passes on what arrives on one session. Batches that arrive while the executor is busy become one. */
    private final class Batches implements WatchListener {
        private final Session session;
        private final PendingBatches pending = new PendingBatches();

        private boolean isAbandoned;

        Batches(Session session) {
            this.session = session;
        }

        @Override
        public void onBatch(WatchBatch batch) {
            if (pending.add(batch)) {
                executor.execute(this::deliver);
            }
        }

        private void deliver() {
            List<WatchBatch> batches = pending.take();
            if (sessions.isClosed() || isAbandoned || batches.isEmpty()) {
                return;
            }
            needsLatest = true;
            current = session;
            try {
                listener.onBatch(WatchBatch.merge(batches));
                sessions.succeeded();
            } catch (Throwable e) {
                watchAgain(e);
            }
        }

        /** The listener has missed a batch, so it needs the whole state again. */
        private void watchAgain(Throwable cause) {
            log.error("A change of {} could not be applied; it is read again", key, cause);
            isAbandoned = true;
            if (watch != null) {
                watch.close();
                watch = null;
            }
            sessions.retry(
                    new BackendUnavailableException("a change of " + key + " could not be applied: " + cause, cause));
        }

        @Override
        public void onEnd(QuorateException cause) {
            executor.execute(() -> {
                if (!isAbandoned) {
                    ended(cause);
                }
            });
        }

        private void ended(QuorateException cause) {
            watch = null;
            current = null;
            if (session.state().isTerminal()) {
                connect();
            } else {
                sessions.retry(cause);
            }
        }
    }

    private void unavailable(QuorateException cause) {
        current = null;
        if (sessions.isClosed()) {
            listener.onClosed(cause);
        } else {
            listener.onUnavailable(cause);
        }
    }
}
