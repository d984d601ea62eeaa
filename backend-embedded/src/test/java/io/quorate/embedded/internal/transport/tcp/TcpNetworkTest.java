package io.quorate.embedded.internal.transport.tcp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.embedded.internal.transport.PeerAddress;
import io.quorate.embedded.internal.transport.PeerMessage;
import io.quorate.embedded.internal.transport.Transport;
import io.quorate.embedded.internal.transport.wire.PeerMessages;
import io.quorate.embedded.internal.transport.wire.TransportInputs;
import io.quorate.embedded.internal.zab.LogPoint;
import io.quorate.embedded.internal.zab.Message;
import io.quorate.support.Full;
import io.quorate.support.Gate;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Connections between ports of this machine, and attacks by other clients. */
@Timeout(120)
@Gate
class TcpNetworkTest {

    private static final Duration SILENCE = Duration.ofSeconds(2);

    /** With this heap, 8 MiB may wait for a receiver. */
    private static final long SMALL_HEAP = 64 << 20;

    private static PeerMessage ping(long round) {
        return new PeerMessage.Protocol(new Message.Ping(1, round));
    }

    private static PeerMessage readAt(long id) {
        return new PeerMessage.ReadAt(id, 0);
    }

    @Test
    void messagesArriveInOrder() throws IOException {
        try (TcpPair pair = new TcpPair(SILENCE)) {
            for (int i = 1; i <= 20_000; i++) {
                pair.one.transport.send(pair.forth, readAt(i));
                pair.two.transport.send(pair.back, ping(i));
            }
            for (int i = 1; i <= 20_000; i++) {
                assertThat(pair.two.awaitMessage()).isEqualTo(readAt(i));
                assertThat(pair.one.awaitMessage()).isEqualTo(ping(i));
            }
        }
    }

    @Test
    void membersConnectOverIpv6() throws IOException {
        Map<Integer, PeerAddress> members;
        try {
            members = TcpNode.addresses("::1", 2);
        } catch (SocketException e) {
            Assumptions.abort("this machine has no IPv6");
            return;
        }
        try (TcpNode one = new TcpNode(1, 1, members, SILENCE);
                TcpNode two = new TcpNode(2, 1, members, SILENCE)) {
            assertThat(one.awaitConnected()).isPositive();
            assertThat(two.awaitConnected()).isPositive();
        }
    }

    @Test
    void messagesArriveBeforeTheEndOfAClosedConnection() throws IOException {
        try (TcpPair pair = new TcpPair(SILENCE)) {
            for (int i = 1; i <= 5_000; i++) {
                pair.one.transport.send(pair.forth, readAt(i));
                // Messages that arrive at a closing end must not discard those that it has sent.
                pair.two.transport.send(pair.back, readAt(i));
            }
            pair.one.transport.close(pair.forth);
            pair.one.transport.send(pair.forth, readAt(9_999));
            List<Long> received = new ArrayList<>();
            await().atMost(TcpNode.LIMIT)
                    .until(() -> pair.two.take().stream()
                            .anyMatch(arrival -> arrival instanceof Transport.Arrival.Disconnected));
            for (Transport.Arrival arrival : pair.two.take()) {
                if (arrival instanceof Transport.Arrival.Received message
                        && message.message() instanceof PeerMessage.ReadAt at) {
                    received.add(at.id());
                } else if (arrival instanceof Transport.Arrival.Disconnected) {
                    break;
                }
            }
            assertThat(received).hasSize(5_000).isSorted();
            // Both members create a new connection with another id. No messages of the old one arrive on it.
            assertThat(pair.one.awaitConnected()).isGreaterThan(pair.forth);
            long again = pair.two.awaitNext(Transport.Arrival.Connected.class).connection();
            assertThat(again).isGreaterThan(pair.back);
        }
    }

    @Test
    void connectionIsClosedIfTheReceiverReadsNothing() throws IOException {
        try (TcpPair pair = new TcpPair(SILENCE)) {
            PeerMessage proposal = PeerMessages.proposal(1);
            int sent = 0;
            while (sent < 1_000
                    && pair.one.take().stream().noneMatch(each -> each instanceof Transport.Arrival.Disconnected)) {
                pair.one.transport.send(pair.forth, proposal);
                sent++;
            }
            // Only the buffers of both ends and of the system hold messages.
            assertThat(sent).isBetween(64, 300);
        }
    }

    /**
     * A leader sends a new follower all records that its own disk lacks in one message. The sender must not treat it as
     * a receiver that reads nothing.
     */
    @Test
    void historyLargerThanTheQueueArrives() throws IOException {
        try (TcpPair pair = new TcpPair(SILENCE, settings -> TcpNode.with(settings, System::nanoTime, SMALL_HEAP))) {
            pair.one.transport.send(pair.forth, PeerMessages.proposal(10));
            pair.one.transport.send(pair.forth, readAt(7));
            int records = 0;
            PeerMessage next = pair.two.awaitMessage();
            while (next instanceof PeerMessage.Protocol part && part.message() instanceof Message.Propose propose) {
                records += propose.records().size();
                next = pair.two.awaitMessage();
            }
            assertThat(records).isEqualTo(10);
            assertThat(next).isEqualTo(readAt(7));
        }
    }

    @Test
    void temporarilySlowReceiverStaysConnected() throws IOException {
        try (TcpPair pair = new TcpPair(Duration.ofSeconds(30))) {
            PeerMessage proposal = PeerMessages.proposal(1);
            for (int i = 0; i < 150; i++) {
                pair.one.transport.send(pair.forth, proposal);
            }
            assertThat(pair.one.transport.queuedBytes(pair.forth)).isPositive();
            for (int i = 0; i < 150; i++) {
                assertThat(pair.two.awaitMessage()).isInstanceOf(PeerMessage.Protocol.class);
            }
            assertThat(pair.one.transport.queuedBytes(pair.forth)).isZero();
        }
    }

    @Test
    void receiverThatReadsNothingForTooLongIsDisconnected() throws IOException {
        try (TcpPair pair = new TcpPair(SILENCE)) {
            PeerMessage proposal = PeerMessages.proposal(1);
            for (int i = 0; i < 150; i++) {
                pair.one.transport.send(pair.forth, proposal);
            }
            await().atMost(TcpNode.LIMIT).until(() -> {
                pair.one.transport.send(pair.forth, readAt(7));
                return pair.one.take().stream().anyMatch(each -> each instanceof Transport.Arrival.Disconnected);
            });
        }
    }

    @Test
    void queuedSnapshotIsNotSentOnAClosedConnection() throws IOException {
        try (TcpPair pair = new TcpPair(Duration.ofSeconds(30))) {
            PeerMessage proposal = PeerMessages.proposal(1);
            for (int i = 0; i < 60; i++) {
                // The other member reads nothing yet, so the writing thread blocks.
                pair.one.transport.send(pair.forth, proposal);
            }
            sendSnapshot(pair, 4);
            pair.one.transport.send(pair.forth, readAt(7));
            pair.one.transport.close(pair.forth);
            await().atMost(TcpNode.LIMIT)
                    .until(() -> pair.two.take().stream()
                            .anyMatch(arrival -> arrival instanceof Transport.Arrival.Disconnected));
            List<PeerMessage> received = pair.two.take().stream()
                    .filter(arrival -> arrival instanceof Transport.Arrival.Received)
                    .map(arrival -> ((Transport.Arrival.Received) arrival).message())
                    .toList();
            assertThat(received).hasSize(60).allMatch(message -> message instanceof PeerMessage.Protocol);
        }
    }

    private static void sendSnapshot(TcpPair pair, int chunks) {
        byte[] chunk = new byte[256 << 10];
        for (int i = 0; i < chunks; i++) {
            pair.one.transport.send(pair.forth, new PeerMessage.SnapshotChunk(chunk));
        }
        pair.one.transport.send(
                pair.forth, new PeerMessage.SnapshotEnd(new LogPoint(1, 1, 1), chunks, (long) chunks * chunk.length));
    }

    @Test
    void heartbeatsOvertakeTheContentOfASnapshot() throws IOException {
        try (TcpPair pair = new TcpPair(SILENCE)) {
            sendSnapshot(pair, 200);
            pair.one.transport.send(pair.forth, readAt(7));
            pair.one.transport.send(pair.forth, ping(1));

            List<Class<?>> kinds = new ArrayList<>();
            while (!kinds.contains(PeerMessage.ReadAt.class)) {
                kinds.add(pair.two.awaitMessage().getClass());
            }

            assertThat(kinds)
                    .hasSize(203)
                    .containsOnlyOnce(PeerMessage.Protocol.class)
                    .endsWith(PeerMessage.SnapshotChunk.class, PeerMessage.SnapshotEnd.class, PeerMessage.ReadAt.class);
        }
    }

    @Test
    void secondProcessOfAMemberConnectsWhenTheFirstOneIsGone() throws IOException {
        Map<Integer, PeerAddress> members = TcpNode.addresses("127.0.0.1", 2);
        Map<Integer, PeerAddress> elsewhere = new TreeMap<>(members);
        elsewhere.put(2, new PeerAddress("127.0.0.1", 0));
        try (TcpNode one = new TcpNode(1, 1, members, SILENCE);
                TcpNode two = new TcpNode(2, 5, members, SILENCE)) {
            long first = one.awaitConnected();
            assertThat(two.awaitConnected()).isPositive();
            for (long incarnation : new long[] {4, 6}) {
                long before = one.network.refusedConnections();
                try (TcpNode second = new TcpNode(2, incarnation, elsewhere, SILENCE)) {
                    await().atMost(TcpNode.LIMIT).until(() -> one.network.refusedConnections() >= before + 3);
                    assertThat(second.take()).isEmpty();
                    assertThat(second.network.alert())
                            .hasValueSatisfying(alert -> assertThat(alert).contains("runs twice"));
                    assertThat(one.take()).isEmpty();
                }
            }
            try (TcpNode newer = new TcpNode(2, 6, elsewhere, SILENCE)) {
                two.end();
                assertThat(newer.awaitConnected()).isPositive();
                assertThat(one.awaitNext(Transport.Arrival.Disconnected.class).connection())
                        .isEqualTo(first);
                assertThat(one.awaitConnected()).isGreaterThan(first);
                assertThat(newer.network.alert()).isEmpty();
            }
        }
    }

    @Test
    void secondProcessWithTheSameIdIsRefusedWithAReason() throws IOException {
        Map<Integer, PeerAddress> members = TcpNode.addresses("127.0.0.1", 2);
        int port = Objects.requireNonNull(members.get(1)).port();
        TcpNode one;
        try {
            one = new TcpNode(1, 1, at(members, "::", port), SILENCE);
        } catch (SocketException e) {
            Assumptions.abort("this machine has no IPv6, and so no second address");
            return;
        }
        try (one;
                TcpNode two = new TcpNode(2, 5, members, SILENCE)) {
            assertThat(two.awaitConnected()).isPositive();
            assertThat(one.awaitConnected()).isPositive();
            Map<Integer, PeerAddress> elsewhere = at(members, "::1", port);
            elsewhere.put(2, new PeerAddress("127.0.0.1", 0));
            try (TcpNode twin = new TcpNode(2, 5, elsewhere, SILENCE)) {
                await().atMost(TcpNode.LIMIT)
                        .untilAsserted(() -> assertThat(twin.network.alert())
                                .hasValueSatisfying(alert ->
                                        assertThat(alert).contains("member 1").contains("runs twice")));
                assertThat(one.take()).isEmpty();
            }
            assertThat(two.network.alert()).isEmpty();
        }
    }

    private static Map<Integer, PeerAddress> at(Map<Integer, PeerAddress> members, String first, int port) {
        Map<Integer, PeerAddress> changed = new TreeMap<>(members);
        changed.put(1, new PeerAddress(first, port));
        return changed;
    }

    // ---- other clients

    /** The behaviour of an attacker, which it repeats until the test ends. */
    private interface Mischief {
        void once(Socket socket, Random random) throws IOException;
    }

    private static void garbage(Socket socket, Random random) throws IOException {
        byte[] bytes = new byte[1 + random.nextInt(5_000)];
        random.nextBytes(bytes);
        socket.getOutputStream().write(bytes);
        socket.close();
    }

    private static void halfFrame(Socket socket, Random random) throws IOException {
        byte[] hello = TransportInputs.greeting(TcpNode.CLUSTER);
        socket.getOutputStream().write(hello, 0, 1 + random.nextInt(hello.length - 1));
    }

    private static void claimsMuch(Socket socket, Random random) throws IOException {
        OutputStream out = socket.getOutputStream();
        out.write(new byte[] {0x7f, (byte) 0xff, (byte) 0xff, (byte) random.nextInt(), 0, 0, 0, 0});
        out.write(new byte[100]);
    }

    private static void nothing(Socket socket, Random random) {}

    /** Keeps some hundred connections open. Each performs the attack, and the oldest is closed for a new one. */
    private static Thread mischief(PeerAddress target, AtomicBoolean over, Mischief mischief, long[] connects) {
        Thread thread = new Thread(
                () -> {
                    Random random = new Random(9);
                    List<Socket> open = new ArrayList<>();
                    while (!over.get()) {
                        try {
                            Socket socket = new Socket();
                            socket.connect(new InetSocketAddress(target.host(), target.port()), 1_000);
                            connects[0]++;
                            open.add(socket);
                            mischief.once(socket, random);
                        } catch (IOException e) {
                            // The port has closed the connection, or its backlog is full, as intended.
                        }
                        while (open.size() > 300) {
                            PendingHandshakes.close(open.remove(0));
                        }
                    }
                    open.forEach(PendingHandshakes::close);
                },
                "mischief");
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    private static void standsUp(Mischief what) throws Exception {
        Map<Integer, PeerAddress> members = TcpNode.addresses("127.0.0.1", 2);
        AtomicBoolean over = new AtomicBoolean();
        long[] connects = new long[1];
        try (TcpNode one = new TcpNode(1, 1, members, SILENCE)) {
            try (TcpNode two = new TcpNode(2, 1, members, SILENCE)) {
                long back = two.awaitConnected();
                assertThat(one.awaitConnected()).isPositive();
                Thread stranger = mischief(Objects.requireNonNull(members.get(1)), over, what, connects);
                for (int i = 1; i <= 200 || connects[0] < 500; i++) {
                    two.transport.send(back, readAt(i));
                    assertThat(one.awaitMessage()).isEqualTo(readAt(i));
                }
                // One thread for each handshake, two for the connection, and the accepting one.
                assertThat(one.network.threads.count("")).isLessThanOrEqualTo(2 * TcpSettings.MAX_HANDSHAKES + 5);
                two.end();
                try (TcpNode again = new TcpNode(2, 2, members, SILENCE)) {
                    assertThat(again.awaitConnected()).isPositive();
                }
                over.set(true);
                stranger.join();
            } finally {
                over.set(true);
            }
        }
    }

    @Test
    void garbageHalfFramesAndSilenceHaveNoEffect() throws Exception {
        List<Mischief> attacks = List.of(
                TcpNetworkTest::garbage,
                TcpNetworkTest::halfFrame,
                TcpNetworkTest::claimsMuch,
                TcpNetworkTest::nothing);
        standsUp((socket, random) -> attacks.get(random.nextInt(attacks.size())).once(socket, random));
    }

    /** The port refuses connections from many addresses without a thread for each, and the members continue. */
    @Test
    @Full
    void connectionsFromManyAddressesAreRefused() throws Exception {
        try (TcpPair pair = new TcpPair(SILENCE)) {
            PeerAddress target = pair.address(1);
            long most = 0;
            for (int i = 1; i <= 4_000; i++) {
                try (Socket stranger = new Socket()) {
                    stranger.bind(new InetSocketAddress("127.9." + i / 250 + "." + (1 + i % 250), 0));
                    stranger.connect(new InetSocketAddress(target.host(), target.port()), 1_000);
                } catch (IOException e) {
                    // The port has closed the connection early, or its backlog is full.
                }
                most = Math.max(most, pair.one.network.threads.count(""));
                if (i % 20 == 0) {
                    pair.two.transport.send(pair.back, readAt(i));
                    assertThat(pair.one.awaitMessage()).isEqualTo(readAt(i));
                }
            }
            assertThat(most).isLessThanOrEqualTo(2 * TcpSettings.MAX_HANDSHAKES + 5);
            await().atMost(TcpNode.LIMIT).until(() -> pair.one.network.refusedConnections() > 500);
            // After the time limit, only the accepting thread and the two of the connection remain.
            await().atMost(TcpNode.LIMIT).until(() -> pair.one.network.threads.count("") <= 3);
            assertThat(pair.one.take()).isEmpty();
        }
    }

    /** A client that sends a byte from time to time is disconnected at the limit for the whole handshake. */
    @Test
    void slowHandshakeIsClosed() {
        PendingHandshakes pending = new PendingHandshakes(2);
        long limit = TcpSettings.HANDSHAKE_LIMIT.toNanos();
        Socket first = new Socket();
        Socket second = new Socket();
        Socket third = new Socket();
        pending.add(first, 0);
        pending.add(second, 50);
        pending.expire(limit);
        assertThat(first.isClosed()).isFalse();
        pending.expire(limit + 1);
        assertThat(first.isClosed()).isTrue();
        assertThat(pending.remove(first)).isFalse();
        pending.add(third, limit + 1);
        assertThat(second.isClosed()).isFalse();
        Socket fourth = new Socket();
        pending.add(fourth, limit + 2);
        assertThat(second.isClosed()).isTrue();
        assertThat(pending.remove(fourth)).isTrue();
        assertThat(pending.remove(third)).isTrue();
        assertThat(third.isClosed()).isFalse();
    }

    @Test
    void floodFromOneAddressKeepsTheHandshakeOfAnother() throws IOException {
        PendingHandshakes pending = new PendingHandshakes(TcpSettings.MAX_HANDSHAKES);
        try (Socket member = socketFrom("10.0.0.1")) {
            assertThat(pending.add(member, 0)).isFalse();
            for (int i = 1; i <= 600; i++) {
                assertThat(pending.add(socketFrom("2001:db8::" + i), i)).isEqualTo(i >= TcpSettings.MAX_HANDSHAKES);
            }
            assertThat(member.isClosed()).isFalse();
        }
    }

    private static Socket socketFrom(String literal) throws IOException {
        InetAddress address = InetAddress.getByName(literal);
        return new Socket() {
            @Override
            public InetAddress getInetAddress() {
                return address;
            }
        };
    }
}
