package io.quorate.suite.testing;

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
import io.quorate.recipes.testing.CallbackExecutorContract;
import io.quorate.recipes.testing.CatalogContract;
import io.quorate.recipes.testing.EntryWatcherContract;
import io.quorate.recipes.testing.FinishedLeaseContract;
import io.quorate.recipes.testing.FirstUseContract;
import io.quorate.recipes.testing.HandleContract;
import io.quorate.shard.testing.ShardContract;
import io.quorate.shard.testing.ShardDeploymentContract;
import io.quorate.shard.testing.ShardFailureContract;
import io.quorate.spi.testing.BackendContract;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.testing.GrowthContract;
import io.quorate.testing.QueueIsolationContract;
import io.quorate.text.testing.ForeignTextContract;
import io.quorate.value.testing.IdContract;
import io.quorate.value.testing.ValueContract;
import org.junit.jupiter.api.Nested;

/**
 * Runs the contract of backends and the contracts of all recipes on one backend. A subclass creates the fixture.
 *
 * <p>It leaves out {@link io.quorate.recipes.testing.RefusalContract}, which needs a limit that the backend can reach.
 */
public abstract class AllContracts implements BackendFixture.Factory {

    @Nested
    final class BackendSuite extends BackendContract {
        @Override
        public BackendFixture newFixture() {
            return AllContracts.this.newFixture();
        }
    }

    @Nested
    final class LockSuite extends LockContract {
        @Override
        public BackendFixture newFixture() {
            return AllContracts.this.newFixture();
        }
    }

    @Nested
    final class ReadWriteLockSuite extends ReadWriteLockContract {
        @Override
        public BackendFixture newFixture() {
            return AllContracts.this.newFixture();
        }
    }

    @Nested
    final class MultiLockSuite extends MultiLockContract {
        @Override
        public BackendFixture newFixture() {
            return AllContracts.this.newFixture();
        }
    }

    @Nested
    final class SemaphoreSuite extends SemaphoreContract {
        @Override
        public BackendFixture newFixture() {
            return AllContracts.this.newFixture();
        }
    }

    @Nested
    final class RevocationSuite extends RevocationContract {
        @Override
        public BackendFixture newFixture() {
            return AllContracts.this.newFixture();
        }
    }

    @Nested
    final class QueueIsolationSuite extends QueueIsolationContract {
        @Override
        public BackendFixture newFixture() {
            return AllContracts.this.newFixture();
        }
    }

    @Nested
    final class LeaderElectionSuite extends LeaderElectionContract {
        @Override
        public BackendFixture newFixture() {
            return AllContracts.this.newFixture();
        }
    }

    @Nested
    final class LeaderLatchSuite extends LeaderLatchContract {
        @Override
        public BackendFixture newFixture() {
            return AllContracts.this.newFixture();
        }
    }

    @Nested
    final class LeaderWatcherSuite extends LeaderWatcherContract {
        @Override
        public BackendFixture newFixture() {
            return AllContracts.this.newFixture();
        }
    }

    @Nested
    final class ConfigSuite extends ConfigContract {
        @Override
        public BackendFixture newFixture() {
            return AllContracts.this.newFixture();
        }
    }

    @Nested
    final class CircuitBreakerSuite extends CircuitBreakerContract {
        @Override
        public BackendFixture newFixture() {
            return AllContracts.this.newFixture();
        }
    }

    @Nested
    final class GuardedBackendSuite extends GuardedBackendContract {
        @Override
        public BackendFixture newFixture() {
            return AllContracts.this.newFixture();
        }
    }

    @Nested
    final class ValueSuite extends ValueContract {
        @Override
        public BackendFixture newFixture() {
            return AllContracts.this.newFixture();
        }
    }

    @Nested
    final class IdSuite extends IdContract {
        @Override
        public BackendFixture newFixture() {
            return AllContracts.this.newFixture();
        }
    }

    @Nested
    final class TaskQueueSuite extends TaskQueueContract {
        @Override
        public BackendFixture newFixture() {
            return AllContracts.this.newFixture();
        }
    }

    @Nested
    final class TaskDeliverySuite extends TaskDeliveryContract {
        @Override
        public BackendFixture newFixture() {
            return AllContracts.this.newFixture();
        }
    }

    @Nested
    final class BarrierSuite extends BarrierContract {
        @Override
        public BackendFixture newFixture() {
            return AllContracts.this.newFixture();
        }
    }

    @Nested
    final class BarrierDeploymentSuite extends BarrierDeploymentContract {
        @Override
        public BackendFixture newFixture() {
            return AllContracts.this.newFixture();
        }
    }

    @Nested
    final class LatchSuite extends LatchContract {
        @Override
        public BackendFixture newFixture() {
            return AllContracts.this.newFixture();
        }
    }

    @Nested
    final class GroupSuite extends GroupContract {
        @Override
        public BackendFixture newFixture() {
            return AllContracts.this.newFixture();
        }
    }

    @Nested
    final class DiscoverySuite extends DiscoveryContract {
        @Override
        public BackendFixture newFixture() {
            return AllContracts.this.newFixture();
        }
    }

    @Nested
    final class ShardSuite extends ShardContract {
        @Override
        public BackendFixture newFixture() {
            return AllContracts.this.newFixture();
        }
    }

    @Nested
    final class ShardDeploymentSuite extends ShardDeploymentContract {
        @Override
        public BackendFixture newFixture() {
            return AllContracts.this.newFixture();
        }
    }

    @Nested
    final class ShardFailureSuite extends ShardFailureContract {
        @Override
        public BackendFixture newFixture() {
            return AllContracts.this.newFixture();
        }
    }

    @Nested
    final class ScheduledJobSuite extends ScheduledJobContract {
        @Override
        public BackendFixture newFixture() {
            return AllContracts.this.newFixture();
        }
    }

    @Nested
    final class JobDeploymentSuite extends JobDeploymentContract {
        @Override
        public BackendFixture newFixture() {
            return AllContracts.this.newFixture();
        }
    }

    @Nested
    final class CallbackExecutorSuite extends CallbackExecutorContract {
        @Override
        public BackendFixture newFixture() {
            return AllContracts.this.newFixture();
        }
    }

    @Nested
    final class CatalogSuite extends CatalogContract {
        @Override
        public BackendFixture newFixture() {
            return AllContracts.this.newFixture();
        }
    }

    @Nested
    final class EntryWatcherSuite extends EntryWatcherContract {
        @Override
        public BackendFixture newFixture() {
            return AllContracts.this.newFixture();
        }
    }

    @Nested
    final class FinishedLeaseSuite extends FinishedLeaseContract {
        @Override
        public BackendFixture newFixture() {
            return AllContracts.this.newFixture();
        }
    }

    @Nested
    final class ForeignTextSuite extends ForeignTextContract {
        @Override
        public BackendFixture newFixture() {
            return AllContracts.this.newFixture();
        }
    }

    @Nested
    final class HandleSuite extends HandleContract {
        @Override
        public BackendFixture newFixture() {
            return AllContracts.this.newFixture();
        }
    }

    @Nested
    final class GrowthSuite extends GrowthContract {
        @Override
        public BackendFixture newFixture() {
            return AllContracts.this.newFixture();
        }
    }

    @Nested
    final class FirstUseSuite extends FirstUseContract {
        @Override
        public BackendFixture newFixture() {
            return AllContracts.this.newFixture();
        }
    }
}
