package io.quorate.samples.lock;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorate.Quorate;
import io.quorate.lease.LockLease;
import org.apache.curator.test.TestingServer;
import org.junit.jupiter.api.Test;

class ZooKeeperRestartTest {

    @Test
    void holderKeepsItsLockWhenTheServerRestarts() throws Exception {
        try (TestingServer server = new TestingServer()) {
            String uri = "zookeeper://" + server.getConnectString() + "/shop";
            try (Quorate ana = Quorate.open(uri);
                    LockLease lease = ana.lock("report").acquire()) {
                server.restart();

                try (Quorate ben = Quorate.open(uri)) {
                    assertTrue(ben.lock("report").tryAcquire().isEmpty());
                    assertTrue(lease.isHeld());
                }
            }
        }
    }
}
