package io.quorate.breaker;

import static io.quorate.internal.Printable.printable;

import io.quorate.breaker.CircuitBreaker.CallCounts;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import java.util.List;
import java.util.Optional;

/**
 * The part of a circuit breaker that its instances share, at one moment and for display.
 *
 * @param state the shared state. An instance that fails alone may have opened for itself
 * @param epoch the number of the shared state, which rises by one with each change
 * @param override the override that holds, if there is one
 * @param windows the calls of each instance that made some. While the breaker is open, these are the calls that opened
 *     it
 */
public record BreakerSnapshot(
        CircuitBreaker.State state, long epoch, Optional<ManualOverride> override, List<Window> windows) {

    /** Copies the list. */
    public BreakerSnapshot {
        windows = List.copyOf(windows);
    }

    /**
     * The calls of one instance within its sliding window. Instances publish them once a second.
     *
     * @param instance the owner name of the client
     * @param epoch the epoch in which the calls were made
     * @param calls their numbers
     */
    public record Window(String instance, long epoch, CallCounts calls) {

        /** Escapes foreign text in the name. */
        public Window {
            instance = printable(instance);
        }
    }
}
