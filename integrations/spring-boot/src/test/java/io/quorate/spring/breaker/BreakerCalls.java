package io.quorate.spring.breaker;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.testing.junit.VirtualEnsemble;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.springframework.core.env.MapPropertySource;
import org.springframework.mock.env.MockEnvironment;

/** Lets tests of other packages try the properties of breakers without an application. */
public final class BreakerCalls {

    private BreakerCalls() {}

    /** Binds a property, and lets a call through a breaker fail. */
    public static void callWith(String property, String value) {
        MockEnvironment environment = new MockEnvironment();
        environment.getPropertySources().addFirst(new MapPropertySource("test", Map.of(property, value)));
        try (VirtualEnsemble ensemble = VirtualEnsemble.start(1)) {
            Quorate quorate = ensemble.client("shop").quorate();
            new BreakerConfigurer(environment).configure(quorate);
            quorate.circuitBreaker("bank").acquirePermission().onError(new IOException());
            ensemble.clock().advance(Duration.ofSeconds(2));
            assertThat(ensemble.uncaught()).isEmpty();
        }
    }
}
