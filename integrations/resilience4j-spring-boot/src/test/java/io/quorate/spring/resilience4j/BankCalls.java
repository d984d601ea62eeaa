package io.quorate.spring.resilience4j;

import io.github.resilience4j.retry.Retry;
import io.github.resilience4j.retry.RetryConfig;
import io.github.resilience4j.timelimiter.TimeLimiter;
import io.quorate.Quorate;
import io.quorate.breaker.CircuitBreaker;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Calls a bank through Resilience4j's retry, Quorate's breaker and Resilience4j's timeout, in that order. */
final class BankCalls {

    private final Retry retry;
    private final CircuitBreaker breaker;
    private final TimeLimiter limiter;

    BankCalls(Quorate quorate, Duration timeout, Duration pauseBetweenAttempts) {
        RetryConfig attempts = RetryConfig.custom()
                .maxAttempts(3)
                .waitDuration(pauseBetweenAttempts)
                .retryOnException(e -> e instanceof IOException || e instanceof TimeoutException)
                .build();
        retry = Retry.of("bank", attempts);
        breaker = quorate.circuitBreaker("bank");
        limiter = TimeLimiter.of(timeout);
    }

    String send(Supplier<Future<String>> request) throws Exception {
        return retry.executeCallable(() -> attempt(request));
    }

    private String attempt(Supplier<Future<String>> request) throws Exception {
        return breaker.call(() -> limiter.executeFutureSupplier(request));
    }
}
