package io.quorate.remote;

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

/** The contracts of configurations, breakers, values, queues and barriers on an ensemble of three ZooKeeper servers. */
@Full
final class EnsembleDataRecipesTest {

    @Nested
    final class ConfigSuite extends ConfigContract implements OnServerEnsemble {

        /** Fewer than on the model, where a publish costs no disk and no network. */
        @Override
        protected int publishes() {
            return 100;
        }
    }

    @Nested
    final class CircuitBreakerSuite extends CircuitBreakerContract implements OnServerEnsemble {}

    @Nested
    final class GuardedBackendSuite extends GuardedBackendContract implements OnServerEnsemble {}

    @Nested
    final class ValueSuite extends ValueContract implements OnServerEnsemble {}

    @Nested
    final class IdSuite extends IdContract implements OnServerEnsemble {}

    @Nested
    final class TaskQueueSuite extends TaskQueueContract implements OnServerEnsemble {}

    @Nested
    final class TaskDeliverySuite extends TaskDeliveryContract implements OnServerEnsemble {}

    @Nested
    final class BarrierSuite extends BarrierContract implements OnServerEnsemble {}

    @Nested
    final class BarrierDeploymentSuite extends BarrierDeploymentContract implements OnServerEnsemble {}

    @Nested
    final class LatchSuite extends LatchContract implements OnServerEnsemble {}
}
