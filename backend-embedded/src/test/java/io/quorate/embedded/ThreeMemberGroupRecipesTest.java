package io.quorate.embedded;

import io.quorate.discovery.testing.DiscoveryContract;
import io.quorate.group.testing.GroupContract;
import io.quorate.job.testing.JobDeploymentContract;
import io.quorate.job.testing.ScheduledJobContract;
import io.quorate.shard.testing.ShardContract;
import io.quorate.shard.testing.ShardDeploymentContract;
import io.quorate.shard.testing.ShardFailureContract;
import io.quorate.support.Full;
import org.junit.jupiter.api.Nested;

/** The contracts of groups, discovery, shards and jobs on three members in memory. */
@Full
final class ThreeMemberGroupRecipesTest {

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
}
