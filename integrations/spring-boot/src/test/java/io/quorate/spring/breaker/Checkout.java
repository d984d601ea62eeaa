package io.quorate.spring.breaker;

import io.quorate.Quorate;
import io.quorate.breaker.CircuitBreakerOpenException;
import java.util.concurrent.Callable;

/** The circuit breaker example of the Spring Boot guide. */
record Checkout(Quorate quorate) {

    String pay(Callable<String> bank) throws Exception {
        try {
            return quorate.circuitBreaker("bank").call(bank::call);
        } catch (CircuitBreakerOpenException e) {
            return "Pay later";
        }
    }
}
