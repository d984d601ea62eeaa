package io.quorate.internal.client;

import io.quorate.QuorateListener;
import io.quorate.internal.EscapingLogger;
import io.quorate.recipe.SerialExecutor;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Delivers events to the user's listener: in order, one at a time, on the callback executor, and with a bound on how
 * many wait.
 *
 * <p>Safe for use by many threads. {@link #emit} never waits and never throws.
 */
final class Events {

    /** The instance for a client without a listener. */
    static final Events NONE = new Events(null, Runnable::run);

    /** How many events may wait for a slow listener. */
    static final int MAX_WAITING = 4096;

    /**
     * How many more may wait if they are rare, such as a change of leaders: a listener that misses one shows a wrong
     * state for long.
     */
    private static final int ROOM_FOR_RARE = 1024;

    private static final Logger log = EscapingLogger.of(Events.class);

    private final @Nullable QuorateListener listener;
    private final SerialExecutor executor;
    private final AtomicInteger waiting = new AtomicInteger();
    private final AtomicLong dropped = new AtomicLong();

    private Events(@Nullable QuorateListener listener, Executor executor) {
        this.listener = listener;
        this.executor = new SerialExecutor("the event listener", executor);
    }

    /** Returns the events for a listener that runs on an executor. */
    static Events to(QuorateListener listener, Executor executor) {
        return new Events(listener, executor);
    }

    /** Returns whether there is a listener; if not, nothing needs to be measured. */
    boolean isObserved() {
        return listener != null;
    }

    /** Delivers an event; does nothing without a listener. */
    void emit(QuorateListener.Event event) {
        QuorateListener receiver = listener;
        if (receiver == null) {
            return;
        }
        if (waiting.incrementAndGet() > (event.isFrequent() ? MAX_WAITING : MAX_WAITING + ROOM_FOR_RARE)) {
            waiting.decrementAndGet();
            dropped.incrementAndGet();
            return;
        }
        executor.execute(() -> {
            waiting.decrementAndGet();
            reportDropped(receiver);
            receiver.onEvent(event);
        });
    }

    private void reportDropped(QuorateListener receiver) {
        long count = dropped.getAndSet(0);
        if (count > 0) {
            try {
                receiver.onEvent(new QuorateListener.EventsDropped(count));
            } catch (Throwable e) {
                log.error("The event listener threw", e);
            }
        }
    }
}
