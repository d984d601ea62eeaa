package io.quorate.remote;

import io.quorate.shard.testing.ShardFailureContract;

/** Owners of shards keep their contract on ZooKeeper, with an ensemble of three. */
final class EnsembleShardFailureContractTest extends ShardFailureContract implements OnServerEnsemble {}
