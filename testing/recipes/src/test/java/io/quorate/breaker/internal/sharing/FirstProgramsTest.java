package io.quorate.breaker.internal.sharing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreakerOptions;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;

/** Programs that users bring from Resilience4j and Failsafe have the same results. */
final class FirstProgramsTest extends BreakerModel {

    @Test
    void predicatesSeeTheCauseOfAFuturesWrapperOnEachPath() {
        CircuitBreaker breaker = breaker();
        breaker.reconfigure(CircuitBreakerOptions.builder()
                .recordException(IOException.class::isInstance)
                .build());
        CompletableFuture<String> dead = CompletableFuture.failedFuture(new IOException("refused"));

        Throwable wrapper = catchThrowable(() -> breaker.call(dead::get));
        assertThat(catchThrowable(() -> breaker.run(dead::join))).hasCauseInstanceOf(IOException.class);
        breaker.call(() -> dead.thenApply(String::strip));
        breaker.callAsync(() -> CompletableFuture.<String>failedFuture(wrapper).thenApply(String::strip));
        breaker.callAsync(() -> CompletableFuture.completedFuture(dead.join()));
        breaker.acquirePermission().onError(wrapper);

        assertThat(wrapper).as("the caller's exception").isInstanceOf(ExecutionException.class);
        assertThat(breaker.view().window()).isEqualTo(new CircuitBreaker.CallCounts(6, 6, 0));
    }

    @Test
    void consecutiveFailuresIgnoreTheMinimum() {
        CircuitBreaker breaker = breaker();
        breaker.reconfigure(
                CircuitBreakerOptions.builder().consecutiveFailureThreshold(3).build());

        assertThat(call(breaker, 100, false)).isEqualTo(3);
    }

    @Test
    void warmDefaultBreakerOpensAfter50Failures() {
        CircuitBreaker breaker = breaker();
        call(breaker, 100, true);

        assertThat(call(breaker, 100, false)).isEqualTo(50);
    }
}
