package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class StampsTest {

    private long millis = 1_000_000;
    private final Stamps stamps = new Stamps(() -> millis * 1_000_000);

    @Test
    void oneStampOlderThanTheLongestTimeoutIsKept() {
        assertThat(stamps.isEmpty()).isTrue();
        for (int stamp = 1; stamp <= 6; stamp++) {
            stamps.add(stamp, Duration.ofMillis(20));
            millis += 10;
        }

        assertThat(stamps.isEmpty()).isFalse();
        assertThat(stamps.values()).containsExactly(6, 5, 4, 3);
        assertThat(stamps.agesMillis()).containsExactly(10, 20, 30, 40);
    }
}
