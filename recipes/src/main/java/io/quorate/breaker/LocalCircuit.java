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
    private Phase phase = Phase.INITIAL;
    private long sinceNanos;

    /** The time on the ticker at which the probe of each slot began. */
    private final long[] begun = new long[CircuitBreakerOptions.MAX_PROBES];

    LocalCircuit(Runnable changed) {
        this.changed = changed;
        Arrays.fill(begun, FREE);
    }

    Phase phase() {
        return phase;
    }

    long sinceNanos() {
        return sinceNanos;
    }

    /** Closes the circuit. */
    void reset(long now) {
        if (!(phase instanceof Phase.Closed)) {
            become(new Phase.Closed(phase.epoch() + 1), now);
        }
    }

    /** Continues from an open phase of the shared state, which this instance saw at the given time. */
    void openSince(int round, long observedNanos) {
        become(new Phase.Open(phase.epoch() + 1, round), observedNanos);
    }

    /** Opens, if it is closed. */
    void trip(long now) {
        apply(new Phase.ThresholdCrossed(), CircuitBreakerOptions.MAX_PROBES, now);
    }

    /** Changes the phase if its time is over. */
    void advance(long now, CircuitBreakerOptions options) {
        if (phase instanceof Phase.Open open && now - sinceNanos >= open.waitNanos(options)) {
            apply(new Phase.WaitOver(), options.permittedProbes(), now);
        }
        if (phase instanceof Phase.HalfOpen && hasLateProbe(now, options)) {
            apply(new Phase.ProbeFailed(), options.permittedProbes(), now);
        }
        if (phase instanceof Phase.HalfOpen half) {
            half.completion(options.permittedProbes())
                    .ifPresent(completion -> apply(completion, options.permittedProbes(), now));
        }
    }

    /** Returns a free slot for a probe, or null if there is none. */
    @Nullable
    Slot take(long now, CircuitBreakerOptions options) {
        if (!(phase instanceof Phase.HalfOpen half)) {
            return null;
        }
        for (int slot = 0; slot < options.permittedProbes(); slot++) {
            if (begun[slot] == FREE && !half.hasPassed(slot)) {
                begun[slot] = now;
                return new Slot(phase.epoch(), slot);
            }
        }
        return null;
    }

    /**
     * The slot of a running probe.
     *
     * @param epoch the phase that permitted the probe
     * @param number the number of the probe in that phase
     */
    record Slot(long epoch, int number) {}

    /** Reports that a probe succeeded. Probes of an earlier phase do not count. */
    void passed(Slot slot, long now, CircuitBreakerOptions options) {
        // The probe's time may be over although no caller has advanced the circuit since.
        advance(now, options);
        if (slot.epoch() == phase.epoch()) {
            apply(new Phase.ProbePassed(slot.number()), options.permittedProbes(), now);
        }
    }

    void failed(Slot slot, long now, CircuitBreakerOptions options) {
        if (slot.epoch() == phase.epoch()) {
            apply(new Phase.ProbeFailed(), options.permittedProbes(), now);
        }
    }

    void release(Slot slot) {
        if (slot.epoch() == phase.epoch()) {
            begun[slot.number()] = FREE;
        }
    }

    private boolean hasLateProbe(long now, CircuitBreakerOptions options) {
        Phase.HalfOpen half = (Phase.HalfOpen) phase;
        for (int slot = 0; slot < begun.length; slot++) {
            boolean underWay = begun[slot] != FREE && !half.hasPassed(slot);
            if (underWay && now - begun[slot] >= options.probeTimeout().toNanos()) {
                return true;
            }
        }
        return false;
    }

    private void apply(Phase.Trigger trigger, int permittedProbes, long now) {
        Phase next = Phase.next(phase, trigger, permittedProbes);
        if (!next.equals(phase)) {
            become(next, now);
        }
    }

    private void become(Phase next, long now) {
        if (next.epoch() != phase.epoch()) {
            sinceNanos = now;
            Arrays.fill(begun, FREE);
        }
        phase = next;
        changed.run();
    }
}
