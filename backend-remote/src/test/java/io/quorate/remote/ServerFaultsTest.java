package io.quorate.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.remote.ServerFaults.Holders;
import io.quorate.remote.ServerFaults.Trial;
import io.quorate.remote.ServerFaults.Victim;
import io.quorate.remote.ServerProcesses.Fault;
import io.quorate.support.Full;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks that Quorate keeps its locks in the scenarios of {@link ServerFaults}, as Curator does.
 *
 * <p>One difference is intended. If the leader freezes, the servers need 10 seconds to replace it. That can be longer
 * than a lease is proven with the default session timeout.
 */
@Full
@Isolated
final class ServerFaultsTest {

    @AutoClose
    private final ServerFaults faults;

    ServerFaultsTest(@TempDir Path directory) {
        faults = new ServerFaults(directory, ServerFaultsTest::check);
    }

    @ParameterizedTest
    @EnumSource
    void oneBadServerCostsNoLock(Fault fault) throws Exception {
        faults.hitEachServer(fault);
    }

    @Test
    void slowEnsembleCostsNoLock() throws Exception {
        faults.slowDownAllServers();
    }

    @Test
    void leaderThatIsCutOffForSevenSecondsCostsNoLock() throws Exception {
        faults.cutOffLeaderForSevenSeconds();
    }

    @Test
    void longSessionSurvivesAFrozenLeader() throws Exception {
        faults.freezeLeaderWithLongSessions();
    }

    @Test
    void frozenFollowerCostsNoLockOverTls() throws Exception {
        faults.freezeFollowerOverTls();
    }

    private static void check(Trial trial, Holders curator, Holders quorate) throws Exception {
        long kept = quorate.kept();
        curator.handOver();
        quorate.handOver();

        assertThat(quorate.overlapped()).as("two holders in %s", trial).isFalse();
        boolean mayLoseLocks = trial.victim() == Victim.LEADER
                && trial.fault() == Fault.FROZEN
                && trial.sessionTimeout().equals(ServerFaults.DEFAULT_TIMEOUT);
        if (!mayLoseLocks) {
            assertThat(kept).as("locks that Quorate kept in %s", trial).isEqualTo(quorate.count());
        }
    }
}
