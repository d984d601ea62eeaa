package io.quorate.remote;

import io.quorate.queue.testing.TaskDeliveryContract;

/** Deliveries of tasks keep their contract on ZooKeeper, with an ensemble of three. */
final class EnsembleTaskDeliveryContractTest extends TaskDeliveryContract implements OnServerEnsemble {}
