package io.quorate.remote;

import io.quorate.barrier.testing.BarrierDeploymentContract;

/** Barriers during deployments keep their contract on ZooKeeper, with an ensemble of three. */
final class EnsembleBarrierDeploymentContractTest extends BarrierDeploymentContract implements OnServerEnsemble {}
