package io.quorate.embedded;

import io.quorate.barrier.testing.BarrierContract;
import io.quorate.barrier.testing.BarrierDeploymentContract;
import io.quorate.barrier.testing.LatchContract;
import io.quorate.breaker.testing.CircuitBreakerContract;
import io.quorate.breaker.testing.GuardedBackendContract;
import io.quorate.config.testing.ConfigContract;
import io.quorate.queue.testing.TaskDeliveryContract;
import io.quorate.queue.testing.TaskQueueContract;
import io.quorate.support.Full;
import io.quorate.value.testing.IdContract;
import io.quorate.value.testing.ValueContract;
import org.junit.jupiter.api.Nested;

/** The contracts of configurations, breakers, values, queues and barriers on three members in memory. */
@Full
final class ThreeMemberDataRecipesTest {

    @Nested
    final class ConfigSuite extends ConfigContract implements OnThreeMembers {}

    @Nested
    final class CircuitBreakerSuite extends CircuitBreakerContract implements OnThreeMembers {}

    @Nested
    final class GuardedBackendSuite extends GuardedBackendContract implements OnThreeMembers {}

    @Nested
    final class ValueSuite extends ValueContract implements OnThreeMembers {}

    @Nested
    final class IdSuite extends IdContract implements OnThreeMembers {}

    @Nested
    final class TaskQueueSuite extends TaskQueueContract implements OnThreeMembers {}

    @Nested
    final class TaskDeliverySuite extends TaskDeliveryContract implements OnThreeMembers {}

    @Nested
    final class BarrierSuite extends BarrierContract implements OnThreeMembers {}

    @Nested
    final class BarrierDeploymentSuite extends BarrierDeploymentContract implements OnThreeMembers {}

    @Nested
    final class LatchSuite extends LatchContract implements OnThreeMembers {}
}
