package io.quorate.embedded;

import io.quorate.barrier.testing.BarrierContract;
import io.quorate.barrier.testing.BarrierDeploymentContract;
import io.quorate.barrier.testing.LatchContract;
import io.quorate.breaker.testing.CircuitBreakerContract;
import io.quorate.breaker.testing.GuardedBackendContract;
import io.quorate.config.testing.ConfigContract;
import io.quorate.discovery.testing.DiscoveryContract;
import io.quorate.group.testing.GroupContract;
import io.quorate.group.testing.LeaderWatcherContract;
import io.quorate.job.testing.JobDeploymentContract;
import io.quorate.job.testing.ScheduledJobContract;
import io.quorate.leader.testing.LeaderElectionContract;
import io.quorate.leader.testing.LeaderLatchContract;
import io.quorate.lock.testing.LockContract;
import io.quorate.lock.testing.MultiLockContract;
import io.quorate.lock.testing.ReadWriteLockContract;
import io.quorate.lock.testing.RevocationContract;
import io.quorate.lock.testing.SemaphoreContract;
import io.quorate.queue.testing.TaskDeliveryContract;
import io.quorate.queue.testing.TaskQueueContract;
import io.quorate.recipes.testing.FirstUseContract;
import io.quorate.shard.testing.ShardContract;
import io.quorate.shard.testing.ShardDeploymentContract;
import io.quorate.shard.testing.ShardFailureContract;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.testing.QueueIsolationContract;
import io.quorate.value.testing.IdContract;
import io.quorate.value.testing.ValueContract;
import java.nio.file.Path;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The contracts of recipes on three members, which are in memory unless a suite says otherwise. */
final class ThreeMemberRecipesTest {

    @Nested
    final class LockSuite extends LockContract implements OnThreeMembers {}

    @Nested
    final class ReadWriteLockSuite extends ReadWriteLockContract implements OnThreeMembers {}

    @Nested
    final class MultiLockSuite extends MultiLockContract implements OnThreeMembers {}

    @Nested
    final class SemaphoreSuite extends SemaphoreContract implements OnThreeMembers {}

    @Nested
    final class RevocationSuite extends RevocationContract implements OnThreeMembers {}

    @Nested
    final class QueueIsolationSuite extends QueueIsolationContract implements OnThreeMembers {}

    @Nested
    final class LeaderElectionSuite extends LeaderElectionContract implements OnThreeMembers {}

    @Nested
    final class LeaderLatchSuite extends LeaderLatchContract implements OnThreeMembers {}

    @Nested
    final class LeaderWatcherSuite extends LeaderWatcherContract implements OnThreeMembers {}

    @Nested
    final class GroupSuite extends GroupContract implements OnThreeMembers {}

    @Nested
    final class DiscoverySuite extends DiscoveryContract implements OnThreeMembers {}

    @Nested
    final class ShardSuite extends ShardContract implements OnThreeMembers {}

    @Nested
    final class ShardDeploymentSuite extends ShardDeploymentContract implements OnThreeMembers {}

    @Nested
    final class ShardFailureSuite extends ShardFailureContract implements OnThreeMembers {}

    @Nested
    final class ScheduledJobSuite extends ScheduledJobContract implements OnThreeMembers {}

    @Nested
    final class JobDeploymentSuite extends JobDeploymentContract implements OnThreeMembers {}

    @Nested
    final class ConfigSuite extends ConfigContract implements OnThreeMembers {}

    @Nested
    final class CircuitBreakerSuite extends CircuitBreakerContract implements OnThreeMembers {}

    @Nested
    final class GuardedBackendSuite extends GuardedBackendContract implements OnThreeMembers {}

    @Nested
    final class ValueSuite extends ValueContract implements OnThreeMembers {}

    @Nested
    final class IdSuite extends IdContract implements OnThreeMembers {}

    @Nested
    final class TaskQueueSuite extends TaskQueueContract implements OnThreeMembers {}

    @Nested
    final class TaskDeliverySuite extends TaskDeliveryContract implements OnThreeMembers {}

    @Nested
    final class BarrierSuite extends BarrierContract implements OnThreeMembers {}

    @Nested
    final class BarrierDeploymentSuite extends BarrierDeploymentContract implements OnThreeMembers {}

    @Nested
    final class LatchSuite extends LatchContract implements OnThreeMembers {}

    @Nested
    final class FirstUseSuite extends FirstUseContract implements OnThreeMembers {}

    /** The contract of locks on three durable members. */
    @Nested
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
}
