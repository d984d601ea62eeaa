package io.quorate.spring.breaker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.Quorate;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.testing.junit.VirtualEnsemble;
import java.lang.ref.WeakReference;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.mock.env.MockEnvironment;

final class UnusedNamesTest {

    private static final String URL = "https://bank/pay/";

    @Test
    void unusedBreakerIsFreedAndReturnsWithCurrentOptions() {
        try (VirtualEnsemble ensemble = VirtualEnsemble.start(1)) {
            Quorate quorate = ensemble.client("shop").quorate();
            MockEnvironment environment = new MockEnvironment();
            TestPropertyValues.of(
                            "quorate.breakers.defaults.consecutive-failure-threshold=7",
                            "quorate.breakers.instances.bank.consecutive-failure-threshold=9")
                    .applyTo(environment);
            new BreakerConfigurer(environment).configure(quorate);
            quorate.circuitBreaker("bank");
            WeakReference<CircuitBreaker> unused = new WeakReference<>(quorate.circuitBreaker(URL));

            await().pollInSameThread().atMost(Duration.ofSeconds(30)).until(() -> {
                ensemble.clock().advance(Duration.ofMinutes(10));
                System.gc();
                return unused.get() == null;
            });

            assertThat(quorate.circuitBreaker("bank").options().consecutiveFailureThreshold())
                    .isEqualTo(9);
            new BreakerConfigurer(new MockEnvironment()).refresh(quorate);
            assertThat(quorate.circuitBreaker(URL).options().consecutiveFailureThreshold())
                    .isZero();
        }
    }
}
