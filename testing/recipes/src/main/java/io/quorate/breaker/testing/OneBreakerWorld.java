package io.quorate.breaker.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreakerOpenException;
import io.quorate.breaker.CircuitBreakerOptions;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import io.quorate.testing.RecipeContract;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

/** Instances of one circuit breaker, for the contracts that look at it from several sides. */
abstract class OneBreakerWorld extends RecipeContract {

    static final String NAME = "payments";
    static final Key ROOT = Key.of("/breakers/payments");
    static final Key STATE = ROOT.child("state");

    /** Opens without waiting for the calls of other instances, and probes soon: tests may run in real time. */
    static final CircuitBreakerOptions QUICK = CircuitBreakerOptions.builder()
            .minimumVotingInstances(1)
            .probeTimeout(Duration.ofMinutes(1))
            .waitDurationInOpenState(Duration.ofMillis(300))
            .build();

    /** Stays open for longer than any test takes. */
    static final CircuitBreakerOptions LASTING =
            QUICK.toBuilder().waitDurationInOpenState(Duration.ofHours(1)).build();

    final CircuitBreaker breaker(Quorate client, CircuitBreakerOptions options) {
        CircuitBreaker breaker = CircuitBreaker.of(client, NAME, options);
        eventually(() -> seesSharedState(breaker), "the breaker sees the shared state");
        return breaker;
    }

    static boolean seesSharedState(CircuitBreaker breaker) {
        return breaker.view().authority() != CircuitBreaker.Authority.DETACHED;
    }

    static boolean isOpen(CircuitBreaker breaker) {
        return breaker.view().state() == CircuitBreaker.State.OPEN;
    }

    static boolean isClosed(CircuitBreaker breaker) {
        return breaker.view().state() == CircuitBreaker.State.CLOSED;
    }

    /** Fails calls, and waits until the breaker has opened for all. It opens for its own instance first. */
    final void trip(CircuitBreaker breaker) {
        fail(breaker, 20);
        eventually(() -> breaker.view().epoch() > 0, "the breaker opens for all");
    }

    static void fail(CircuitBreaker breaker, int times) {
        for (int i = 0; i < times; i++) {
            call(breaker, new IOException("the service is down"));
        }
    }

    /** Makes a call that fails, if the breaker lets it pass. */
    static void call(CircuitBreaker breaker, Exception failure) {
        assertThatThrownBy(() -> breaker.execute(() -> {
                    throw failure;
                }))
                .satisfiesAnyOf(
                        thrown -> assertThat(thrown).isSameAs(failure),
                        thrown -> assertThat(thrown).isInstanceOf(CircuitBreakerOpenException.class));
    }

    /** Makes a call that succeeds, if it passes as a probe, and counts it. */
    static void probe(CircuitBreaker breaker, AtomicInteger probes) {
        if (breaker.view().state() == CircuitBreaker.State.HALF_OPEN) {
            breaker.tryAcquirePermission().ifPresent(permission -> {
                // While a probe is under way the breaker cannot close, so that this was none if it is closed.
                if (breaker.view().state() == CircuitBreaker.State.HALF_OPEN) {
                    probes.incrementAndGet();
                }
                permission.onSuccess();
            });
        }
    }

    final int windows(Quorate client) {
        return children(client, ROOT.child("windows")).keys().size();
    }

    final Listing children(Quorate client, Key parent) {
        return await(session(client).list(parent, Listing.Content.KEYS, Read.LATEST));
    }
}
