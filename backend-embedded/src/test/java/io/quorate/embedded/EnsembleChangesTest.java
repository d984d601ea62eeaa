package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.BackendUnavailableException;
import io.quorate.embedded.internal.member.DirectoryDisks;
import io.quorate.embedded.internal.member.QuorumLossRecovery;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The checks of an operator's request, and the list that it leads to. Only one member runs. */
final class EnsembleChangesTest {

    private static final Duration LIMIT = MemberTrio.LIMIT;

    private final MemberTrio trio;
    private final EnsembleMember member;

    EnsembleChangesTest(@TempDir Path directory) throws IOException {
        trio = new MemberTrio(directory, 3);
        member = trio.start(trio.config(1).toBuilder()
                .members(Map.of(1, trio.address(1)))
                .electionTimeout(Duration.ofMillis(300))
                .bootstrap(true)
                .build());
    }

    @AfterEach
    void stop() {
        trio.close();
    }

    private void assertRefused(int id, String address, String reason) {
        assertThatThrownBy(() -> member.addObserver(id, address, LIMIT)).hasMessageContaining(reason);
    }

    @Test
    void requestThatCannotWorkFailsWithItsReason() {
        assertRefused(0, trio.address(2), "needs an id");
        assertRefused(2, "127.0.0.1:0", "and a port");
        assertRefused(2, "192.0.2.1:7400", "is not loopback");
        assertThatThrownBy(() -> member.addObserver(2, "", LIMIT)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> member.addMember(2, trio.address(2), Duration.ofMillis(1)))
                .isInstanceOf(BackendUnavailableException.class)
                .hasMessageContaining("this one is");
    }

    @Test
    void listKeepsAddressesApartAndBansARemovedMember() throws Exception {
        member.addObserver(63, trio.address(2), LIMIT);
        member.addObserver(9, trio.address(3), LIMIT);
        assertThatThrownBy(() -> member.addObserver(8, trio.address(1), LIMIT))
                .hasMessageStartingWith(trio.address(1) + " is the address of member 1");
        assertRefused(1, trio.address(2), "is the address of member 63");
        member.addObserver(63, "", LIMIT);
        member.removeMember(9, LIMIT);
        trio.stop(1);

        try (QuorumLossRecovery stored = QuorumLossRecovery.open(new DirectoryDisks(trio.directory(1)), () -> 0)) {
            assertThat(stored.members().text())
                    .isEqualTo("1 VOTER  \n63 OBSERVER " + trio.address(2) + " \n9 BANNED\n");
        }
    }
}
