package io.quorate.samples.breaker;

import io.quorate.Quorate;

public class CallBank {
    public static void main(String[] args) throws Exception {
        try (var quorate = Quorate.open(args.length == 0 ? "embedded:" : args[0])) {
            // After many failures, this throws CircuitBreakerOpenException instead of calling.
            quorate.circuitBreaker("bank").run(() -> System.out.println("Calls the bank"));
        }
    }
}
