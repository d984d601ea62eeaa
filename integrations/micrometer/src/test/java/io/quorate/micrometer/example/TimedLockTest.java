package io.quorate.micrometer.example;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import org.junit.jupiter.api.Test;

final class TimedLockTest {

    @Test
    void exampleFindsItsTimer() throws InterruptedException {
        TimedLock.main(new String[0]);
    }

    @Test
    void locksOfAClientAreTimed() throws InterruptedException {
        MeterRegistry registry = new SimpleMeterRegistry();

        TimedLock.packOrder(registry);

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
}
