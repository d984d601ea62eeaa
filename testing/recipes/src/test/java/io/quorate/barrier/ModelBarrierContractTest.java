package io.quorate.barrier;

import io.quorate.barrier.testing.BarrierContract;
import io.quorate.barrier.testing.BarrierDeploymentContract;
import io.quorate.barrier.testing.LatchContract;
import io.quorate.testing.OnModel;
import org.junit.jupiter.api.Nested;

/** The contracts of barriers and count-down latches on the model backend. */
final class ModelBarrierContractTest {

    @Nested
    final class BarrierSuite extends BarrierContract implements OnModel {}

    @Nested
    final class BarrierDeploymentSuite extends BarrierDeploymentContract implements OnModel {}

    @Nested
    final class LatchSuite extends LatchContract implements OnModel {}
}
