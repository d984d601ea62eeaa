package io.quorate.samples.migration;

import io.quorate.lease.LockLease;
import io.quorate.lock.DistributedLock;
import java.util.function.Consumer;
import org.apache.curator.framework.recipes.locks.InterProcessLock;

/** Runs work under both Curator's lock and Quorate's. Calls may nest if Curator's lock is re-entrant. */
record DualLock(InterProcessLock curatorLock, DistributedLock quorateLock) {

    void run(Consumer<LockLease> work) throws Exception {
        curatorLock.acquire();
        // Quorate's lock is released first, so it is free even if Curator's release fails.
        try {
            quorateLock.run(lease -> work.accept(lease));
        } finally {
            curatorLock.release();
        }
    }
}
