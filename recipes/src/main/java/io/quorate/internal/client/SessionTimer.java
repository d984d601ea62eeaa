package io.quorate.internal.client;

import io.quorate.Subscription;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs a task once, after a delay on a session's event loop. If the session ends first, the task runs at that moment,
 * because the event loop would drop it. The client uses this timer for retries that must not need a new thread.
 */
final class SessionTimer implements Subscription {

    private final Runnable task;
    private final AtomicBoolean done = new AtomicBoolean();
    private volatile Subscription timer = () -> {};
    private volatile Subscription end = () -> {};

    private SessionTimer(Runnable task) {
        this.task = task;
    }

    static SessionTimer start(Session session, Runnable task, Duration delay) {
        SessionTimer started = new SessionTimer(task);
        started.end = session.onState(started::sessionIs);
        try {
            started.timer = session.eventLoop().schedule(started::run, delay);
        } catch (RejectedExecutionException e) {
            started.run();
        }
        // The session may have ended before the registration.
        started.sessionIs(session.state());
        return started;
    }

    @Override
    public void close() {
        if (done.compareAndSet(false, true)) {
            forget();
        }
    }

    private void sessionIs(SessionState state) {
        if (state.isTerminal()) {
            run();
        }
    }

    private void run() {
        if (done.compareAndSet(false, true)) {
            forget();
            task.run();
        }
    }

    private void forget() {
        timer.close();
        end.close();
    }
}
