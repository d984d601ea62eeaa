package io.quorate.remote;

import io.quorate.spi.testing.BackendContract;
import io.quorate.support.Gate;

/** An ensemble of three ZooKeeper servers keeps the contract of backends. */
@Gate
final class BackendContractTest extends BackendContract implements OnServerEnsemble {}
