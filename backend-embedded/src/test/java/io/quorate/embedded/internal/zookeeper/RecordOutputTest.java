package io.quorate.embedded.internal.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class RecordOutputTest {

    @Test
    void memoryIsBoundedByWhatWaitsNotByWhatWasSent() {
        RecordOutput output = new RecordOutput();
        int written = 0;
        int read = 0;
        output.int32(written++);
        for (int i = 0; i < 100_000; i++) {
            output.int32(written++);
            assertThat(output.toSend().getInt()).isEqualTo(read++);
            output.sent(Integer.BYTES);
        }
        assertThat(output.pending()).isEqualTo(Integer.BYTES);
        assertThat(output.toSend().array()).hasSizeLessThan(1_000);
    }
}
