package io.quorate.spring.breaker;

import io.quorate.breaker.CircuitBreakerOpenException;
import java.util.concurrent.Callable;

/** The circuit breaker example of the Spring Boot guide. */
record Checkout(CircuitBreakers breakers) {

    String pay(Callable<String> bank) throws Exception {
        try {
            return breakers.get("bank").execute(bank::call);
        } catch (CircuitBreakerOpenException e) {
            return "Pay later";
        }
    }
}
