package io.quorate.testing.junit;

import io.quorate.Quorate;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.lease.LockLease;

/**
 * Starts three members and takes a lock, so that a JVM that records the loaded classes finds those that a test suite
 * needs first.
 */
final class FirstStart {

    private FirstStart() {}

    /** Takes no arguments and prints nothing. */
    public static void main(String[] args) throws InterruptedException {
        try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.inMemory(3).start();
                Quorate quorate = Quorate.open(ensemble.backend())) {
            LockLease lease = quorate.lock("first").acquire();
            lease.close();
        }
    }
}
