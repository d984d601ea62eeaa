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
import io.quorate.recipes.testing.ChildrenContract;
import io.quorate.recipes.testing.EntryWatcherContract;
import io.quorate.recipes.testing.FinishedLeaseContract;
import io.quorate.recipes.testing.FirstStateContract;
import io.quorate.recipes.testing.FirstUseContract;
import io.quorate.recipes.testing.HandleContract;
import io.quorate.recipes.testing.StateContract;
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
    final class GuardedBackendSuite extends GuardedBackendContract implements InSuite {}

    @Nested
    final class ValueSuite extends ValueContract implements InSuite {}

    @Nested
    final class IdSuite extends IdContract implements InSuite {}

    @Nested
    final class TaskQueueSuite extends TaskQueueContract implements InSuite {}

    @Nested
    final class TaskDeliverySuite extends TaskDeliveryContract implements InSuite {}

    @Nested
    final class BarrierSuite extends BarrierContract implements InSuite {}

    @Nested
    final class BarrierDeploymentSuite extends BarrierDeploymentContract implements InSuite {}

    @Nested
    final class LatchSuite extends LatchContract implements InSuite {}

    @Nested
    final class GroupSuite extends GroupContract implements InSuite {}

    @Nested
    final class DiscoverySuite extends DiscoveryContract implements InSuite {}

    @Nested
    final class ShardSuite extends ShardContract implements InSuite {}

    @Nested
    final class ShardDeploymentSuite extends ShardDeploymentContract implements InSuite {}

    @Nested
    final class ShardFailureSuite extends ShardFailureContract implements InSuite {}

    @Nested
    final class CallbackExecutorSuite extends CallbackExecutorContract implements InSuite {}

    @Nested
    final class AuditSuite extends AuditContract implements InSuite {}

    @Nested
    final class CatalogSuite extends CatalogContract implements InSuite {}

    @Nested
    final class EntryWatcherSuite extends EntryWatcherContract implements InSuite {}

    @Nested
    final class ChildrenSuite extends ChildrenContract implements InSuite {}

    @Nested
    final class FinishedLeaseSuite extends FinishedLeaseContract implements InSuite {}

    @Nested
    final class ForeignTextSuite extends ForeignTextContract implements InSuite {}

    @Nested
    final class HandleSuite extends HandleContract implements InSuite {}

    @Nested
    final class StateSuite extends StateContract implements InSuite {}

    @Nested
    final class GrowthSuite extends GrowthContract implements InSuite {}

    @Nested
    final class FirstStateSuite extends FirstStateContract implements InSuite {}

    @Nested
    final class FirstUseSuite extends FirstUseContract implements InSuite {}
}
