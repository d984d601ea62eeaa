package io.quorate.breaker;

import io.quorate.breaker.testing.BreakerCallContract;
import io.quorate.breaker.testing.CircuitBreakerContract;
import io.quorate.breaker.testing.GuardedBackendContract;
import io.quorate.testing.OnModel;
import org.junit.jupiter.api.Nested;

/** The contracts of circuit breakers and guarded backends on the model backend. */
final class ModelCircuitBreakerContractTest {

    @Nested
    final class CircuitBreakerSuite extends CircuitBreakerContract implements OnModel {}

    @Nested
    final class BreakerCallSuite extends BreakerCallContract implements OnModel {}

    @Nested
    final class GuardedBackendSuite extends GuardedBackendContract implements OnModel {}
}
