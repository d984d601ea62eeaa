package io.quorate.inspector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.BackendUnavailableException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class CachedQueryTest {

    @Test
    void failedQuestionIsAskedAgainSoon() {
        AtomicInteger asked = new AtomicInteger();
        CachedQuery<String> recent = new CachedQuery<>(
                () -> asked.incrementAndGet() == 1
                        ? CompletableFuture.failedFuture(new BackendUnavailableException("no quorum", null))
                        : CompletableFuture.completedFuture("answer"),
                Duration.ofDays(1));
        assertThatThrownBy(recent::await).hasRootCauseMessage("no quorum");
        assertThat(recent.age()).isPositive();

        await().atMost(Duration.ofMinutes(1)).until(() -> recent.known().isPresent());

        assertThat(recent.known()).contains("answer");
        assertThat(asked).hasValue(2);
        assertThat(recent.age()).isZero();
    }
}
