package io.quorate.spi.kit;

import static java.util.Objects.requireNonNull;

import io.quorate.ForAuthors;
import io.quorate.QuorateException;
import io.quorate.SessionClosedException;
import io.quorate.SessionExpiredException;
import io.quorate.SessionId;
import io.quorate.Subscription;
import io.quorate.internal.EscapingLogger;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The state of a {@link Session}, its listeners, and whether the user has begun to close it.
 *
 * <p>Call {@code publish} on the session's event loop only. Any thread may call the other methods.
 */
@ForAuthors
public final class SessionLifecycle {

    private static final Logger log = EscapingLogger.of(SessionLifecycle.class);

    private final SessionId session;
    private final List<Registration> listeners = new CopyOnWriteArrayList<>();
    private volatile SessionState state = SessionState.CONNECTED;
    private volatile boolean closing;

    /** Creates the lifecycle of a session that is connected. */
    public SessionLifecycle(SessionId session) {
        this.session = requireNonNull(session, "session");
    }

    /** One registration of a listener, which may be registered several times. */
    private static final class Registration {
        private final Consumer<SessionState> listener;

        Registration(Consumer<SessionState> listener) {
            this.listener = requireNonNull(listener, "listener");
        }
    }

    /** Implements {@link Session#state()}. */
    public SessionState state() {
        return state;
    }

    /** Implements {@link Session#onState}. A listener that throws is logged, and does not affect the others. */
    public Subscription onState(Consumer<SessionState> listener) {
        Registration registration = new Registration(listener);
        listeners.add(registration);
        return () -> listeners.remove(registration);
    }

    /** Records that the user has closed the session. From now on {@link #refusal()} returns an exception. */
    public void beginClosing() {
        closing = true;
    }

    /** Returns whether the user has closed the session. Operations may still be in flight. */
    public boolean isClosing() {
        return closing;
    }

    /** Returns the exception for a new operation or watch, or {@code null} while the session accepts them. */
    public @Nullable QuorateException refusal() {
        SessionState now = state;
        if (now == SessionState.EXPIRED) {
            return new SessionExpiredException(session);
        }
        return closing || now == SessionState.CLOSED ? new SessionClosedException(session) : null;
    }

    /** Changes the state and notifies the listeners. Has no effect if the state is the same, or is terminal already. */
    public void publish(SessionState next) {
        publish(next, () -> {});
    }

    /**
     * Changes the state as {@link #publish(SessionState)} does, and runs a step before it notifies the listeners.
     *
     * @param step runs even if the state does not change. It can end watches and operations, whose users must see the
     *     new state
     */
    public void publish(SessionState next, Runnable step) {
        boolean changes = requireNonNull(next, "next") != state && !state.isTerminal();
        if (changes) {
            state = next;
        }
        step.run();
        if (changes) {
            listeners.forEach(registration -> notify(registration, next));
        }
    }

    private void notify(Registration registration, SessionState next) {
        try {
            registration.listener.accept(next);
        } catch (Throwable e) {
            log.error("A state listener of session {} threw", session, e);
        }
    }
}
