package io.quorate.embedded.internal.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.internal.zookeeper.SocketTable.Connection;
import io.quorate.support.Gate;
import java.io.IOException;
import java.io.Writer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Reads sample tables, in which a server of root listens at port 2181. */
final class SocketTableTest {

    private static final String HEADER =
            "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode\n";

    private static final String TCP = HEADER + """
               0: 0100007F:0885 00000000:0000 0A 00000000:00000000 00:00000000 00000000     0        0 282 1 0 100 0
               1: 0100007F:0885 0100007F:9C41 01 00000000:00000000 00:00000000 00000000     0        0 283 1 0 20 4
               2: 0200007F:9C41 0100007F:0885 01 00000000:00000000 00:00000000 00000000     0        0 284 1 0 20 4
               3: 0100007F:9C41 0100007F:0050 01 00000000:00000000 00:00000000 00000000     0        0 285 1 0 20 4
               4: 0100007F:9C41 0100007F:0885 01 00000000:00000000 00:00000000 00000000  1000        0 286 1 0 20 4
               5: 0100007F:9C42 0100007F:0885 05 00000000:00000000 03:0000097E 00000000     0        0 0 3 0
               6: 0100007F:9C43 0100007F:0885 06 00000000:00000000 03:0000097E 00000000     0        0 0 3 0
               7: 0100007F:9C44 0100007F:0885 01 00000000:00000000 00:00000000 00000000     0        0 0 1 0 20 4
               8: 0100007F:9C45 0100007F:0885 04 00000000:00000000 00:00000000 00000000     0        0 0 1 0 20 4
               9: 0100007F:9C48 0100007F:0885 04 00000000:00000000 00:00000000 00000000  1000        0 291 1 0 20 4
              10: 0100007F:9C49 0100007F:0885 05 00000000:00000000 00:00000000 00000000  1001        0 292 1 0 20 4
              11: cut off
            10000: 0100007F:9C46 0100007F:0885 01 00000000:00000000 00:00000000 00000000 4294967294 0 288 1 0 20 4
            """;

    private static final String TCP6 = HEADER + """
               0: 0000000000000000FFFF00000100007F:9C47 0000000000000000FFFF00000100007F:0885 01 0:0 0:0 0 1001 0 289 1
               1: 00000000000000000000000001000000:9C41 00000000000000000000000001000000:0885 01 0:0 0:0 0 1002 0 290 1
            """;

    private final Path process;
    private final SocketTable table;

    SocketTableTest(@TempDir Path process) throws IOException {
        this.process = process;
        this.table = new SocketTable(process, ByteOrder.LITTLE_ENDIAN);
        Files.createDirectory(process.resolve("net"));
        Files.writeString(process.resolve("net/tcp"), TCP);
        Files.writeString(process.resolve("net/tcp6"), TCP6);
    }

    private static Connection from(String host, int port) throws IOException {
        InetAddress address = InetAddress.getByName(host);
        return new Connection(new InetSocketAddress(address, port), new InetSocketAddress(address, 2181));
    }

    @Test
    void findsTheClientsEndInEachAddressFamily() throws IOException {
        Map<Connection, OptionalLong> owners = Map.of(
                from("127.0.0.1", 40001), OptionalLong.of(1000),
                from("127.0.0.1", 40006), OptionalLong.of(4_294_967_294L),
                from("127.0.0.1", 40007), OptionalLong.of(1001),
                from("::1", 40001), OptionalLong.of(1002));

        assertThat(table.owners(owners.keySet())).isEqualTo(owners);
    }

    @Test
    void clientThatHasOnlyStoppedSendingKeepsItsOwner() throws IOException {
        Map<Connection, OptionalLong> owners = Map.of(
                from("127.0.0.1", 40008), OptionalLong.of(1000),
                from("127.0.0.1", 40009), OptionalLong.of(1001));

        assertThat(table.owners(owners.keySet())).isEqualTo(owners);
    }

    @Test
    void socketThatNoProcessHasOpenHasNoOwner() throws IOException {
        for (int port = 40002; port <= 40005; port++) {
            Connection closed = from("127.0.0.1", port);

            assertThat(table.owners(List.of(closed))).isEqualTo(Map.of(closed, OptionalLong.empty()));
        }
    }

    /**
     * The first reading comes from a named pipe, which is replaced by the later table once the reader has opened it.
     */
    @Test
    @Gate
    @EnabledOnOs(OS.LINUX)
    void socketThatIsClosedDuringAReadingDoesNotPassForRoot() throws Exception {
        Path tcp = process.resolve("net/tcp");
        Path later = Files.move(tcp, process.resolve("later"));
        assertThat(new ProcessBuilder("mkfifo", tcp.toString()).start().waitFor())
                .isZero();
        Connection closing = from("127.0.0.1", 40002);
        FutureTask<Map<Connection, OptionalLong>> owners = new FutureTask<>(() -> table.owners(List.of(closing)));
        new Thread(owners).start();

        try (Writer first = Files.newBufferedWriter(tcp)) {
            Files.move(later, tcp, StandardCopyOption.ATOMIC_MOVE);
            first.write(HEADER + "0: 0100007F:9C42 0100007F:0885 05 0:0 0:0 0 0 0 293 1\n");
        }

        assertThat(owners.get()).isEqualTo(Map.of(closing, OptionalLong.empty()));
    }

    @Test
    void unlistedConnectionIsLeftOutOnASystemWithoutIpv6() throws IOException {
        Files.delete(process.resolve("net/tcp6"));

        assertThat(table.owners(List.of(from("127.0.0.1", 40001), from("127.0.0.1", 40007))))
                .containsOnlyKeys(from("127.0.0.1", 40001));
    }

    @Test
    void addressesHaveTheByteOrderOfTheMachine() throws IOException {
        Files.writeString(process.resolve("net/tcp"), TCP.replace("0100007F", "7F000001"));

        assertThat(new SocketTable(process, ByteOrder.BIG_ENDIAN).owners(List.of(from("127.0.0.1", 40001))))
                .containsValue(OptionalLong.of(1000));
    }

    @Test
    void missingOrEmptyTableIsUnavailable() throws IOException {
        assertThat(table.isAvailable()).isTrue();
        Files.writeString(process.resolve("net/tcp"), HEADER);
        assertThat(table.isAvailable()).isFalse();
        Files.delete(process.resolve("net/tcp"));
        assertThat(table.isAvailable()).isFalse();
    }

    @Test
    void ownUserIsTheEffectiveOne() throws IOException {
        Files.writeString(process.resolve("status"), "Name:\tjava\nUid:\t1000\t1001\t1001\t1001\nGid:\t5\t5\t5\t5\n");

        assertThat(table.ownUser()).isEqualTo(1001);
    }
}
