package io.quorate.breaker.guard;

import io.quorate.breaker.internal.circuit.CallbackLock;
import io.quorate.recipe.Timer;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The open sessions of a guard. The oldest one lends its event loop to the guard's timer. The guard's lock protects
 * everything.
 */
final class OpenSessions {

    private final CallbackLock lock;
    private final Runnable tick;
    private final Map<Session, Timer> timers = new LinkedHashMap<>();

    /** @param tick sets the timer; runs under the lock when the timer expires, and when a session opens or ends */
    OpenSessions(CallbackLock lock, Runnable tick) {
        this.lock = lock;
        this.tick = tick;
    }

    /** Keeps a session until it ends. Must not be called under the lock. */
    void add(Session session) {
        session.onState(state -> removeIfEnded(session, state));
        lock.run(() -> {
            timers.put(session, new Timer(session, lock::run));
            tick.run();
        });
        // It may have ended before the registration.
        removeIfEnded(session, session.state());
    }

    private void removeIfEnded(Session session, SessionState state) {
        if (state.isTerminal()) {
            lock.run(() -> {
                Timer timer = timers.remove(session);
                if (timer != null) {
                    timer.cancel();
                    tick.run();
                }
            });
        }
    }

    /** Replaces the time of the next tick. Does nothing without a session. */
    void tickAfter(Duration delay) {
        timers.values().stream().findFirst().ifPresent(timer -> timer.set(delay, tick));
    }

    void cancelTick() {
        timers.values().forEach(Timer::cancel);
    }

    /** Returns a session, if possible a connected one. */
    Optional<Session> any() {
        return timers.keySet().stream()
                .filter(session -> session.state() == SessionState.CONNECTED)
                .findFirst()
                .or(() -> timers.keySet().stream().findFirst());
    }
}
