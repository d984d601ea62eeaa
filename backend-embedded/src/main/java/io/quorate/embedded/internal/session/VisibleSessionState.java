package io.quorate.embedded.internal.session;

import io.quorate.Subscription;
import io.quorate.internal.EscapingLogger;
import io.quorate.spi.SessionState;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.slf4j.Logger;

/** The state of a session as its user sees it. Changed on the session's event loop only, read by any thread. */
final class VisibleSessionState {

    private static final Logger log = EscapingLogger.of(VisibleSessionState.class);

    /** One registration. The same consumer may have several. */
    private static final class Listener {
        final Consumer<SessionState> consumer;

        Listener(Consumer<SessionState> consumer) {
            this.consumer = consumer;
        }
    }

    private final String session;
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();
    private volatile SessionState state = SessionState.CONNECTED;

    VisibleSessionState(String session) {
        this.session = session;
    }

    SessionState get() {
        return state;
    }

    Subscription onChange(Consumer<SessionState> consumer) {
        Listener listener = new Listener(consumer);
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    /** Publishes a state and notifies the listeners, unless a terminal state was published before. */
    void publish(SessionState now) {
        if (!state.isTerminal()) {
            state = now;
            listeners.forEach(listener -> notifyListener(listener, now));
        }
    }

    private void notifyListener(Listener listener, SessionState now) {
        if (!listeners.contains(listener)) {
            return;
        }
        try {
            listener.consumer.accept(now);
        } catch (Throwable e) {
            log.error("A state listener of {} threw", session, e);
        }
    }
}
