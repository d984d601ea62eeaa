package io.quorate.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.support.Full;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** One round of {@link HostileTraffic}. Only Linux has all loopback addresses by default. */
@Timeout(300)
@EnabledOnOs(OS.LINUX)
@Full
final class HostileTrafficTest {

    @Test
    void applicationAndHonestClientSurviveHostileTraffic(@TempDir Path directory) throws Exception {
        Path log = directory.resolve("log");
        try (HostileTraffic traffic = new HostileTraffic(1, log)) {
            traffic.run(1, 1);
        }
        assertThat(Files.readAllLines(log))
                .hasSizeLessThan(50)
                .noneMatch(line -> line.contains("ERROR") || line.contains("at 127.0.0.1:"));
        assertThat(Files.readString(log))
                .contains(
                        "bytes of memory for all connections",
                        "bytes of unread events and replies",
                        "bytes in the access lists of one multi",
                        "bytes in the reply to a multiRead",
                        "bytes that all entries of the ensemble take",
                        "sessions of the ensemble");
    }
}
