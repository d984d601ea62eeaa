package io.quorate.embedded.internal.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.embedded.internal.tree.txn.MalformedDataException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ClientFrameReaderTest {

    private static ByteBuffer bytes(int... lengths) {
        ByteBuffer bytes = ByteBuffer.allocate(100);
        for (int length : lengths) {
            bytes.putInt(length);
            for (int i = 0; i < length; i++) {
                bytes.put((byte) length);
            }
        }
        return bytes.flip();
    }

    @Test
    void framesAreTheSameHoweverTheirBytesArrive() {
        byte[] all = new byte[29];
        bytes(9, 0, 1, 3).get(all);
        for (int step = 1; step <= all.length; step++) {
            ClientFrameReader reader = new ClientFrameReader(PortSettings.MAX_REQUEST_BYTES);
            List<Integer> lengths = new ArrayList<>();
            for (int from = 0; from < all.length; from += step) {
                ByteBuffer part = ByteBuffer.wrap(all, from, Math.min(step, all.length - from));
                reader.read(part).forEach(frame -> lengths.add(frame.remaining()));
            }
            assertThat(lengths).as("%s bytes at a time", step).containsExactly(9, 0, 1, 3);
        }
    }

    @Test
    void wordIsReadInsteadOfTheFirstFrameOnly() {
        ByteBuffer word = StandardCharsets.US_ASCII.encode("ruok\n");
        assertThat(new ClientFrameReader(PortSettings.MAX_REQUEST_BYTES).read(word.duplicate()))
                .hasSize(1);
        ClientFrameReader later = new ClientFrameReader(PortSettings.MAX_REQUEST_BYTES);
        assertThat(later.read(bytes(1))).hasSize(1);
        assertThatThrownBy(() -> later.read(word)).isInstanceOf(MalformedDataException.class);
    }

    @Test
    void lengthOutOfRangeIsRefusedBeforeMemoryIsTaken() {
        for (int length : new int[] {-1, PortSettings.MAX_REQUEST_BYTES + 1, Integer.MAX_VALUE}) {
            ByteBuffer frame = ByteBuffer.allocate(4).putInt(length).flip();
            assertThatThrownBy(() -> new ClientFrameReader(PortSettings.MAX_REQUEST_BYTES).read(frame))
                    .isInstanceOf(MalformedDataException.class)
                    .hasMessageContaining(String.valueOf(length));
        }
    }
}
