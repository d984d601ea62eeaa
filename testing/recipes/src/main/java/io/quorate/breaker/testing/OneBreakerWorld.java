package io.quorate.breaker.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreakerOpenException;
import io.quorate.breaker.CircuitBreakerOptions;
import io.quorate.testing.RecipeContract;
import java.io.IOException;
import java.time.Duration;
import java.util.stream.Stream;

/** Instances of one circuit breaker, for the contracts that look at it from several sides. */
abstract class OneBreakerWorld extends RecipeContract {

    static final String NAME = "payments";
    static final Key REPORTS = Key.of("/breakers/reports/payments");

    /** Makes a trial soon, because tests may run in real time. */
    static final CircuitBreakerOptions QUICK = CircuitBreakerOptions.builder()
            .trialTimeout(Duration.ofMinutes(1))
            .waitDurationInOpenState(Duration.ofMillis(300))
            .build();

    /** Stays open for longer than any test takes. */
    static final CircuitBreakerOptions LASTING =
            QUICK.toBuilder().waitDurationInOpenState(Duration.ofHours(1)).build();

    final CircuitBreaker breaker(Quorate client, CircuitBreakerOptions options) {
        CircuitBreaker breaker = CircuitBreaker.of(client, NAME, options);
        eventually(() -> breaker.view().isShared(), "the breaker sees the other instances");
        return breaker;
    }

    static boolean isOpen(CircuitBreaker breaker) {
        return breaker.view().state() == CircuitBreaker.State.OPEN;
    }

    static boolean isClosed(CircuitBreaker breaker) {
        return breaker.view().state() == CircuitBreaker.State.CLOSED;
    }

    /** Fails enough calls to open the breaker. */
    static void trip(CircuitBreaker breaker) {
        fail(breaker, 20);
    }

    static void fail(CircuitBreaker breaker, int times) {
        for (int i = 0; i < times; i++) {
            call(breaker, new IOException("the service is down"));
        }
    }

    /** Makes a call that fails, if the breaker lets it pass. */
    static void call(CircuitBreaker breaker, Exception failure) {
        assertThatThrownBy(() -> breaker.call(() -> {
                    throw failure;
                }))
                .satisfiesAnyOf(
                        thrown -> assertThat(thrown).isSameAs(failure),
                        thrown -> assertThat(thrown).isInstanceOf(CircuitBreakerOpenException.class));
    }

    /** Tries calls that succeed, until all the breakers are closed. */
    final void recover(CircuitBreaker... breakers) {
        eventually(
                () -> {
                    Stream.of(breakers).forEach(OneBreakerWorld::succeed);
                    return Stream.of(breakers).allMatch(OneBreakerWorld::isClosed);
                },
                "each breaker closes");
    }

    static void succeed(CircuitBreaker breaker) {
        breaker.tryAcquirePermission().ifPresent(CircuitBreaker.Permission::onSuccess);
    }
}
