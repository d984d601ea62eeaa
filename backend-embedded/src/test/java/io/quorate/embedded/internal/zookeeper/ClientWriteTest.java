package io.quorate.embedded.internal.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.internal.tree.txn.MalformedDataException;
import io.quorate.embedded.internal.tree.txn.TreeLimits;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class ClientWriteTest {

    private static final int ROUNDS = 20_000;

    /** Returns a multiple write that creates a node and checks it. */
    private static byte[] request() {
        RecordOutput output = new RecordOutput();
        MultiHeader.write(output, OpCode.CREATE, -1);
        output.text("/a/b");
        output.buffer(new byte[3]);
        output.int32(1);
        output.int32(31);
        output.text("world");
        output.text("anyone");
        output.int32(2);
        MultiHeader.write(output, OpCode.CHECK, -1);
        output.text("/a");
        output.int32(0);
        MultiHeader.writeEnd(output);
        byte[] bytes = new byte[output.pending()];
        output.toSend().get(bytes);
        return bytes;
    }

    /** Otherwise a follower's connection to the leader would end because of its client. */
    @Test
    void valueThatNoMemberTakesIsRefused() {
        for (int length : new int[] {TreeLimits.HARD_DATA_BYTES, TreeLimits.HARD_DATA_BYTES + 1}) {
            RecordOutput output = new RecordOutput();
            output.text("/a");
            output.buffer(new byte[length]);
            output.int32(-1);
            ClientWrite write =
                    ClientWrite.read(OpCode.SET_DATA, new RecordInput(output.toSend()), new Identities(List.of()));
            assertThat(write.refusal() != null).isEqualTo(length > TreeLimits.HARD_DATA_BYTES);
        }
    }

    @Test
    void damagedRequestIsReadOrRefused() {
        Random random = new Random(1);
        byte[] intact = request();
        int refused = 0;
        for (int round = 0; round < ROUNDS; round++) {
            byte[] bytes = intact.clone();
            for (int i = random.nextInt(4); i > 0; i--) {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            }
            ByteBuffer input =
                    ByteBuffer.wrap(bytes, 0, random.nextInt(3) == 0 ? random.nextInt(bytes.length) : bytes.length);
            try {
                assertThat(ClientWrite.read(OpCode.MULTI, new RecordInput(input), new Identities(List.of()))
                                .ops())
                        .hasSizeLessThan(bytes.length);
            } catch (MalformedDataException e) {
                refused++;
            }
        }
        assertThat(refused).isBetween(ROUNDS / 4, ROUNDS - ROUNDS / 10);
    }
}
