package io.quorate.client;

import io.quorate.QuorateListener;
import java.util.List;

/** Passes each event to several listeners. */
final class ListenerChain implements QuorateListener {

    private final List<QuorateListener> listeners;

    ListenerChain(List<QuorateListener> listeners) {
        this.listeners = List.copyOf(listeners);
    }

    /** Calls all listeners, even if some throw. The client logs the first exception. */
    @Override
    public void onEvent(Event event) {
        RuntimeException first = null;
        for (QuorateListener listener : listeners) {
            try {
                listener.onEvent(event);
            } catch (RuntimeException e) {
                first = first == null ? e : first;
            }
        }
        if (first != null) {
            throw first;
        }
    }
}
