package io.quorate.breaker;

import static io.quorate.internal.Printable.printable;

import io.quorate.Incubating;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The override of a circuit breaker and its open instances, at one moment and for display.
 *
 * @param override the stored override. An expired one stays until an instance removes it, see {@link #overrideAt}
 * @param overrideEndsAt when the override expires, by the clock of the client that has set it
 * @param openInstances the sorted owner names of the instances whose own calls have opened the breaker, and that had a
 *     call in the last five minutes. Closed instances report nothing. The list may be incomplete, see
 *     {@link #instancesAtLimit}
 */
@Incubating
public record BreakerSnapshot(
        Optional<ManualOverride> override, Optional<Instant> overrideEndsAt, List<String> openInstances) {

    /** The most open breakers that one client reports. */
    public static final int MAX_REPORTED = 200;

    /** Copies the list, and escapes foreign text in it. */
    public BreakerSnapshot {
        openInstances = openInstances.stream().map(name -> printable(name)).toList();
    }

    /**
     * Returns the sorted owner names of the instances that report {@value #MAX_REPORTED} open breakers. Such an
     * instance may have further open breakers, which no snapshot shows. Clients with the same owner name count as one
     * instance. Overrides have no such limit.
     *
     * @param all the snapshots of all breakers
     */
    public static List<String> instancesAtLimit(Collection<BreakerSnapshot> all) {
        Map<String, Integer> reports = new TreeMap<>();
        all.forEach(breaker -> breaker.openInstances().forEach(owner -> reports.merge(owner, 1, Integer::sum)));
        reports.values().removeIf(count -> count < MAX_REPORTED);
        return List.copyOf(reports.keySet());
    }

    /** Returns the override, unless it has expired at the given time. */
    public Optional<ManualOverride> overrideAt(Instant now) {
        return overrideEndsAt.filter(now::isBefore).flatMap(end -> override);
    }
}
