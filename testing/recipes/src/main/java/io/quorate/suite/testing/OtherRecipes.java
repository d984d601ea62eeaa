package io.quorate.suite.testing;

import io.quorate.barrier.testing.BarrierContract;
import io.quorate.barrier.testing.BarrierDeploymentContract;
import io.quorate.barrier.testing.LatchContract;
import io.quorate.breaker.testing.GuardedBackendContract;
import io.quorate.discovery.testing.DiscoveryContract;
import io.quorate.group.testing.GroupContract;
import io.quorate.queue.testing.TaskDeliveryContract;
import io.quorate.queue.testing.TaskQueueContract;
import io.quorate.recipes.testing.AuditContract;
import io.quorate.recipes.testing.CallbackExecutorContract;
import io.quorate.recipes.testing.CatalogContract;
import io.quorate.recipes.testing.EntryWatcherContract;
import io.quorate.recipes.testing.FinishedLeaseContract;
import io.quorate.recipes.testing.FirstUseContract;
import io.quorate.recipes.testing.HandleContract;
import io.quorate.shard.testing.ShardContract;
import io.quorate.shard.testing.ShardDeploymentContract;
import io.quorate.shard.testing.ShardFailureContract;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.testing.GrowthContract;
import io.quorate.text.testing.ForeignTextContract;
import io.quorate.value.testing.IdContract;
import io.quorate.value.testing.ValueContract;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Runs the contracts that {@link MainRecipes} lacks on one backend. A subclass creates the fixture.
 *
 * <p>It leaves out {@link io.quorate.recipes.testing.RefusalContract}, which needs a limit that the backend can reach.
 */
@ExtendWith(ProcessWideTestsRunAlone.class)
public abstract class OtherRecipes implements BackendFixture.Factory {

    @Nested
    final class GuardedBackendSuite extends GuardedBackendContract {
        @Override
        public BackendFixture newFixture() {
            return OtherRecipes.this.newFixture();
        }
    }

    @Nested
    final class ValueSuite extends ValueContract {
        @Override
        public BackendFixture newFixture() {
            return OtherRecipes.this.newFixture();
        }
    }

    @Nested
    final class IdSuite extends IdContract {
        @Override
        public BackendFixture newFixture() {
            return OtherRecipes.this.newFixture();
        }
    }

    @Nested
    final class TaskQueueSuite extends TaskQueueContract {
        @Override
        public BackendFixture newFixture() {
            return OtherRecipes.this.newFixture();
        }
    }

    @Nested
    final class TaskDeliverySuite extends TaskDeliveryContract {
        @Override
        public BackendFixture newFixture() {
            return OtherRecipes.this.newFixture();
        }
    }

    @Nested
    final class BarrierSuite extends BarrierContract {
        @Override
        public BackendFixture newFixture() {
            return OtherRecipes.this.newFixture();
        }
    }

    @Nested
    final class BarrierDeploymentSuite extends BarrierDeploymentContract {
        @Override
        public BackendFixture newFixture() {
            return OtherRecipes.this.newFixture();
        }
    }

    @Nested
    final class LatchSuite extends LatchContract {
        @Override
        public BackendFixture newFixture() {
            return OtherRecipes.this.newFixture();
        }
    }

    @Nested
    final class GroupSuite extends GroupContract {
        @Override
        public BackendFixture newFixture() {
            return OtherRecipes.this.newFixture();
        }
    }

    @Nested
    final class DiscoverySuite extends DiscoveryContract {
        @Override
        public BackendFixture newFixture() {
            return OtherRecipes.this.newFixture();
        }
    }

    @Nested
    final class ShardSuite extends ShardContract {
        @Override
        public BackendFixture newFixture() {
            return OtherRecipes.this.newFixture();
        }
    }

    @Nested
    final class ShardDeploymentSuite extends ShardDeploymentContract {
        @Override
        public BackendFixture newFixture() {
            return OtherRecipes.this.newFixture();
        }
    }

    @Nested
    final class ShardFailureSuite extends ShardFailureContract {
        @Override
        public BackendFixture newFixture() {
            return OtherRecipes.this.newFixture();
        }
    }

    @Nested
    final class CallbackExecutorSuite extends CallbackExecutorContract {
        @Override
        public BackendFixture newFixture() {
            return OtherRecipes.this.newFixture();
        }
    }

    @Nested
    final class AuditSuite extends AuditContract {
        @Override
        public BackendFixture newFixture() {
            return OtherRecipes.this.newFixture();
        }
    }

    @Nested
    final class CatalogSuite extends CatalogContract {
        @Override
        public BackendFixture newFixture() {
            return OtherRecipes.this.newFixture();
        }
    }

    @Nested
    final class EntryWatcherSuite extends EntryWatcherContract {
        @Override
        public BackendFixture newFixture() {
            return OtherRecipes.this.newFixture();
        }
    }

    @Nested
    final class FinishedLeaseSuite extends FinishedLeaseContract {
        @Override
        public BackendFixture newFixture() {
            return OtherRecipes.this.newFixture();
        }
    }

    @Nested
    final class ForeignTextSuite extends ForeignTextContract {
        @Override
        public BackendFixture newFixture() {
            return OtherRecipes.this.newFixture();
        }
    }

    @Nested
    final class HandleSuite extends HandleContract {
        @Override
        public BackendFixture newFixture() {
            return OtherRecipes.this.newFixture();
        }
    }

    @Nested
    final class GrowthSuite extends GrowthContract {
        @Override
        public BackendFixture newFixture() {
            return OtherRecipes.this.newFixture();
        }
    }

    @Nested
    final class FirstUseSuite extends FirstUseContract {
        @Override
        public BackendFixture newFixture() {
            return OtherRecipes.this.newFixture();
        }
    }
}
