package io.quorate.spring.resilience4j;

import io.github.resilience4j.circuitbreaker.CallNotPermittedException;
import io.github.resilience4j.circuitbreaker.annotation.CircuitBreaker;
import java.util.function.Supplier;
import org.springframework.stereotype.Service;

@Service
class Payments {

    @CircuitBreaker(name = "bank", fallbackMethod = "payLater")
    String pay(Supplier<String> bank) {
        return bank.get();
    }

    String payLater(CallNotPermittedException rejected) {
        return "later";
    }
}
