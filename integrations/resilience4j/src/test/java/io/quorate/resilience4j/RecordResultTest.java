package io.quorate.resilience4j;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreakerOptions;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares {@code recordResult} of Quorate's own breaker with that of Resilience4j. */
final class RecordResultTest {

    private final Cluster cluster = new Cluster();
    private final io.github.resilience4j.circuitbreaker.CircuitBreaker control =
            cluster.unshared(CircuitBreakerConfig.custom()
                    .minimumNumberOfCalls(1)
                    .ignoreException(ArithmeticException.class::isInstance)
                    .recordResult(RecordResultTest::isBad));
    private final CircuitBreaker own = CircuitBreaker.of(
            cluster.client().quorate(),
            "bank",
            CircuitBreakerOptions.builder()
                    .minimumNumberOfCalls(1)
                    .ignoreException(ArithmeticException.class::isInstance)
                    .recordResult(RecordResultTest::isBad)
                    .build());

    private static boolean isBad(Object result) {
        return switch (result.toString()) {
            case "throws" -> throw new IllegalStateException();
            case "ignored" -> throw new ArithmeticException();
            default -> !result.equals("good");
        };
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void assertSameState() {
        assertThat(own.state().name()).isEqualTo(control.getState().name());
    }

    private static String outcome(Callable<?> call) {
        try {
            return String.valueOf(call.call());
        } catch (Exception e) {
            return e.toString();
        }
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = {"good", "bad", "throws", "ignored"})
    @SuppressWarnings("NullAway") // It does not see that the type of a result may be nullable.
    void blockingCallEndsAndCountsAlike(@Nullable String result) {
        assertThat(outcome(() -> own.call(() -> result)))
                .isEqualTo(outcome(() -> control.executeSupplier(() -> result)));
        assertSameState();
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = {"good", "bad"})
    void asynchronousCallEndsAndCountsAlike(@Nullable String result) {
        assertThat(own.callAsync(() -> completedFuture(result))).isCompletedWithValue(result);
        assertThat(control.executeCompletionStage(() -> completedFuture(result)))
                .isCompletedWithValue(result);
        assertSameState();
    }

    @Test
    void callWithoutAResultCountsAlike() {
        own.run(() -> {});
        control.executeRunnable(() -> {});
        assertSameState();
    }

    /** This difference is intended: the future of Resilience4j never completes. */
    @Test
    void throwingPredicateFailsTheFuture() {
        assertThat(control.executeCompletionStage(() -> completedFuture("throws")))
                .isNotDone();

        assertThatThrownBy(() -> own.callAsync(() -> completedFuture("throws")).getNow("waits"))
                .hasCauseInstanceOf(IllegalStateException.class);
        assertThat(own.state()).isEqualTo(CircuitBreaker.State.OPEN);
    }
}
