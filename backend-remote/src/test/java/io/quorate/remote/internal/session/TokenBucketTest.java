package io.quorate.remote.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class TokenBucketTest {

    /** Overflows during the test, as a ticker may. */
    private long now = Long.MAX_VALUE - 5;

    private final TokenBucket bucket = new TokenBucket(3, Duration.ofNanos(10), () -> now);

    @Test
    void refillsOneTokenPerIntervalUpToItsCapacity() {
        assertThat(takeAllAfter(0)).isEqualTo(3);
        assertThat(takeAllAfter(9)).isZero();
        assertThat(takeAllAfter(1)).isOne();
        assertThat(takeAllAfter(1_000)).isEqualTo(3);
    }

    private long takeAllAfter(long nanos) {
        now += nanos;
        return Stream.generate(bucket::tryTake).limit(10).filter(taken -> taken).count();
    }
}
