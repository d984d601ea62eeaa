package io.quorate.remote.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.spi.BackendView.Member;
import io.quorate.spi.BackendView.Role;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ServerStatusTest {

    @Test
    void answerReportsRoleEpochLatencyAndConnections() {
        Member member = ServerStatus.parse("one:2181", """
                Zookeeper version: 3.9.5
                Latency min/avg/max: 0/1.5/9
                Received: 1
                Connections: 3
                Zxid: 0x500000002
                Mode: leader
                """).member();
        assertThat(member.role()).isEqualTo(Role.LEADER);
        assertThat(member.epoch()).hasValue(5);
        assertThat(member.latency()).contains(Duration.ofNanos(1_500_000));
        assertThat(member.connections()).hasValue(3);
    }

    @Test
    void metricsThatAPortHasNotMeasuredAreUnknown() {
        String answer = """
                Zookeeper version: 3.9.7-quorate, built on 01/01/2026 00:00 GMT
                Latency min/avg/max: 0/0.0/0
                Zxid: 0x2
                Mode: leader
                """;
        Member member = ServerStatus.parse("one:2181", answer).member();
        assertThat(member.latency()).isEmpty();
        assertThat(member.epoch()).isEmpty();
        assertThat(ServerStatus.parse("one:2181", answer + "Epoch: 7\n")
                        .member()
                        .epoch())
                .hasValue(7);
    }

    @Test
    void serverWithoutALeaderIsLooking() {
        assertThat(ServerStatus.parse("one:2181", "This ZooKeeper instance is not currently serving requests\n")
                        .member()
                        .role())
                .isEqualTo(Role.LOOKING);
    }

    @Test
    void answerThatMakesNoSenseCountsAsNone() {
        assertThat(ServerStatus.parse("one:2181", "srvr is not executed because it is not in the whitelist.\n")
                        .member()
                        .role())
                .isEqualTo(Role.UNREACHABLE);
    }

    @Test
    void transactionsThatAServerLacksAreCountedInTheEpochOfItsLeader() {
        Optional<ServerStatus> leader = Optional.of(server("leader", "0x500000009"));

        assertThat(server("follower", "0x500000002").comparedWith(leader).behind())
                .hasValue(7);
        assertThat(server("follower", "0x400000002").comparedWith(leader).behind())
                .isEmpty();
        assertThat(server("follower", "0x500000002")
                        .comparedWith(Optional.empty())
                        .behind())
                .isEmpty();
    }

    private static ServerStatus server(String mode, String zxid) {
        return ServerStatus.parse("one:2181", "Zxid: " + zxid + "\nMode: " + mode + "\n");
    }
}
