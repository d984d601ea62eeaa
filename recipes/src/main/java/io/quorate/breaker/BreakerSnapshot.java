package io.quorate.breaker;

import static io.quorate.internal.Printable.printable;

import io.quorate.Incubating;
import io.quorate.breaker.CircuitBreaker.CallCounts;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The override of a circuit breaker and the reports of its instances, at one moment and for display.
 *
 * @param override the stored override. An expired one stays until an instance removes it, see {@link #overrideAt}
 * @param overrideEndsAt when the override expires, by the clock of the client that has set it
 * @param instances the instances that had a call in the last five minutes
 */
@Incubating
public record BreakerSnapshot(
        Optional<ManualOverride> override, Optional<Instant> overrideEndsAt, List<Instance> instances) {

    /** Copies the list. */
    public BreakerSnapshot {
        instances = List.copyOf(instances);
    }

    /** Returns the override, unless it has expired at the given time. */
    public Optional<ManualOverride> overrideAt(Instant now) {
        return overrideEndsAt.filter(now::isBefore).flatMap(end -> override);
    }

    /** Returns the names of the instances whose breaker is open or half-open. */
    public List<String> openInstances() {
        return instances.stream()
                .filter(instance -> instance.state() != CircuitBreaker.State.CLOSED)
                .map(Instance::name)
                .toList();
    }

    /**
     * The breaker of one instance. It publishes its calls once a second.
     *
     * @param name the owner name of the client
     * @param state its state, apart from an override
     * @param calls the calls within its sliding window, or those that opened it
     */
    public record Instance(String name, CircuitBreaker.State state, CallCounts calls) {

        /** Escapes foreign text in the name. */
        public Instance {
            name = printable(name);
        }
    }
}
