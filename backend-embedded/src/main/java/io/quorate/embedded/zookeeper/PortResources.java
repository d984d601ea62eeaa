package io.quorate.embedded.zookeeper;

import io.quorate.internal.EscapingLogger;
import org.slf4j.Logger;

/** The memory, the time and the log that all connections of a port share, whichever member serves them. */
record PortResources(MemoryBudget memory, RequestScheduler scheduler, LimitLog limits) {

    private static final Logger log = EscapingLogger.of(LimitLog.class);

    static PortResources of(ServedEnsemble ensemble) {
        LimitLog limits = new LimitLog(line -> log.warn("{}", line), ensemble::nanos);
        return new PortResources(
                new MemoryBudget(ensemble.heap().portBytes(), ensemble::nanos, limits),
                new RequestScheduler(ensemble),
                limits);
    }
}
