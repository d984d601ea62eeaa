package io.quorate.embedded.internal.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteOrder;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Real connections, whose owners come from a table that the test writes, or from the kernel. */
final class OwnUserGateTest {

    private static final long OWN = 1000;

    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final List<SocketChannel> admitted = new CopyOnWriteArrayList<>();
    private final List<SocketChannel> clients = new ArrayList<>();
    private final List<SocketChannel> accepted = new ArrayList<>();
    private final ServerSocketChannel listener;
    private final Path rows;
    private OwnUserGate gate;

    OwnUserGateTest(@TempDir Path process) throws IOException {
        rows = Files.createDirectory(process.resolve("net")).resolve("tcp");
        Files.writeString(rows, "header\n");
        gate = new OwnUserGate(new SocketTable(process, ByteOrder.BIG_ENDIAN), OWN, new LimitLog(lines::add, () -> 0));
        listener = ServerSocketChannel.open()
                .bind(new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), 0));
    }

    @AfterEach
    void close() throws IOException {
        listener.close();
        for (int i = 0; i < accepted.size(); i++) {
            clients.get(i).close();
            accepted.get(i).close();
        }
    }

    private SocketChannel connect() throws IOException {
        clients.add(SocketChannel.open(listener.getLocalAddress()));
        SocketChannel channel = listener.accept();
        accepted.add(channel);
        gate.submit(channel, () -> admitted.add(channel));
        return channel;
    }

    private SocketChannel connectAs(long user) throws IOException {
        SocketChannel channel = connect();
        String row = String.format(
                Locale.ROOT,
                "0: 7F000001:%04X 7F000001:%04X 01 0:0 0:0 0 %d 0 4711 1%n",
                channel.socket().getPort(),
                channel.socket().getLocalPort(),
                user);
        Files.writeString(rows, row, StandardOpenOption.APPEND);
        return channel;
    }

    private void decideAll() throws InterruptedException {
        Thread thread = new Thread(gate);
        thread.start();
        try {
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> accepted.stream().allMatch(each -> !each.isOpen() || admitted.contains(each)));
        } finally {
            thread.interrupt();
            thread.join();
        }
    }

    @Test
    void admitsOwnUserAndRootAndLogsEachKindOfRefusalOnce() throws Exception {
        SocketChannel own = connectAs(OWN);
        for (int i = 1; i <= 5; i++) {
            connectAs(OWN + i);
            connect();
        }
        SocketChannel root = connectAs(0);

        decideAll();

        assertThat(admitted).containsExactly(own, root);
        assertThat(lines).hasSize(2).allMatch(line -> line.contains("--all-users"));
    }

    @Test
    void unreadableTableAdmitsNoClientUntilItIsRepaired() throws Exception {
        Files.delete(rows);
        Files.createDirectory(rows);
        connect();
        decideAll();
        Files.delete(rows);
        Files.createFile(rows);
        SocketChannel later = connectAs(OWN);

        decideAll();

        assertThat(admitted).containsExactly(later);
    }

    @Test
    void fullQueueClosesTheNextConnection() throws IOException {
        SocketChannel first = connect();
        for (int i = 1; i < OwnUserGate.MAX_WAITING; i++) {
            gate.submit(first, () -> {});
        }

        assertThat(connect().isOpen()).isFalse();
        assertThat(first.isOpen()).isTrue();
    }

    @Test
    void interruptClosesTheWaitingConnections() throws IOException {
        SocketChannel waiting = connectAs(OWN);

        Thread.currentThread().interrupt();
        gate.run();

        assertThat(waiting.isOpen()).isFalse();
    }

    /** The {@code nc} of BusyBox and Nmap does so at the end of its input. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void clientThatHasOnlyStoppedSendingIsAdmitted() throws Exception {
        SocketTable kernel = SocketTable.ofThisProcess();
        gate = new OwnUserGate(kernel, kernel.ownUser(), new LimitLog(lines::add, () -> 0));
        SocketChannel probe = connect();
        clients.get(0).shutdownOutput();

        decideAll();

        assertThat(admitted).containsExactly(probe);
    }

    /** The kernel shows root as the owner of the closed socket. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void clientThatHasClosedItsEndIsRefused() throws Exception {
        SocketTable kernel = SocketTable.ofThisProcess();
        gate = new OwnUserGate(kernel, kernel.ownUser(), new LimitLog(lines::add, () -> 0));
        connect();
        clients.get(0).close();
        SocketChannel open = connect();

        decideAll();

        assertThat(admitted).containsExactly(open);
    }
}
