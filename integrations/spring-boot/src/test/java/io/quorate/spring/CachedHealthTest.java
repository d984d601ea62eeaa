package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.Quorate;
import io.quorate.embedded.EmbeddedEnsemble;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class CachedHealthTest {

    @Test
    void healthIsAskedAgainAfterFiveSeconds() throws InterruptedException {
        AtomicLong now = new AtomicLong();
        try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.inMemory(1).start();
                Quorate quorate = Quorate.open(ensemble.backend())) {
            CachedHealth health = new CachedHealth(quorate, List.of(), now::get);
            assertThat(health.report().isUp()).isTrue();
            ensemble.kill(1);

            now.addAndGet(TimeUnit.SECONDS.toNanos(5) - 1);
            assertThat(health.report().isUp()).isTrue();
            await().until(() ->
                    !new CachedHealth(quorate, List.of(), now::get).report().isUp());
            now.incrementAndGet();
            assertThat(health.report().isUp()).isFalse();
            // Closing a client without a quorum takes seconds.
            ensemble.start(1);
        }
    }
}
