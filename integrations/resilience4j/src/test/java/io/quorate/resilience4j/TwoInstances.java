package io.quorate.resilience4j;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreaker.State;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.github.resilience4j.circuitbreaker.event.CircuitBreakerOnStateTransitionEvent;
import io.quorate.Quorate;
import io.quorate.embedded.testing.VirtualClient;
import io.quorate.embedded.testing.VirtualEnsemble;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;

/** Two clients in virtual time, each with a shared registry. */
abstract class TwoInstances {

    static final int WINDOW = 4;
    static final Duration WAIT = Duration.ofHours(1);
    static final CircuitBreakerConfig CONFIG =
            config().waitDurationInOpenState(WAIT).build();

    final VirtualEnsemble ensemble = VirtualEnsemble.start(1);
    final VirtualClient client = ensemble.client("one");
    final VirtualClient otherClient = ensemble.client("other");
    final CircuitBreakerRegistry registry = share(client.quorate(), CONFIG);
    final CircuitBreakerRegistry otherRegistry = share(otherClient.quorate(), CONFIG);

    static CircuitBreakerConfig.Builder config() {
        return CircuitBreakerConfig.custom().slidingWindowSize(WINDOW).permittedNumberOfCallsInHalfOpenState(2);
    }

    private static CircuitBreakerRegistry share(Quorate quorate, CircuitBreakerConfig config) {
        CircuitBreakerRegistry registry = QuorateResilience4j.share(quorate, CircuitBreakerRegistry.of(config));
        return registry;
    }

    @AfterEach
    void close() {
        assertThat(ensemble.uncaught()).isEmpty();
        ensemble.close();
    }

    static void fail(CircuitBreaker breaker, int calls) {
        for (int call = 0; call < calls; call++) {
            breaker.acquirePermission();
            breaker.onError(1, TimeUnit.MILLISECONDS, new IOException());
        }
    }

    void pass(int seconds) {
        ensemble.clock().advance(Duration.ofSeconds(seconds));
    }

    /** Lets the instances agree, and checks the result. */
    void assertSettles(State state, CircuitBreaker... breakers) {
        pass(5);
        assertThat(breakers).extracting(CircuitBreaker::getState).containsOnly(state);
    }

    static List<String> eventsOf(CircuitBreaker breaker) {
        List<String> events = new ArrayList<>();
        breaker.getEventPublisher()
                .onEvent(event -> events.add(
                        event instanceof CircuitBreakerOnStateTransitionEvent change
                                ? change.getStateTransition().name()
                                : event.getEventType().name()));
        return events;
    }
}
