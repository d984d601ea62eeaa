package io.quorate.remote;

import io.quorate.spi.testing.BackendContract;

/** Sessions of both kinds keep the contract when their roles are the reverse of those in {@link MixedContractTest}. */
final class MixedPortFirstContractTest extends BackendContract implements OnPortClientFirst {}
