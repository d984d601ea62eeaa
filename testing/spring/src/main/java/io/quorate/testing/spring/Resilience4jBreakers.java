package io.quorate.testing.spring;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreaker.State;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.springframework.beans.factory.BeanFactory;

/** Resets an application's Resilience4j breakers, which keep their states outside the quorum. Needs that library. */
final class Resilience4jBreakers {

    private static final Set<State> AUTOMATIC = Set.of(State.CLOSED, State.OPEN, State.HALF_OPEN);

    private final BeanFactory beans;
    private final Map<CircuitBreaker, State> initial;

    /** Remembers the present states, because the application may have forced one. */
    Resilience4jBreakers(BeanFactory beans) {
        this.beans = beans;
        this.initial = all().stream().collect(Collectors.toMap(breaker -> breaker, CircuitBreaker::getState));
    }

    /** Closes the breakers and clears their counts. Returns false while one is in a state that a test has forced. */
    boolean reset() {
        List<CircuitBreaker> all = all();
        all.stream().filter(breaker -> AUTOMATIC.contains(breaker.getState())).forEach(CircuitBreaker::reset);
        return all.stream().allMatch(breaker -> breaker.getState() == initial.getOrDefault(breaker, State.CLOSED));
    }

    private List<CircuitBreaker> all() {
        return beans.getBeanProvider(CircuitBreakerRegistry.class).stream()
                .flatMap(registry -> registry.getAllCircuitBreakers().stream())
                .distinct()
                .toList();
    }
}
