package io.quorate.lease;

import io.quorate.Subscription;
import io.quorate.spi.Session;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Delays the watches on a session's own tickets in one lock queue. Such a watch reports that an operator has deleted
 * the ticket. Most tickets leave before the delay ends, and never need one.
 *
 * <p>A ticket that arrives while the timer runs waits for the next round, so it gets its watch within twice the delay.
 * If the session has many waiting tickets, {@link QueueTracker} watches only the oldest ones. Confined to the session's
 * event loop.
 */
final class OwnWatchTimer {

    /** The delay for a held ticket must be the shorter one, because a grant restarts the timer. */
    private record Delays(Duration held, Duration waiting) {}

    private static final Delays USUAL = new Delays(Duration.ofMillis(10), Duration.ofMillis(100));
    private static final Delays IF_WATCH_IS_WRITE = new Delays(Duration.ofMillis(250), Duration.ofSeconds(1));

    private final Session session;
    private @Nullable Subscription timer;
    private boolean isForHeld;

    OwnWatchTimer(Session session) {
        this.session = session;
    }

    /**
     * Runs an action after the delay for a held or a waiting ticket, unless a timer with no longer delay is running.
     */
    void start(boolean held, Runnable action) {
        if (timer != null) {
            if (isForHeld || !held) {
                return;
            }
            timer.close();
        }
        isForHeld = held;
        Delays delays = session.capabilities().watchIsWrite() ? IF_WATCH_IS_WRITE : USUAL;
        Runnable fire = () -> {
            timer = null;
            action.run();
        };
        timer = session.eventLoop().schedule(fire, held ? delays.held : delays.waiting);
    }
}
