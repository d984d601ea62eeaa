package io.quorate.micrometer;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.Quorate;
import io.quorate.breaker.BreakerEvent;
import io.quorate.breaker.CircuitBreaker.State;
import io.quorate.embedded.EmbeddedEnsemble;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** The gauge of a family counts its breakers in each state. */
final class BreakerCountTest {

    private final MeterRegistry registry = new SimpleMeterRegistry();

    @Test
    void gaugeCountsTheBreakersOfOpenClients() throws InterruptedException {
        QuorateMetrics metrics = new QuorateMetrics(registry);
        try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.inMemory(1)) {
            ensemble.start();
            try (Quorate client = Quorate.builder().listener(metrics).open(ensemble.backend())) {
                for (int i = 0; i < 100; i++) {
                    client.circuitBreaker("endpoints/" + i).run(() -> {});
                }
                client.circuitBreaker("endpoints/1").transitionTo(State.OPEN);
                client.circuitBreaker("endpoints/2").transitionTo(State.OPEN);

                awaitCounts(98, 2);
            }
            awaitCounts(0, 0);
        }
    }

    @Test
    void breakersBeforeTheFirstRegistryAreCounted() {
        QuorateMetrics metrics = new QuorateMetrics();
        for (int i = 0; i < 2_000; i++) {
            metrics.onEvent(new BreakerEvent.Created("endpoints"));
        }
        metrics.onEvent(new BreakerEvent.Changed("endpoints", State.CLOSED, State.OPEN, "failures"));

        metrics.bindTo(registry);

        assertThat(counts()).containsExactly(1_999, 1, 0);
    }

    private void awaitCounts(int closed, int open) {
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(counts()).containsExactly(closed, open, 0));
    }

    private List<Integer> counts() {
        return Stream.of("closed", "open", "half_open")
                .map(state -> (int) registry.get("quorate.breaker.state")
                        .tag("state", state)
                        .gauge()
                        .value())
                .toList();
    }
}
