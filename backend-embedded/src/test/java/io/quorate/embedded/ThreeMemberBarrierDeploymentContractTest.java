package io.quorate.embedded;

import io.quorate.barrier.testing.BarrierDeploymentContract;

/** The contract of barriers during deployments on three members in memory. */
final class ThreeMemberBarrierDeploymentContractTest extends BarrierDeploymentContract implements OnThreeMembers {}
