package io.quorate.resilience4j;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.quorate.Quorate;
import io.quorate.testing.junit.VirtualClient;
import io.quorate.testing.junit.VirtualEnsemble;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/** Instances in virtual time, each with a breaker named "bank". */
final class Cluster implements AutoCloseable {

    final VirtualEnsemble ensemble = VirtualEnsemble.start(1);
    final List<VirtualClient> clients = new ArrayList<>();

    /** Runs when a breaker next reads the time, as it does in the middle of a transition. */
    final Queue<Runnable> atNextReading = new ConcurrentLinkedQueue<>();

    private final Clock clock = new Clock() {
        @Override
        public Instant instant() {
            Optional.ofNullable(atNextReading.poll()).ifPresent(Runnable::run);
            return ensemble.clock().instant();
        }

        @Override
        public ZoneId getZone() {
            return ZoneOffset.UTC;
        }

        @Override
        public Clock withZone(ZoneId zone) {
            throw new UnsupportedOperationException();
        }
    };

    CircuitBreakerRegistry registry(CircuitBreakerConfig.Builder config) {
        return CircuitBreakerRegistry.of(config.clock(clock).build());
    }

    CircuitBreaker unshared(CircuitBreakerConfig.Builder config) {
        return registry(config).circuitBreaker("bank");
    }

    CircuitBreaker shared(CircuitBreakerConfig.Builder config) {
        Quorate quorate = client().quorate();
        CircuitBreakerRegistry registry = registry(config);
        QuorateResilience4j.share(quorate, registry);
        return registry.circuitBreaker("bank");
    }

    VirtualClient client() {
        VirtualClient client = ensemble.client("instance-" + clients.size());
        clients.add(client);
        return client;
    }

    void pass(long millis) {
        ensemble.clock().advance(Duration.ofMillis(millis));
    }

    /** Returns whether the call was permitted. */
    static boolean call(CircuitBreaker breaker, boolean succeeds) {
        if (!breaker.tryAcquirePermission()) {
            return false;
        }
        if (succeeds) {
            breaker.onSuccess(1, TimeUnit.MILLISECONDS);
        } else {
            breaker.onError(1, TimeUnit.MILLISECONDS, new IOException());
        }
        return true;
    }

    @Override
    public void close() {
        assertThat(ensemble.uncaught()).isEmpty();
        ensemble.close();
    }
}
