package io.quorate.internal.client;

import io.quorate.QuorateListener;
import io.quorate.internal.EscapingLogger;
import java.util.List;
import org.slf4j.Logger;

/** Passes each event to several listeners. */
final class ListenerChain implements QuorateListener {

    private static final Logger log = EscapingLogger.of(ListenerChain.class);

    private final List<QuorateListener> listeners;

    ListenerChain(List<QuorateListener> listeners) {
        this.listeners = List.copyOf(listeners);
    }

    /** Calls all listeners, even if some throw. */
    @Override
    public void onEvent(Event event) {

        for (QuorateListener listener : listeners) {
            try {
                listener.onEvent(event);
            } catch (Throwable e) {
                log.error("The event listener threw", e);
            }
        }
    }
}
