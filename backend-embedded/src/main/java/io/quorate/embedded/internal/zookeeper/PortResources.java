package io.quorate.embedded.internal.zookeeper;

import io.quorate.internal.EscapingLogger;
import org.slf4j.Logger;

/**
 * The memory budget, the request scheduler and the log of limits that all connections of a ZooKeeper port share,
 * whichever member serves them.
 */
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
