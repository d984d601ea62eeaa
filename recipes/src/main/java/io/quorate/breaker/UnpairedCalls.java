package io.quorate.breaker;

import static java.util.Objects.requireNonNull;

import io.quorate.ForAuthors;
import java.util.Comparator;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.jspecify.annotations.Nullable;

/**
 * Connects a circuit breaker to a framework that asks for permission and reports an outcome, but passes no object from
 * the one to the other. The duration of a call shows when it began, and thus whether it was a probe.
 *
 * <p>Use one object for all calls of a breaker. Safe for use by many threads. No method waits for the backend.
 */
@ForAuthors
public final class UnpairedCalls {

    /** Probes that never end must not fill the heap. */
    private static final int MAX_PROBES = 1_000;

    private record Running(Trial.Probe probe, Gate entered, long startNanos) {}

    private final SharedCircuitBreaker breaker;
    private final Circuit circuit;
    private final Deque<Running> probes = new ConcurrentLinkedDeque<>();

    private UnpairedCalls(SharedCircuitBreaker breaker) {
        this.breaker = breaker;
        this.circuit = breaker.circuit();
    }

    /**
     * Returns a new object for a breaker.
     *
     * @throws IllegalArgumentException if Quorate has not created the breaker
     */
    public static UnpairedCalls of(CircuitBreaker breaker) {
        if (requireNonNull(breaker, "breaker") instanceof SharedCircuitBreaker shared) {
            return new UnpairedCalls(shared);
        }
        throw new IllegalArgumentException("pass a breaker from CircuitBreaker.of, not a " + breaker.getClass());
    }

    /** Returns whether a call may pass. If so, the caller must later call {@link #record} or {@link #release}. */
    public boolean tryAcquire() {
        Gate gate = circuit.gateForCall();
        if (gate.isClosed()) {
            return true;
        }
        Running probe = takeProbe(gate);
        if (probe == null) {
            circuit.countRejection();
            return false;
        }
        probes.addLast(probe);
        if (probes.size() > MAX_PROBES) {
            probes.pollFirst();
        }
        return true;
    }

    private @Nullable Running takeProbe(Gate gate) {
        Trial.Probe probe = gate.way() == Gate.Way.PROBE ? circuit.takeProbe(gate) : null;
        return probe == null ? null : new Running(probe, gate, breaker.awakeNanos());
    }

    /** Reports that a call was not made, or that its outcome does not count. The newest probe counts as that call. */
    public void release() {
        Running newest = probes.pollLast();
        if (newest != null) {
            circuit.releaseProbe(newest.probe());
        }
    }

    /**
     * Reports a call that has just ended. The predicates of the options do not apply.
     *
     * @param durationNanos how long it took; a negative duration counts as zero
     */
    public void record(boolean failed, long durationNanos) {
        Gate gate = circuit.gateForCall();
        long switchedNanos = circuit.switchedNanos();
        long duration = Math.max(0, durationNanos);
        if (switchedNanos != Long.MIN_VALUE && duration > breaker.awakeNanos() - switchedNanos) {
            // The call began in an earlier state.
            return;
        }
        boolean isSlow = duration > gate.slowNanos();
        if (gate.isClosed()) {
            if (gate.times()) {
                gate.window().addSpeed(isSlow, 1);
            }
            breaker.count(gate, failed, isSlow);
            return;
        }
        Running probe = probeThatBegan(breaker.awakeNanos() - duration, gate);
        if (probe != null) {
            circuit.endProbe(probe.probe(), probe.entered(), failed, isSlow);
        }
    }

    private @Nullable Running probeThatBegan(long startNanos, Gate gate) {
        probes.removeIf(probe -> !probe.entered().countsIn(gate));
        while (true) {
            Running nearest = probes.stream()
                    .min(Comparator.comparingLong(probe -> Math.abs(probe.startNanos() - startNanos)))
                    .orElse(null);
            if (nearest == null) {
                // The caller has not asked for permission, or another call has released this probe.
                return takeProbe(gate);
            }
            if (probes.remove(nearest)) {
                return nearest;
            }
        }
    }
}
