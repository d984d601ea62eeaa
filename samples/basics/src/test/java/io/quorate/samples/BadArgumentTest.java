package io.quorate.samples;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.BackendUnavailableException;
import io.quorate.samples.lock.GuardedWrite;
import io.quorate.samples.quorum.ThreeProcesses;
import io.quorate.support.FreePorts;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** A mistake in the argument of a sample is answered with what to write instead. */
final class BadArgumentTest {

    @Test
    void unknownSchemeIsRefusedWithTheKnownOnes() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> GuardedWrite.main(new String[] {"etcd://localhost:2379"}))
                .withMessageContaining("'etcd'")
                .withMessageContaining("present: embedded, member, postgres, postgresql, rival, zookeeper");
    }

    @Test
    void absentServerIsNamed() throws IOException {
        int port = FreePorts.find(1).get(0);
        String uri = "zookeeper://127.0.0.1:" + port + "/samples?connectionTimeout=1s";

        assertThatThrownBy(() -> GuardedWrite.main(new String[] {uri}))
                .isInstanceOf(BackendUnavailableException.class)
                .hasMessageContaining("127.0.0.1:" + port);
    }

    @Test
    void threeProcessesRefuseAPrivateQuorum() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ThreeProcesses.main(new String[] {"embedded:"}))
                .withMessageContaining("one URI that three processes can share");
    }
}
