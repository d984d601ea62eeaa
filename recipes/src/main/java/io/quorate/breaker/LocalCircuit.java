package io.quorate.breaker;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The circuit that this instance uses when it decides alone. It has no timer: its owner calls {@link #advance}. Guarded
 * by the owner's lock.
 *
 * <p>A probe without an answer fails after its timeout.
 */
final class LocalCircuit {

    private static final long FREE = Long.MIN_VALUE;

    private final Runnable changed;
    private CircuitState circuitState = CircuitState.INITIAL;
    private long sinceNanos;

    /** The time on the ticker at which the probe of each slot began. */
    private final long[] begun = new long[CircuitBreakerOptions.MAX_PROBES];

    LocalCircuit(Runnable changed) {
        this.changed = changed;
        Arrays.fill(begun, FREE);
    }

    CircuitState circuitState() {
        return circuitState;
    }

    long sinceNanos() {
        return sinceNanos;
    }

    /** Closes the circuit. */
    void reset(long now) {
        if (!(circuitState instanceof CircuitState.Closed)) {
            become(new CircuitState.Closed(circuitState.epoch() + 1), now);
        }
    }

    /** Continues from an open state of the shared state, which this instance saw at the given time. */
    void openSince(int round, long observedNanos) {
        become(new CircuitState.Open(circuitState.epoch() + 1, round), observedNanos);
    }

    /** Opens, if it is closed. */
    void trip(long now) {
        apply(new CircuitState.ThresholdCrossed(), CircuitBreakerOptions.MAX_PROBES, now);
    }

    /** Changes the state if its time is over. */
    void advance(long now, CircuitBreakerOptions options) {
        if (circuitState instanceof CircuitState.Open open && now - sinceNanos >= open.waitNanos(options)) {
            apply(new CircuitState.WaitOver(), options.permittedProbes(), now);
        }
        if (circuitState instanceof CircuitState.HalfOpen && hasLateProbe(now, options)) {
            apply(new CircuitState.ProbeFailed(), options.permittedProbes(), now);
        }
        if (circuitState instanceof CircuitState.HalfOpen half) {
            half.completion(options.permittedProbes())
                    .ifPresent(completion -> apply(completion, options.permittedProbes(), now));
        }
    }

    /** Returns a free slot for a probe, or null if there is none. */
    @Nullable
    Slot take(long now, CircuitBreakerOptions options) {
        if (!(circuitState instanceof CircuitState.HalfOpen half)) {
            return null;
        }
        for (int slot = 0; slot < options.permittedProbes(); slot++) {
            if (begun[slot] == FREE && !half.hasPassed(slot)) {
                begun[slot] = now;
                return new Slot(circuitState.epoch(), slot);
            }
        }
        return null;
    }

    /**
     * The slot of a running probe.
     *
     * @param epoch the state that permitted the probe
     * @param number the number of the probe in that state
     */
    record Slot(long epoch, int number) {}

    /** Reports that a probe succeeded. Probes of an earlier state do not count. */
    void passed(Slot slot, long now, CircuitBreakerOptions options) {
        // The probe's time may be over although no caller has advanced the circuit since.
        advance(now, options);
        if (slot.epoch() == circuitState.epoch()) {
            apply(new CircuitState.ProbePassed(slot.number()), options.permittedProbes(), now);
        }
    }

    void failed(Slot slot, long now, CircuitBreakerOptions options) {
        if (slot.epoch() == circuitState.epoch()) {
            apply(new CircuitState.ProbeFailed(), options.permittedProbes(), now);
        }
    }

    void release(Slot slot) {
        if (slot.epoch() == circuitState.epoch()) {
            begun[slot.number()] = FREE;
        }
    }

    private boolean hasLateProbe(long now, CircuitBreakerOptions options) {
        CircuitState.HalfOpen half = (CircuitState.HalfOpen) circuitState;
        for (int slot = 0; slot < begun.length; slot++) {
            boolean underWay = begun[slot] != FREE && !half.hasPassed(slot);
            if (underWay && now - begun[slot] >= options.probeTimeout().toNanos()) {
                return true;
            }
        }
        return false;
    }

    private void apply(CircuitState.Trigger trigger, int permittedProbes, long now) {
        CircuitState next = CircuitState.next(circuitState, trigger, permittedProbes);
        if (!next.equals(circuitState)) {
            become(next, now);
        }
    }

    private void become(CircuitState next, long now) {
        if (next.epoch() != circuitState.epoch()) {
            sinceNanos = now;
            Arrays.fill(begun, FREE);
        }
        circuitState = next;
        changed.run();
    }
}
