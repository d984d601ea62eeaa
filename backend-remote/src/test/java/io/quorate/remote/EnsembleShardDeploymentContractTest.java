package io.quorate.remote;

import io.quorate.shard.testing.ShardDeploymentContract;

/** Owners of shards keep their contract on ZooKeeper, with an ensemble of three. */
final class EnsembleShardDeploymentContractTest extends ShardDeploymentContract implements OnServerEnsemble {}
