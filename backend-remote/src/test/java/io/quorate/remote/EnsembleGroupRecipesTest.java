package io.quorate.remote;

import io.quorate.discovery.testing.DiscoveryContract;
import io.quorate.group.testing.GroupContract;
import io.quorate.job.testing.JobDeploymentContract;
import io.quorate.job.testing.ScheduledJobContract;
import io.quorate.shard.testing.ShardContract;
import io.quorate.shard.testing.ShardDeploymentContract;
import io.quorate.shard.testing.ShardFailureContract;
import io.quorate.support.Full;
import org.junit.jupiter.api.Nested;

/** The contracts of groups, discovery, shards and jobs on an ensemble of three ZooKeeper servers. */
@Full
final class EnsembleGroupRecipesTest {

    @Nested
    final class GroupSuite extends GroupContract implements OnServerEnsemble {}

    @Nested
    final class DiscoverySuite extends DiscoveryContract implements OnServerEnsemble {}

    @Nested
    final class ShardSuite extends ShardContract implements OnServerEnsemble {}

    @Nested
    final class ShardDeploymentSuite extends ShardDeploymentContract implements OnServerEnsemble {}

    @Nested
    final class ShardFailureSuite extends ShardFailureContract implements OnServerEnsemble {}

    @Nested
    final class ScheduledJobSuite extends ScheduledJobContract implements OnServerEnsemble {}

    @Nested
    final class JobDeploymentSuite extends JobDeploymentContract implements OnServerEnsemble {}
}
