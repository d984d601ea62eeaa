package io.quorate.embedded;

import io.quorate.spi.testing.BackendContract;
import io.quorate.support.Gate;

/** Three members in memory keep the contract of backends. */
@Gate
final class BackendContractTest extends BackendContract implements OnThreeMembers {}
