package io.quorate.embedded;

import io.quorate.spi.testing.BackendContract;

/** Three members in memory keep the contract of backends. */
final class BackendContractTest extends BackendContract implements OnThreeMembers {}
