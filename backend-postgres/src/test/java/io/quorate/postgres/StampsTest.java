package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.spi.Ticker;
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

    /** The server would end the healthy sessions of other clients, whose leases are still proven. */
    @Test
    void jumpOfTheWallClockAgesNoStamp() {
        Stamps jumping = new Stamps(new Ticker() {
            @Override
            public long nanos() {
                return millis * 1_000_000;
            }

            @Override
            public long awakeNanos() {
                return 0;
            }
        });
        jumping.add(1, Duration.ofSeconds(15));

        millis += 60_000;

        assertThat(jumping.agesMillis()).containsExactly(0);
    }
}
