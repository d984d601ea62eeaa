package io.quorate.embedded.internal.transport.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;

/** Direct writes rely on this count: it includes every frame in transit. */
class UnreadByteCounterTest {

    private final UnreadByteCounter unread = new UnreadByteCounter();

    @Test
    void countIsNeverTooLow() {
        Random random = new Random(5);
        int[] frames = new int[20_000];
        int read = 0;
        long underWay = 0;
        for (int written = 0; written < frames.length; written++) {
            frames[written] = random.nextInt(1_000);
            unread.add(frames[written]);
            underWay += frames[written] + UnreadByteCounter.OVERHEAD_BYTES;
            for (int some = random.nextInt(3); some > 0 && read <= written; some--) {
                underWay -= frames[read++] + UnreadByteCounter.OVERHEAD_BYTES;
            }
            if (random.nextBoolean()) {
                assertThat(unread.bytes(read)).isGreaterThanOrEqualTo(underWay);
            }
        }
        assertThat(unread.bytes(frames.length)).isZero();
    }

    /** Otherwise the count would only grow, because some frames are always in transit. */
    @Test
    void readFramesAreForgottenWhileOthersAreInTransit() {
        for (int written = 1; written < 1_000; written++) {
            unread.add(100);
            assertThat(unread.bytes(written - 1)).isLessThanOrEqualTo(3 * (100 + UnreadByteCounter.OVERHEAD_BYTES));
        }
    }

    @Test
    void impossibleNumberOfReadFramesProvesNothing() {
        unread.add(100);
        assertThat(unread.bytes(2)).isEqualTo(Long.MAX_VALUE);
    }
}
