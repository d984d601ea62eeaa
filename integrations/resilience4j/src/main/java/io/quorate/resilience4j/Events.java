package io.quorate.resilience4j;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreaker.State;
import io.github.resilience4j.circuitbreaker.CircuitBreaker.StateTransition;
import io.github.resilience4j.circuitbreaker.event.CircuitBreakerEvent;
import io.github.resilience4j.circuitbreaker.event.CircuitBreakerOnStateTransitionEvent;
import io.github.resilience4j.core.EventProcessor;
import io.github.resilience4j.core.EventPublisher;
import io.quorate.internal.EscapingLogger;
import org.slf4j.Logger;

/** Delivers the events of a shared breaker through a publisher of Resilience4j, on the caller's thread. */
final class Events {

    private static final Logger log = EscapingLogger.of(Events.class);

    private final String name;
    private final EventProcessor<CircuitBreakerEvent> consumers;

    Events(String name, CircuitBreaker.EventPublisher publisher) {
        this.name = name;
        this.consumers = consumersOf(publisher);
    }

    /** Returns the sending side of a publisher. All publishers of Resilience4j extend this public class. */
    static <T> EventProcessor<T> consumersOf(EventPublisher<T> publisher) {
        if (publisher instanceof EventProcessor<T> processor) {
            return processor;
        }
        throw new IllegalArgumentException(
                "Quorate can share only registries and breakers that Resilience4j has created");
    }

    void publish(CircuitBreakerEvent event) {
        try {
            consumers.processEvent(event);
        } catch (Throwable e) {
            log.warn("An event consumer of circuit breaker '{}' threw", name, e);
        }
    }

    /** Publishes a change. An instance can miss states, so this adds those that Resilience4j cannot skip. */
    void transition(State from, State to) {
        if (from == State.METRICS_ONLY && (to == State.OPEN || to == State.HALF_OPEN)) {
            transition(from, State.CLOSED);
            transition(State.CLOSED, to);
        } else if (from == State.CLOSED && to == State.HALF_OPEN) {
            transition(from, State.OPEN);
            transition(State.OPEN, to);
        } else if (from != to) {
            publish(new CircuitBreakerOnStateTransitionEvent(name, StateTransition.transitionBetween(name, from, to)));
        }
    }
}
