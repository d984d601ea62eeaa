package io.quorate.spring.resilience4j;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreakerOpenException;
import io.quorate.breaker.CircuitBreakerOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

/** Runs the example of a retry and a timeout in {@code docs/guide/circuit-breaker.md}. */
final class BankCallsTest {

    private static final Duration SHORT = Duration.ofMillis(1);

    @Test
    void timeoutAndErrorAreCountedAndRetried() throws Exception {
        try (Quorate quorate = Quorate.open("embedded:")) {
            Future<String> hanging = new CompletableFuture<>();
            Future<String> failed = failedFuture(new IOException());
            Future<String> answered = completedFuture("42");
            List<Future<String>> answers = List.of(hanging, failed, answered);
            Iterator<Future<String>> bank = answers.iterator();

            assertThat(new BankCalls(quorate, SHORT, SHORT).send(bank::next)).isEqualTo("42");

            assertThat(hanging).isCancelled();
            CircuitBreaker breaker = quorate.circuitBreaker("bank");
            assertThat(breaker.view().window()).isEqualTo(new CircuitBreaker.CallCounts(3, 2, 0));
        }
    }

    @Test
    void retriesEndWhenTheBreakerOpens() throws Exception {
        try (Quorate quorate = Quorate.open("embedded:")) {
            CircuitBreakerOptions options = CircuitBreakerOptions.builder()
                    .minimumNumberOfCalls(1)
                    .waitDurationInOpenState(Duration.ofHours(1))
                    .build();
            CircuitBreaker breaker = CircuitBreaker.of(quorate, "bank", options);
            BankCalls calls = new BankCalls(quorate, SHORT, SHORT);

            assertThatThrownBy(() -> calls.send(CompletableFuture::new))
                    .isInstanceOf(CircuitBreakerOpenException.class);

            assertThat(breaker.view().rejected()).isEqualTo(1);
        }
    }
}
