package io.quorate.spring.resilience4j;

import io.github.resilience4j.circuitbreaker.CallNotPermittedException;
import io.github.resilience4j.circuitbreaker.annotation.CircuitBreaker;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;
import reactor.core.publisher.Mono;

/** An application that knows only Resilience4j. */
@EnableAutoConfiguration
@Import({Payments.class, Shop.Catalog.class})
class Shop {

    static class Catalog {

        @CircuitBreaker(name = "prices", fallbackMethod = "priceLater")
        Mono<String> price(Mono<String> service) {
            return service;
        }

        Mono<String> priceLater(CallNotPermittedException rejected) {
            return Mono.just("later");
        }
    }
}
