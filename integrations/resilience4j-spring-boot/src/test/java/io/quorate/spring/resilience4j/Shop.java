package io.quorate.spring.resilience4j;

import io.github.resilience4j.circuitbreaker.CallNotPermittedException;
import io.github.resilience4j.circuitbreaker.annotation.CircuitBreaker;
import io.github.resilience4j.common.circuitbreaker.configuration.CircuitBreakerConfigCustomizer;
import io.github.resilience4j.retry.annotation.Retry;
import io.github.resilience4j.timelimiter.annotation.TimeLimiter;
import java.util.concurrent.CompletableFuture;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import reactor.core.publisher.Mono;

/** An application that knows only Resilience4j. */
@EnableAutoConfiguration
@Import({Payments.class, Shop.Catalog.class})
class Shop {

    @Bean
    CircuitBreakerConfigCustomizer emptyReceiptIsAFailure() {
        return CircuitBreakerConfigCustomizer.of("bank", config -> config.recordResult(""::equals));
    }

    static class Catalog {

        @CircuitBreaker(name = "prices", fallbackMethod = "priceLater")
        Mono<String> price(Mono<String> service) {
            return service;
        }

        Mono<String> priceLater(CallNotPermittedException rejected) {
            return Mono.just("later");
        }

        @Retry(name = "stock")
        @CircuitBreaker(name = "stock")
        @TimeLimiter(name = "stock")
        CompletableFuture<String> stockThatNeverAnswers() {
            return new CompletableFuture<>();
        }
    }
}
