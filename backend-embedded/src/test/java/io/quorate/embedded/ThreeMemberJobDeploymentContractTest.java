package io.quorate.embedded;

import io.quorate.job.testing.JobDeploymentContract;

/** The contract of scheduled jobs on three members in memory. */
final class ThreeMemberJobDeploymentContractTest extends JobDeploymentContract implements OnThreeMembers {}
