package io.quorate.benchmarks;

import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.quorate.Quorate;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreakerOptions;
import io.quorate.spi.testing.ModelFixture;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The circuit breaker of one instance, in virtual time. */
@FunctionalInterface
interface SimulatedBreaker {

    /** Both libraries get this threshold if the service becomes slow. */
    Duration SLOW = Duration.ofSeconds(1);

    /** Begins a call, and returns what receives its answer; empty if the breaker rejects it. */
    Optional<Consumer<Outage.Answer>> call();

    /** A library with its settings. */
    @FunctionalInterface
    interface Library {

        /** Creates a breaker, which reports after each change whether it is closed. */
        SimulatedBreaker create(ModelFixture world, String instance, Outage outage, Consumer<Boolean> onChange);
    }

    /** Creates a client and its breaker with the default options. */
    static SimulatedBreaker quorate(ModelFixture world, String instance, Outage outage, Consumer<Boolean> onChange) {
        Quorate client = world.await(Quorate.builder()
                .ownerName(instance)
                .callbackExecutor(world.time().newEventLoop(instance))
                .openAsync(world.newBackend()));
        CircuitBreakerOptions options = CircuitBreakerOptions.builder()
                .slowCallDurationThreshold(outage == Outage.SLOW ? SLOW : Duration.ZERO)
                .build();
        CircuitBreaker.connect(client);
        CircuitBreaker breaker = CircuitBreaker.of(client, "service", options);
        breaker.onChange(change -> onChange.accept(change.to() == CircuitBreaker.State.CLOSED));
        IOException failure = new IOException();
        return () -> breaker.tryAcquirePermission().map(permission -> answer -> {
            if (answer.fails()) {
                permission.onError(failure);
            } else {
                permission.onSuccess();
            }
        });
    }

    /** Resilience4j, which opens when half of the calls in a count-based window are bad. */
    record Resilience4j(int window, int waitSeconds, int probes) implements Library {

        @Override
        public SimulatedBreaker create(ModelFixture world, String instance, Outage outage, Consumer<Boolean> onChange) {
            InstantSource time =
                    () -> Instant.EPOCH.plusNanos(world.time().ticker().nanos());
            var breaker = io.github.resilience4j.circuitbreaker.CircuitBreaker.of(
                    instance,
                    CircuitBreakerConfig.custom()
                            .clock(time.withZone(ZoneOffset.UTC))
                            .slidingWindowSize(window)
                            .minimumNumberOfCalls(Math.min(window, 20))
                            .waitDurationInOpenState(Duration.ofSeconds(waitSeconds))
                            .permittedNumberOfCallsInHalfOpenState(probes)
                            .slowCallDurationThreshold(SLOW)
                            .slowCallRateThreshold(50)
                            .build());
            var closed = io.github.resilience4j.circuitbreaker.CircuitBreaker.State.CLOSED;
            IOException failure = new IOException();
            Consumer<Outage.Answer> end = answer -> {
                if (answer.fails()) {
                    breaker.onError(answer.time().toNanos(), TimeUnit.NANOSECONDS, failure);
                } else {
                    breaker.onSuccess(answer.time().toNanos(), TimeUnit.NANOSECONDS);
                }
                onChange.accept(breaker.getState() == closed);
            };
            return () -> breaker.tryAcquirePermission() ? Optional.of(end) : Optional.empty();
        }

        @Override
        public String toString() {
            return window + " calls, " + waitSeconds + " s, " + probes + (probes == 1 ? " probe" : " probes");
        }
    }
}
