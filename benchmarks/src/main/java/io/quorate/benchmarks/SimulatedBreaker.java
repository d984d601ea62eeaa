package io.quorate.benchmarks;

import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.quorate.Quorate;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.resilience4j.QuorateResilience4j;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The circuit breaker of one instance, with its default settings and in virtual time. */
@FunctionalInterface
interface SimulatedBreaker {

    /** Begins a call, and returns what receives its answer; empty if the breaker rejects it. */
    Optional<Consumer<Outage.Answer>> call();

    @FunctionalInterface
    interface Library {
        SimulatedBreaker create(Quorate client, boolean isShared);
    }

    static SimulatedBreaker quorate(Quorate client) {
        CircuitBreaker breaker = client.circuitBreaker("service");
        IOException failure = new IOException();
        return () -> breaker.tryAcquirePermission().map(permission -> answer -> {
            if (answer.fails()) {
                permission.onError(failure);
            } else {
                permission.onSuccess();
            }
        });
    }

    static SimulatedBreaker resilience4j(Quorate client, boolean isShared) {
        InstantSource time =
                () -> Instant.EPOCH.plusNanos(client.context().ticker().nanos());
        CircuitBreakerRegistry registry = CircuitBreakerRegistry.of(CircuitBreakerConfig.custom()
                .clock(time.withZone(ZoneOffset.UTC))
                .build());
        var breaker = (isShared ? QuorateResilience4j.share(client, registry) : registry).circuitBreaker("service");
        IOException failure = new IOException();
        Consumer<Outage.Answer> end = answer -> {
            if (answer.fails()) {
                breaker.onError(answer.time().toNanos(), TimeUnit.NANOSECONDS, failure);
            } else {
                breaker.onSuccess(answer.time().toNanos(), TimeUnit.NANOSECONDS);
            }
        };
        return () -> breaker.tryAcquirePermission() ? Optional.of(end) : Optional.empty();
    }
}
