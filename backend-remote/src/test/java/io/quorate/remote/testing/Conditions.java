package io.quorate.remote.testing;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Waiting for what servers and clients do on threads of their own. */
final class Conditions {
    private Conditions() {}

    /** Awaitility, asking often: most of what the tests wait for takes a few milliseconds. */
    static ConditionFactory await() {
        return Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(5));
    }
}
