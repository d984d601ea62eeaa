package io.quorate.embedded.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** Members of two releases talk to each other, so a message keeps its bytes. A new form needs a new sample. */
final class GoldenMessagesTest {

    @Test
    void messagesHaveTheBytesOfTheFirstRelease() throws IOException {
        assertThat(Files.readAllLines(Path.of("src/test/resources/transport/messages-0.1.0.txt")))
                .isNotEmpty()
                .isSubsetOf(PeerMessages.all().stream()
                        .map(GoldenMessagesTest::line)
                        .toList());
    }

    static String line(PeerMessage message) {
        PeerMessageCodec.Envelope envelope = PeerMessages.envelope(message);
        return envelope.type() + ":" + envelope.epoch() + ":" + HexFormat.of().formatHex(PeerMessages.body(message));
    }
}
