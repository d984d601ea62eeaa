package io.quorate.embedded.internal.transport.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.GoldenFile;
import io.quorate.embedded.internal.transport.PeerMessage;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Members of two releases talk to each other, so a message keeps its bytes. A new form needs a new file. */
final class GoldenMessagesTest {

    @Test
    void messagesHaveTheBytesOfTheFirstRelease() throws IOException {
        List<String> present =
                PeerMessages.all().stream().map(GoldenMessagesTest::line).toList();
        String golden = GoldenFile.text("transport/messages-0.1.0.txt", String.join("\n", present) + "\n");
        assertThat(golden.lines()).isNotEmpty().isSubsetOf(present);
    }

    static String line(PeerMessage message) {
        PeerMessageCodec.Envelope envelope = PeerMessages.envelope(message);
        return envelope.type() + ":" + envelope.epoch() + ":" + HexFormat.of().formatHex(PeerMessages.body(message));
    }
}
