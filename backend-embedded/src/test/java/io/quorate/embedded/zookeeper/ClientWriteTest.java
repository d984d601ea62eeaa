package io.quorate.embedded.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.tree.txn.TreeLimits;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ClientWriteTest {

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
}
