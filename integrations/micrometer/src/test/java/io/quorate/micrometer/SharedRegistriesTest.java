package io.quorate.micrometer;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorate.QuorateListener.EventsDropped;
import java.util.List;
import org.junit.jupiter.api.Test;

class SharedRegistriesTest {

    /** Spring Boot adds each registry to the global one, and also to a composite of its own. */
    @Test
    void countsOnceInARegistryThatTwoCompositesContain() {
        MeterRegistry shared = new SimpleMeterRegistry();
        MeterRegistry other = new SimpleMeterRegistry();
        QuorateMetrics metrics = new QuorateMetrics(new CompositeMeterRegistry().add(shared));
        metrics.bindTo(new CompositeMeterRegistry().add(shared).add(other));

        metrics.onEvent(new EventsDropped(3));

        assertThat(List.of(shared, other))
                .extracting(each -> each.get("quorate.events.dropped").counter().count())
                .containsExactly(3.0, 3.0);
    }
}
