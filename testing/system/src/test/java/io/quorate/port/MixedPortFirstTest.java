package io.quorate.port;

import io.quorate.lock.testing.LockContract;
import io.quorate.spi.testing.BackendContract;
import io.quorate.support.Full;
import org.junit.jupiter.api.Nested;

/** The contracts on an embedded ensemble, where the first client of each test comes over the ZooKeeper port. */
@Full
final class MixedPortFirstTest {

    @Nested
    final class BackendSuite extends BackendContract implements OnPortClientFirst {}

    @Nested
    final class PortOnlyLockSuite extends LockContract implements OnPort {}
}
