package io.quorate.samples.breaker;

import io.quorate.Quorate;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreakerOpenException;
import io.quorate.breaker.CircuitBreakerOptions;
import io.quorate.spi.Backend;
import io.quorate.spi.Backends;
import java.io.IOException;
import java.time.Duration;

/** Opens a breaker with the failed calls of one instance, and so spares another instance. */
public final class SharedBreaker {

    public static void main(String[] args) throws Exception {
        String uri = args.length == 0 ? "embedded:" : args[0];
        CircuitBreakerOptions options = CircuitBreakerOptions.builder()
                .minimumNumberOfCalls(5)
                .waitDurationInOpenState(Duration.ofSeconds(30))
                .build();
        try (Backend backend = Backends.create(uri);
                Quorate ana = Quorate.open(backend);
                Quorate ben = Quorate.open(backend)) {
            CircuitBreaker ofAna = CircuitBreaker.of(ana, "payments", options);
            CircuitBreaker ofBen = CircuitBreaker.of(ben, "payments", options);
            System.out.println("ana: " + pay(ofAna));
            while (ofBen.state() != CircuitBreaker.State.OPEN) {
                pay(ofAna);
                Thread.sleep(50);
            }
            System.out.println("ben: " + pay(ofBen));
        }
    }

    private static String pay(CircuitBreaker breaker) throws Exception {
        try {
            return breaker.execute(() -> callTheBank());
        } catch (CircuitBreakerOpenException e) {
            return "no call, the breaker is " + e.state();
        } catch (IOException e) {
            return "the call failed, " + e.getMessage();
        }
    }

    private static String callTheBank() throws IOException {
        throw new IOException("the bank is down");
    }
}
