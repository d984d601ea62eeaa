package io.quorate.micrometer;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.Quorate;
import org.junit.jupiter.api.Test;

/** Runs the first example of the guide. */
final class MeteredClientTest {

    @Test
    void locksOfAClientAreTimed() throws InterruptedException {
        MeterRegistry registry = new SimpleMeterRegistry();

        acquireALock("embedded:", registry);

        assertThat(registry.get("quorate.lock.held")
                        .tags("lock", "orders", "end", "released")
                        .timer()
                        .count())
                .isEqualTo(1);
        assertThat(registry.get("quorate.operation")
                        .tags("kind", "enqueue", "outcome", "done")
                        .timer()
                        .count())
                .isEqualTo(1);
    }

    private static void acquireALock(String uri, MeterRegistry registry) throws InterruptedException {
        QuorateMetrics metrics = new QuorateMetrics(registry);
        try (Quorate quorate = Quorate.builder().listener(metrics).open(uri)) {
            quorate.lock("orders/42").acquire().close();
        }
    }
}
