package io.quorate.breaker;

import static io.quorate.internal.Printable.printable;

import io.quorate.breaker.CircuitBreaker.CallCounts;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The part of a circuit breaker that its instances share, at one moment and for display.
 *
 * @param state the shared state. An instance that fails alone may have opened for itself
 * @param epoch the number of the shared state, which rises by one with each change
 * @param override the stored override. An expired one stays until an instance removes it, see {@link #overrideAt}
 * @param overrideEndsAt when the override expires, by the clock of the client that has set it
 * @param windows the calls of each instance that made some. While the breaker is open, these are the calls that opened
 *     it
 */
public record BreakerSnapshot(
        CircuitBreaker.State state,
        long epoch,
        Optional<ManualOverride> override,
        Optional<Instant> overrideEndsAt,
        List<Window> windows) {

    /** Copies the list. */
    public BreakerSnapshot {
        windows = List.copyOf(windows);
    }

    /** Returns the override, unless it has expired at the given time. */
    public Optional<ManualOverride> overrideAt(Instant now) {
        return overrideEndsAt.filter(now::isBefore).flatMap(end -> override);
    }

    /** Returns the names of the instances that reject calls although the shared state is closed. */
    public List<String> openAlone() {
        return windows.stream()
                .filter(window ->
                        state == CircuitBreaker.State.CLOSED && window.epoch() == epoch && window.isOpenAlone())
                .map(Window::instance)
                .toList();
    }

    /**
     * The calls of one instance within its sliding window. Instances publish them once a second.
     *
     * @param instance the owner name of the client
     * @param epoch the epoch in which the calls were made
     * @param calls their numbers
     * @param isOpenAlone whether the instance was open or half-open for itself
     */
    public record Window(String instance, long epoch, CallCounts calls, boolean isOpenAlone) {

        /** Escapes foreign text in the name. */
        public Window {
            instance = printable(instance);
        }
    }
}
