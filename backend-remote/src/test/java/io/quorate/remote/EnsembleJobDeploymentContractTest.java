package io.quorate.remote;

import io.quorate.job.testing.JobDeploymentContract;

/** Scheduled jobs keep their contract on ZooKeeper, with an ensemble of three. */
final class EnsembleJobDeploymentContractTest extends JobDeploymentContract implements OnServerEnsemble {}
