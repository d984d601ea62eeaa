package io.quorate.samples.breaker;

import io.quorate.Quorate;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreakerOptions;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import java.time.Duration;

/** Publishes a new failure ratio for a breaker that runs. */
public final class ReconfiguredBreaker {

    public static void main(String[] args) throws InterruptedException {
        String uri = args.length == 0 ? "embedded:" : args[0];
        CircuitBreakerOptions defaults = CircuitBreakerOptions.builder()
                .minimumNumberOfCalls(5)
                .waitDurationInOpenState(Duration.ofSeconds(30))
                .build();
        try (Quorate quorate = Quorate.open(uri)) {
            CircuitBreaker breaker = CircuitBreaker.of(quorate, "orders", defaults);
            System.out.println("The breaker opens at " + breaker.options().failureRateThreshold() + " %");

            ConfigWatcher<CircuitBreakerOptions> watcher =
                    ConfigWatcher.builder("breakers/orders", defaults.codec()).start(quorate);
            watcher.onChange(change -> breaker.reconfigure(change.after().value()));

            quorate.configPublisher("breakers/orders")
                    .publish(ConfigUpdate.create()
                            .set("failureRateThreshold", "80")
                            .by("ana"));
            while (breaker.options().failureRateThreshold() != 80) {
                Thread.sleep(50);
            }
            System.out.println("The breaker opens at " + breaker.options().failureRateThreshold() + " % from now on");
        }
    }
}
