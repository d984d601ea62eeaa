package io.quorate.embedded;

import io.quorate.group.testing.LeaderWatcherContract;
import io.quorate.leader.testing.LeaderElectionContract;
import io.quorate.leader.testing.LeaderLatchContract;
import io.quorate.lock.testing.LockContract;
import io.quorate.lock.testing.MultiLockContract;
import io.quorate.lock.testing.ReadWriteLockContract;
import io.quorate.lock.testing.RevocationContract;
import io.quorate.lock.testing.SemaphoreContract;
import io.quorate.recipes.testing.FirstUseContract;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.support.Full;
import io.quorate.support.Gate;
import io.quorate.testing.QueueIsolationContract;
import java.nio.file.Path;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The contracts of locks and leaders on three members. */
@Full
final class ThreeMemberLeaseRecipesTest {

    @Nested
    final class LockSuite extends LockContract implements OnThreeMembers {}

    /** The contract of locks on three durable members. */
    @Nested
    @Gate
    final class DurableLockSuite extends LockContract {

        @TempDir
        private static Path directory = Path.of("set by JUnit");

        @RegisterExtension
        static final SharedEnsemble ENSEMBLE = new SharedEnsemble(
                () -> EnsembleOptions.builder(3).directory(directory).build());

        @Override
        public BackendFixture newFixture() {
            return ENSEMBLE.newFixture();
        }
    }

    @Nested
    @Gate
    final class ReadWriteLockSuite extends ReadWriteLockContract implements OnThreeMembers {}

    @Nested
    @Gate
    final class MultiLockSuite extends MultiLockContract implements OnThreeMembers {}

    @Nested
    @Gate
    final class SemaphoreSuite extends SemaphoreContract implements OnThreeMembers {}

    @Nested
    @Gate
    final class RevocationSuite extends RevocationContract implements OnThreeMembers {}

    @Nested
    @Gate
    final class QueueIsolationSuite extends QueueIsolationContract implements OnThreeMembers {}

    @Nested
    @Gate
    final class FirstUseSuite extends FirstUseContract implements OnThreeMembers {}

    @Nested
    @Gate
    final class LeaderElectionSuite extends LeaderElectionContract implements OnThreeMembers {}

    @Nested
    @Gate
    final class LeaderLatchSuite extends LeaderLatchContract implements OnThreeMembers {}

    @Nested
    @Gate
    final class LeaderWatcherSuite extends LeaderWatcherContract implements OnThreeMembers {}
}
