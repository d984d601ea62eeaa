package io.quorate.embedded;

import io.quorate.shard.testing.ShardFailureContract;

/** The contract on three members in memory. */
final class ThreeMemberShardFailureContractTest extends ShardFailureContract implements OnThreeMembers {}
