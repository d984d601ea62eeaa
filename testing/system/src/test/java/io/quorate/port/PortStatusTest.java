package io.quorate.port;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.embedded.ZooKeeperPort;
import io.quorate.port.RawConnection.Packet;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.CheckVersionRequest;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.CreateTTLRequest;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.GetSASLRequest;
import org.apache.zookeeper.server.EphemeralType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** The port reports measured metrics, and says what it does not support. */
@Timeout(120)
@Isolated("reads the log from the standard error stream")
final class PortStatusTest {

    private static final int UNKNOWN_TYPE = 999;

    /** Reads an answer as Solr does, for which each line must be a key with a value. */
    private static Map<String, String> table(String address, String word, String separator) throws IOException {
        return RawConnection.ask(address, word)
                .lines()
                .map(line -> List.of(line.split(separator, -1)))
                .peek(parts -> assertThat(parts).hasSize(2).doesNotContain(""))
                .collect(Collectors.toMap(parts -> parts.get(0), parts -> parts.get(1)));
    }

    /** Solr's status page is green if all servers answer, one leads, and it reports the others as its followers. */
    @Test
    void healthyEnsembleMeetsTheConditionsOfSolrsStatusPage() throws IOException {
        try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.inMemory(3).start();
                ZooKeeperPort port = ensemble.openZooKeeperPort()) {
            await().untilAsserted(() -> {
                List<String> states = new ArrayList<>();
                for (int id = 1; id <= 3; id++) {
                    String address = port.connectString(id);
                    assertThat(RawConnection.ask(address, "ruok")).isEqualTo("imok");
                    assertThat(table(address, "conf", "="))
                            .containsEntry("serverId", Integer.toString(id))
                            .containsEntry("clientPort", address.substring(address.indexOf(':') + 1));
                    Map<String, String> figures = table(address, "mntr", "\t");
                    states.add(figures.get("zk_server_state") + " " + figures.getOrDefault("zk_synced_followers", "-"));
                }
                assertThat(states).containsExactlyInAnyOrder("leader 2", "follower -", "follower -");
            });
            ensemble.kill(ensemble.leader().orElseThrow() % 3 + 1);
            await().ignoreExceptions()
                    .untilAsserted(() -> assertThat(
                                    table(port.connectString(ensemble.leader().orElseThrow()), "mntr", "\t"))
                            .containsEntry("zk_synced_followers", "1"));
        }
    }

    @Test
    void latencyAndConnectionsAreMeasured() throws IOException {
        try (OneMember server = OneMember.start();
                RawConnection client = RawConnection.open(server.address())) {
            String address = server.address();
            assertThat(table(address, "mntr", "\t")).doesNotContainKey("zk_avg_latency");
            client.call(OpCode.exists, new ExistsRequest("/a", true));
            client.call(OpCode.exists, new ExistsRequest("/b", true));
            String average = table(address, "mntr", "\t").getOrDefault("zk_avg_latency", "0");
            assertThat(Double.parseDouble(average)).isPositive();
            assertThat(RawConnection.ask(address, "srvr"))
                    .contains("/" + average + "/", "\nOutstanding: 0\n", "\nEpoch: 1\n");
            assertThat(RawConnection.ask(address, "cons"))
                    .contains("(queued=0,recved=3,sent=3,sid=0x" + Long.toHexString(client.session.getSessionId())
                            + ",to=10000,llat=");
            assertThat(RawConnection.ask(address, "stat"))
                    .contains("\nClients:\n /127.0.0.1:", "(queued=0,recved=3,sent=3)");
            assertThat(RawConnection.ask(address, "wchs"))
                    .isEqualTo("1 connections watching 2 paths\nTotal watches:2\n");
        }
    }

    @Test
    void eachResetClearsOnlyItsOwnMetrics() throws IOException {
        try (OneMember server = OneMember.start();
                RawConnection client = RawConnection.open(server.address())) {
            String address = server.address();
            client.call(OpCode.exists, new ExistsRequest("/a", false));
            assertThat(RawConnection.ask(address, "srst")).isEqualTo("Server stats reset.\n");
            assertThat(table(address, "mntr", "\t"))
                    .containsEntry("zk_packets_received", "1")
                    .doesNotContainKey("zk_avg_latency");
            assertThat(RawConnection.ask(address, "cons")).contains("recved=2,sent=2,sid=");
            client.call(OpCode.exists, new ExistsRequest("/a", false));
            assertThat(RawConnection.ask(address, "crst")).isEqualTo("Connection stats reset.\n");
            assertThat(RawConnection.ask(address, "cons"))
                    .contains("recved=0,sent=0,sid=")
                    .doesNotContain("llat");
            assertThat(table(address, "mntr", "\t")).containsKey("zk_avg_latency");
        }
    }

    @Test
    void listOfManyWatchesIsBoundedAndSaysSo() throws IOException {
        try (OneMember server = OneMember.start();
                RawConnection client = RawConnection.open(server.address())) {
            for (int i = 0; i < 100; i++) {
                client.call(OpCode.exists, new ExistsRequest("/" + i + "n".repeat(10_000), true));
            }
            for (String word : List.of("wchp", "wchc")) {
                assertThat(RawConnection.ask(server.address(), word))
                        .hasSizeBetween(100_000, 512 * 1024)
                        .endsWith("The list is incomplete; wchs counts all watches.\n");
            }
        }
    }

    @Test
    void wordsDescribeTheJvmAndTheFiles(@TempDir Path directory) throws IOException {
        try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.durable(directory, 1).start();
                ZooKeeperPort port = ensemble.openZooKeeperPort()) {
            String address = port.connectString();
            assertThat(RawConnection.ask(address, "envi"))
                    .contains("\njava.version=" + System.getProperty("java.version") + "\n");
            assertThat(RawConnection.ask(address, "gtmk")).isEqualTo("0");
            await().untilAsserted(() -> {
                long log = size(directory, "seg-");
                assertThat(log).isPositive();
                assertThat(RawConnection.ask(address, "dirs"))
                        .isEqualTo("datadir_size: " + (size(directory, "") - log) + "\nlogdir_size: " + log + "\n");
            });
        }
    }

    private static long size(Path directory, String prefix) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            // The member has a directory of its own within that of the ensemble.
            return files.filter(file -> !directory.equals(file.getParent()))
                    .map(Path::toFile)
                    .filter(file -> file.isFile() && file.getName().startsWith(prefix))
                    .mapToLong(File::length)
                    .sum();
        }
    }

    @Test
    void timeToLiveHasZooKeepersLimit() throws IOException {
        try (OneMember server = OneMember.start();
                RawConnection client = RawConnection.open(server.address())) {
            int flag = CreateMode.PERSISTENT_WITH_TTL.toFlag();
            long most = EphemeralType.TTL.maxValue();
            assertThat(client.call(OpCode.createTTL, new CreateTTLRequest("/a", null, OPEN_ACL_UNSAFE, flag, most + 1)))
                    .isEqualTo(Code.BADARGUMENTS.intValue());
            assertThat(client.call(OpCode.createTTL, new CreateTTLRequest("/a", null, OPEN_ACL_UNSAFE, flag, most)))
                    .isZero();
        }
    }

    @Test
    void requestsOfAClientThatDoesNotReadAreOutstanding() throws IOException {
        try (OneMember server = OneMember.start();
                RawConnection client = RawConnection.open(server.address())) {
            client.call(OpCode.create, new CreateRequest("/large", new byte[500_000], OPEN_ACL_UNSAFE, 0));
            // The sockets hold far less than these replies.
            for (int i = 0; i < 100; i++) {
                client.send(OpCode.getData, new GetDataRequest("/large", false));
            }
            await().untilAsserted(() ->
                    assertThat(RawConnection.ask(server.address(), "srvr")).containsPattern("Outstanding: [1-9]"));
        }
    }

    @Test
    void unknownRequestEndsTheConnection() throws Throwable {
        for (int type : new int[] {UNKNOWN_TYPE, OpCode.check}) {
            String log = logOf(() -> {
                try (OneMember server = OneMember.start();
                        RawConnection client = RawConnection.open(server.address())) {
                    assertThat(client.call(type, new CheckVersionRequest("/", -1)))
                            .isEqualTo(Code.UNIMPLEMENTED.intValue());
                    assertThat(client.isEnded()).isTrue();
                }
            });
            assertThat(log).contains("type " + type);
        }
    }

    @Test
    void saslIsRefusedWithOneLogLine() throws Throwable {
        String log = logOf(() -> {
            try (OneMember server = OneMember.start()) {
                for (int i = 0; i < 3; i++) {
                    try (RawConnection client = RawConnection.open(server.address())) {
                        Packet reply = client.receiveUntil(client.send(OpCode.sasl, new GetSASLRequest(new byte[0])))
                                .get(0);
                        assertThat(reply.header().getErr()).isEqualTo(Code.AUTHFAILED.intValue());
                        assertThat(reply.body().getInt())
                                .as("the length of a missing token")
                                .isEqualTo(-1);
                        assertThat(client.isEnded()).isTrue();
                    }
                }
            }
        });
        assertThat(log).containsOnlyOnce("does not support SASL").contains("zookeeper.sasl.client=false");
    }

    private static String logOf(Executable action) throws Throwable {
        PrintStream before = System.err;
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
        try {
            action.execute();
        } finally {
            System.setErr(before);
        }
        return log.toString(StandardCharsets.UTF_8);
    }
}
