package io.quorate.resilience4j;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.quorate.Quorate;
import io.quorate.embedded.testing.TestEnsemble;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

final class RealThreadsTest {

    /** The backend and the callback executor race with the caller, as in the tests of an application. */
    @Test
    void callerReceivesTheEventsOfItsOwnTransitions() throws InterruptedException {
        try (TestEnsemble quorum = TestEnsemble.start(1);
                Quorate quorate = Quorate.builder().open(quorum.ensemble().backend())) {
            CircuitBreaker breaker = QuorateResilience4j.share(quorate, CircuitBreakerRegistry.of(TwoInstances.CONFIG))
                    .circuitBreaker("bank");
            List<String> states = new CopyOnWriteArrayList<>();
            breaker.getEventPublisher()
                    .onStateTransition(event ->
                            states.add(event.getStateTransition().getToState().name()));

            for (int round = 0; round < 200; round++) {
                TwoInstances.fail(breaker, TwoInstances.WINDOW);
                assertThat(states).containsExactly("OPEN");
                if (round % 10 == 0) {
                    breaker.transitionToForcedOpenState();
                    assertThat(states.remove(1)).isEqualTo("FORCED_OPEN");
                }
                breaker.reset();
                assertThat(states).containsExactly("OPEN", "CLOSED");
                states.clear();
            }
        }
    }
}
