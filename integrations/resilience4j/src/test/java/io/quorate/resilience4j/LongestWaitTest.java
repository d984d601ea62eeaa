package io.quorate.resilience4j;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreakerOptions;
import io.quorate.support.Full;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Measures how long sharing keeps any instance from testing a dead service, in virtual time. */
final class LongestWaitTest {

    private static final int WAIT_SECONDS = 10;
    private static final Duration WAIT = Duration.ofSeconds(WAIT_SECONDS);

    @AutoClose
    private final Cluster cluster = new Cluster();

    enum Caller {
        RESILIENCE4J,
        QUORATE,
        QUORATE_UNLESS_OPEN
    }

    @ParameterizedTest
    @EnumSource
    void instanceMakesATrialWithinThreeWaits(Caller caller) {
        assertLongestPauseIsThreeWaits(caller, 10);
    }

    @Full
    @ParameterizedTest
    @EnumSource
    void eachOf100InstancesMakesATrialWithinThreeWaits(Caller caller) {
        assertLongestPauseIsThreeWaits(caller, 100);
    }

    private void assertLongestPauseIsThreeWaits(Caller caller, int instances) {
        List<BooleanSupplier> calls =
                Stream.generate(() -> newInstance(caller)).limit(instances).toList();
        int[] lastPassed = new int[instances];
        int longest = 0;
        for (int second = 0; second < 12 * WAIT_SECONDS; second++) {
            for (int i = 0; i < instances; i++) {
                longest = Math.max(longest, second - lastPassed[i]);
                if (calls.get(i).getAsBoolean()) {
                    lastPassed[i] = second;
                }
                cluster.pass(1000 / instances);
            }
        }
        // Resilience4j still rejects a call at the very end of a wait. The next one follows a second later.
        assertThat(longest).isEqualTo(3 * WAIT_SECONDS + (caller == Caller.RESILIENCE4J ? 1 : 0));
    }

    /** Returns a call that fails, and that returns whether it has reached the service. */
    private BooleanSupplier newInstance(Caller caller) {
        if (caller == Caller.RESILIENCE4J) {
            var breaker = cluster.shared(CircuitBreakerConfig.custom()
                    .slidingWindowSize(1)
                    .permittedNumberOfCallsInHalfOpenState(1)
                    .waitDurationInOpenState(WAIT));
            return () -> Cluster.call(breaker, false);
        }
        CircuitBreakerOptions options = CircuitBreakerOptions.builder()
                .minimumNumberOfCalls(1)
                .waitDurationInOpenState(WAIT)
                .build();
        CircuitBreaker breaker = CircuitBreaker.of(cluster.client().quorate(), "bank", options);
        return () -> {
            boolean isOpen = breaker.state() == CircuitBreaker.State.OPEN;
            if (isOpen && caller == Caller.QUORATE_UNLESS_OPEN) {
                return false;
            }
            Optional<CircuitBreaker.Permission> permission = breaker.tryAcquirePermission();
            assertThat(permission.isEmpty()).as("is rejected, as state() said").isEqualTo(isOpen);
            permission.ifPresent(call -> call.onError(new IOException()));
            return permission.isPresent();
        };
    }
}
