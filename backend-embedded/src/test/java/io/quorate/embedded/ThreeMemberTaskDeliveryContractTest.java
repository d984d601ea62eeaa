package io.quorate.embedded;

import io.quorate.queue.testing.TaskDeliveryContract;

/** The contract of deliveries on three members in memory. */
final class ThreeMemberTaskDeliveryContractTest extends TaskDeliveryContract implements OnThreeMembers {}
