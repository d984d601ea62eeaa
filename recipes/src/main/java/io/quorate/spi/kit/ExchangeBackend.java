package io.quorate.spi.kit;

import static java.util.Objects.requireNonNull;

import io.quorate.BackendUnavailableException;
import io.quorate.ForAuthors;
import io.quorate.QuorateException;
import io.quorate.SessionClosedException;
import io.quorate.spi.Backend;
import io.quorate.spi.Capabilities;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.Ticker;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A backend whose sessions talk to a store in {@linkplain Exchange exchanges}. A subclass opens a
 * {@link StoreConnection} and implements {@link #describe()}.
 *
 * <p>A session has one exchange in flight. The operations that arrive meanwhile form the next one, which ends before
 * the first write that follows a read. This keeps their order. After each sixth of its timeout a session sends an
 * exchange for the store's {@linkplain Exchange#maintenance() maintenance}, an empty one if it is idle. It refuses
 * further operations with {@link BackendUnavailableException.Reason#OVERLOADED} while 10,000 are waiting.
 *
 * <p>Each session has two threads: its event loop, and one that waits for the store. If it cannot process a reply, it
 * expires. Thread-safe.
 */
@ForAuthors
public abstract class ExchangeBackend implements Backend {

    private final Capabilities capabilities;
    private final Duration closeTimeout;
    private final Ticker ticker;
    private final Set<ExchangeSession> sessions = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    /**
     * Creates a backend. It starts nothing.
     *
     * @param closeTimeout how long a session that closes waits for the store; 1 ms to 1 hour
     */
    protected ExchangeBackend(Capabilities capabilities, Duration closeTimeout, Ticker ticker) {
        this.capabilities = requireNonNull(capabilities, "capabilities");
        this.closeTimeout =
                Bounds.requireBetween("the close timeout", closeTimeout, Duration.ofMillis(1), Duration.ofHours(1));
        this.ticker = requireNonNull(ticker, "ticker");
    }

    /**
     * Opens a session in the store. It runs on a thread of the new session, and may block for a limited time.
     *
     * @param onNews any thread calls it when a watched range has changed or the connection has broken. It does not
     *     block. A lost call delays the news until the next renewal
     * @throws QuorateException as {@link Backend#open} describes
     */
    protected abstract StoreConnection connect(SessionOptions options, Runnable onNews);

    @Override
    public final Capabilities capabilities() {
        return capabilities;
    }

    @Override
    public final CompletableFuture<Session> open(SessionOptions options) {
        return open(options, UnaryOperator.identity());
    }

    /** Opens a session on a wrapper of its connection. The function runs on a thread of the new session. */
    public final CompletableFuture<Session> open(SessionOptions options, UnaryOperator<StoreConnection> wrapper) {
        capabilities.check(options);
        if (closed) {
            throw new IllegalStateException("this backend is closed; create a new one");
        }
        Opening opening = new Opening(options);
        // The event loop starts first, because it reports the failure if the other thread cannot start.
        opening.eventLoop.execute(() -> opening.io.execute(() -> opening.connect(wrapper)));
        return opening.result;
    }

    /** The attempt to open one session. */
    private final class Opening {
        private final SessionOptions options;
        private final SessionEventLoop eventLoop = new SessionEventLoop(ticker, this::onBroken);
        private final SessionEventLoop io = new SessionEventLoop(ticker, e -> eventLoop.post(() -> onBroken(e)));
        private final CompletableFuture<Session> result = new CompletableFuture<>();

        /** Confined to the event loop. */
        private @Nullable ExchangeSession session;

        Opening(SessionOptions options) {
            this.options = options;
        }

        void connect(UnaryOperator<StoreConnection> wrapper) {
            long sentNanos = ticker.nanos();
            StoreConnection connection =
                    wrapper.apply(ExchangeBackend.this.connect(options, () -> eventLoop.post(this::onNews)));
            io.rename("quorate-io-" + connection.id());
            eventLoop.execute(() -> opened(connection, sentNanos));
        }

        /** Called on the event loop when a task of either thread has thrown. */
        private void onBroken(Throwable cause) {
            result.completeExceptionally(
                    cause instanceof QuorateException known
                            ? known
                            : new BackendUnavailableException("no session could be opened: " + cause, cause));
            if (session != null) {
                session.onBroken(cause);
            } else {
                eventLoop.terminate();
                io.terminate();
            }
        }

        private void onNews() {
            if (session != null) {
                session.onNews();
            }
        }

        private void opened(StoreConnection connection, long sentNanos) {
            eventLoop.rename("quorate-event-loop-" + connection.id());
            ExchangeSession opened =
                    new ExchangeSession(options, capabilities, closeTimeout, connection, eventLoop, io);
            session = opened;
            sessions.add(opened);
            opened.start(sentNanos).thenRun(() -> sessions.remove(opened));
            if (closed) {
                result.completeExceptionally(new SessionClosedException("the backend was closed; create a new one"));
            }
            if (!result.complete(opened)) {
                opened.close();
            }
        }
    }

    /** Closes all sessions. A subclass with resources of its own overrides it, and calls it first. */
    @Override
    public void close() {
        closed = true;
        List<ExchangeSession> all = List.copyOf(sessions);
        // All at once, so that a store that does not answer costs one timeout.
        all.forEach(ExchangeSession::closeAsync);
        all.forEach(ExchangeSession::close);
    }
}
