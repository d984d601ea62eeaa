package io.quorate.remote;

import io.quorate.group.testing.LeaderWatcherContract;
import io.quorate.leader.testing.LeaderElectionContract;
import io.quorate.leader.testing.LeaderLatchContract;
import io.quorate.lock.testing.LockContract;
import io.quorate.lock.testing.MultiLockContract;
import io.quorate.lock.testing.ReadWriteLockContract;
import io.quorate.lock.testing.RevocationContract;
import io.quorate.lock.testing.SemaphoreContract;
import io.quorate.support.Full;
import io.quorate.testing.QueueIsolationContract;
import org.junit.jupiter.api.Nested;

/** The contracts of locks and leaders on an ensemble of three ZooKeeper servers. */
@Full
final class EnsembleLeaseRecipesTest {

    @Nested
    final class LockSuite extends LockContract implements OnServerEnsemble {}

    @Nested
    final class ReadWriteLockSuite extends ReadWriteLockContract implements OnServerEnsemble {}

    @Nested
    final class MultiLockSuite extends MultiLockContract implements OnServerEnsemble {}

    @Nested
    final class SemaphoreSuite extends SemaphoreContract implements OnServerEnsemble {}

    @Nested
    final class RevocationSuite extends RevocationContract implements OnServerEnsemble {}

    @Nested
    final class QueueIsolationSuite extends QueueIsolationContract implements OnServerEnsemble {}

    @Nested
    final class LeaderElectionSuite extends LeaderElectionContract implements OnServerEnsemble {}

    @Nested
    final class LeaderLatchSuite extends LeaderLatchContract implements OnServerEnsemble {}

    @Nested
    final class LeaderWatcherSuite extends LeaderWatcherContract implements OnServerEnsemble {}
}
