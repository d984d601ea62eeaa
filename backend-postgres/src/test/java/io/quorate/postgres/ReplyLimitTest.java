package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class ReplyLimitTest {

    private static final long MIB = 1 << 20;

    private final AtomicLong nanos = new AtomicLong();
    private final ReplyLimit limit = new ReplyLimit(256 * MIB, nanos::get);

    @Test
    void limitFollowsTheHeapUpToTheLargestRow() {
        assertThat(limit.bytes(true)).isEqualTo(64 * MIB);
        assertThat(limit.bytes(false)).isEqualTo(32 * MIB);
        assertThat(new ReplyLimit(Long.MAX_VALUE, nanos::get).bytes(true)).isEqualTo(900 * MIB);
    }

    @Test
    void reductionEndsAfterAMinute() {
        limit.reduce();
        nanos.addAndGet(Duration.ofSeconds(59).toNanos());
        assertThat(limit.bytes(true)).isEqualTo(32 * MIB);

        nanos.addAndGet(Duration.ofSeconds(1).toNanos());
        assertThat(limit.bytes(true)).isEqualTo(64 * MIB);
    }

    @Test
    void largestValueFitsAfterAnyReduction() {
        for (int i = 0; i < 20; i++) {
            limit.reduce();
        }

        assertThat(limit.bytes(false)).isEqualTo(2 * MIB);
    }
}
