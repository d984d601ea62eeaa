package io.quorate.embedded;

import io.quorate.shard.testing.ShardDeploymentContract;

/** The contract on three members in memory. */
final class ThreeMemberShardDeploymentContractTest extends ShardDeploymentContract implements OnThreeMembers {}
