package io.quorate.port;

import io.quorate.leader.testing.LeaderLatchContract;
import io.quorate.lock.testing.LockContract;
import io.quorate.spi.testing.BackendContract;
import io.quorate.support.Full;
import org.junit.jupiter.api.Nested;

/** The contracts on one embedded ensemble, with in-process clients and clients of its ZooKeeper port. */
@Full
final class MixedClientsTest {

    @Nested
    final class BackendSuite extends BackendContract implements OnMixedClients {}

    @Nested
    final class LockSuite extends LockContract implements OnMixedClients {}

    @Nested
    final class LeaderLatchSuite extends LeaderLatchContract implements OnMixedClients {}
}
