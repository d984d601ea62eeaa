package io.quorate.samples.breaker;

import io.quorate.Quorate;

/** Makes a call through a circuit breaker that all instances share. */
public final class FirstBreaker {
    public static void main(String[] args) throws Exception {
        try (Quorate quorate = Quorate.open(args.length == 0 ? "embedded:" : args[0])) {
            System.out.println("bank: " + quorate.circuitBreaker("bank").call(() -> "paid"));
        }
    }
}
