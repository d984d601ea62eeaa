package shop;

import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.Quorate;
import io.quorate.micrometer.QuorateMetrics;
import io.quorate.resilience4j.QuorateResilience4j;
import io.quorate.shedlock.QuorateLockProvider;
import io.quorate.spring.integration.QuorateLockRegistry;
import java.time.Duration;
import java.time.Instant;
import net.javacrumbs.shedlock.core.LockConfiguration;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/** Starts on the oldest Spring Boot with all of Quorate's artifacts, and uses the adapters. */
@SpringBootApplication
public class Shop {

    public static void main(String[] args) throws Exception {
        try (var context = SpringApplication.run(Shop.class)) {
            Quorate quorate = context.getBean(Quorate.class);
            new QuorateLockRegistry(quorate).executeLocked("orders", () -> {});

            var report = new LockConfiguration(Instant.now(), "report", Duration.ofDays(1), Duration.ZERO);
            new QuorateLockProvider(quorate).lock(report).orElseThrow().unlock();

            QuorateResilience4j.share(quorate, CircuitBreakerRegistry.ofDefaults())
                    .circuitBreaker("payments")
                    .executeRunnable(() -> {});
        }

        var metrics = new QuorateMetrics(new SimpleMeterRegistry());
        try (Quorate measured = Quorate.builder().listener(metrics).open("embedded:")) {
            measured.lock("orders").run(lease -> {});
        }
        System.out.println("the Gradle application runs with all artifacts");
    }
}
