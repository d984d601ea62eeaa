package io.quorate.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class MembersCommandTest {

    @Test
    void latencyBelowAMillisecondIsNotPrintedAsZero() {
        assertThat(MembersCommand.millis(Duration.ofNanos(31_400))).isEqualTo("0.031 ms");
        assertThat(MembersCommand.millis(Duration.ofMillis(6))).isEqualTo("6 ms");
        assertThat(MembersCommand.millis(Duration.ofMillis(1_234))).isEqualTo("1234 ms");
    }
}
