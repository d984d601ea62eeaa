package io.quorate.spi;

import io.quorate.ForAuthors;
import io.quorate.Key;
import io.quorate.SessionId;
import io.quorate.Subscription;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Forwards everything but the operations to another session: its identity, state, time, watches and end. The subclass
 * implements each operation, so that none is passed on by oversight.
 */
@ForAuthors
public abstract class ForwardingSession implements Session {

    /** The wrapped session. */
    protected final Session session;

    /** Wraps a session. */
    protected ForwardingSession(Session session) {
        this.session = session;
    }

    @Override
    public SessionId id() {
        return session.id();
    }

    @Override
    public SessionOptions options() {
        return session.options();
    }

    @Override
    public Capabilities capabilities() {
        return session.capabilities();
    }

    @Override
    public SessionState state() {
        return session.state();
    }

    @Override
    public long provenUntilNanos() {
        return session.provenUntilNanos();
    }

    @Override
    public Ticker ticker() {
        return session.ticker();
    }

    @Override
    public EventLoop eventLoop() {
        return session.eventLoop();
    }

    @Override
    public Subscription onState(Consumer<SessionState> listener) {
        return session.onState(listener);
    }

    @Override
    public boolean startsWatchesAtLatest() {
        return session.startsWatchesAtLatest();
    }

    @Override
    public <T> Optional<T> unwrap(Class<T> type) {
        return session.unwrap(type);
    }

    @Override
    public Watch watch(Key key, Watch.Scope scope, WatchListener listener) {
        return session.watch(key, scope, listener);
    }

    @Override
    public Key location() {
        return session.location();
    }

    @Override
    public Watch watchAbsolute(Key key, WatchListener listener) {
        return session.watchAbsolute(key, listener);
    }

    @Override
    public CompletableFuture<Void> closeAsync() {
        return session.closeAsync();
    }

    @Override
    public void close() {
        session.close();
    }

    @Override
    public String toString() {
        return session.toString();
    }
}
