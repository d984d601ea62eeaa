package io.quorate.embedded.internal.transport.tcp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.embedded.internal.transport.PeerAddress;
import io.quorate.embedded.internal.transport.PeerMessage;
import io.quorate.embedded.internal.transport.Transport;
import io.quorate.embedded.internal.transport.wire.PeerMessages;
import io.quorate.support.Gate;
import io.quorate.support.RealTime;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A member closes the connections on which the other end is silent, and no others. */
@Timeout(120)
@Gate
@Execution(ExecutionMode.CONCURRENT)
class SilenceTest {

    private static final Duration SHORT = Duration.ofMillis(300);

    /** A member with this limit sends no keep-alives during a test. */
    private static final Duration ENDLESS = Duration.ofHours(1);

    /** The time for some checks of the connections. */
    private static final Duration CHECKS = Duration.ofSeconds(1);

    private final AtomicLong skipped = new AtomicLong();

    /** Returns a member whose clock the test can advance. It may hold 4 MiB of received messages. */
    private TcpNode node(int id, Map<Integer, PeerAddress> members, Duration silence) throws IOException {
        TcpSettings settings = TcpNode.settings(id, 1, members, silence);
        return new TcpNode(
                TcpNode.with(settings, () -> System.nanoTime() + skipped.get(), 64 << 20), TransportThreads::plain);
    }

    /** The silence reveals a peer that disappeared without closing the connection, such as after an unplugged cable. */
    @Test
    void silentConnectionIsClosed() throws IOException {
        Map<Integer, PeerAddress> members = TcpNode.addresses("127.0.0.1", 2);
        try (TcpNode one = node(1, members, SHORT);
                TcpNode two = node(2, members, ENDLESS)) {
            assertThat(two.awaitConnected()).isPositive();
            long first = one.awaitConnected();
            assertThat(one.awaitNext(Transport.Arrival.Disconnected.class).connection())
                    .isEqualTo(first);
        }
    }

    @Test
    void idleConnectionStaysOpen() throws IOException {
        Duration silence = Duration.ofSeconds(2);
        try (TcpPair pair = new TcpPair(silence)) {
            RealTime.assertStaysTrue(
                    silence.plusSeconds(2),
                    "the connection stays open",
                    () -> pair.one.take().isEmpty() && pair.two.take().isEmpty());
        }
    }

    @Test
    void pauseOfThisProcessIsNotSilence() throws IOException {
        Map<Integer, PeerAddress> members = TcpNode.addresses("127.0.0.1", 2);
        try (TcpNode one = node(1, members, Duration.ofMinutes(1));
                TcpNode two = new TcpNode(2, 1, members, ENDLESS)) {
            assertThat(two.awaitConnected()).isPositive();
            assertThat(one.awaitConnected()).isPositive();
            RealTime.assertStaysTrue(CHECKS, "the connection stays open", () -> {
                skipped.addAndGet(Duration.ofMinutes(2).toNanos());
                return one.take().isEmpty();
            });
        }
    }

    /** The connection stops reading while the member is behind, so it cannot know whether the peer is silent. */
    @Test
    void backlogOfThisMemberIsNotSilence() throws IOException {
        Map<Integer, PeerAddress> members = TcpNode.addresses("127.0.0.1", 2);
        PeerMessage backlog = PeerMessages.proposal(5);
        try (TcpNode one = node(1, members, CHECKS);
                TcpNode two = new TcpNode(2, 1, members, ENDLESS)) {
            assertThat(one.awaitConnected()).isPositive();
            two.transport.send(two.awaitConnected(), backlog);
            RealTime.assertStaysTrue(
                    CHECKS.multipliedBy(2),
                    "the connection stays open",
                    () -> two.take().isEmpty());
        }
    }

    @Test
    void silentHandshakeEndsWithAReason() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                TcpNode two = node(2, membersWith(silent), ENDLESS);
                Socket accepted = silent.accept()) {
            assertThat(accepted.getInputStream().read())
                    .as("first byte of the greeting")
                    .isNotNegative();
            await().atMost(TcpNode.LIMIT).untilAsserted(() -> {
                skipped.addAndGet(TcpSettings.HANDSHAKE_LIMIT.toNanos());
                assertThat(two.network.failures().orElse("")).contains("member 1 took too long for the handshake");
            });
        }
    }

    /** A closed port has no thread that would end a handshake that begins late. */
    @Test
    void closedPortLeavesNoHandshakeBehind() throws IOException {
        try (ServerSocket first = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
                ServerSocket second = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
            Map<Integer, PeerAddress> members = new TreeMap<>(membersWith(first));
            members.put(3, new PeerAddress(second.getInetAddress().getHostAddress(), second.getLocalPort()));
            TcpNetwork network = new TcpNetwork(TcpNode.settings(2, 1, members, ENDLESS));
            assertThat(network.bind()).isPositive();
            network.probeAll(true, bootstrapStatus -> {});
            try (Socket probed = first.accept();
                    network) {
                assertThat(probed.getInputStream().read()).isNotNegative();
            }
            await().atMost(TcpNode.LIMIT).until(() -> network.threads.count("probe") == 0);
        }
    }

    /** A script that sends a command has no port, so only the socket can limit its wait. */
    @Test
    void commandToASilentMemberTimesOut() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            TcpSettings settings = TcpNode.settings(2, 1, membersWith(silent), SHORT);
            assertThatThrownBy(() -> new CommandCalls(settings).ask(1, "command", SHORT))
                    .isInstanceOf(SocketTimeoutException.class);
        }
    }

    private static Map<Integer, PeerAddress> membersWith(ServerSocket first) {
        String host = first.getInetAddress().getHostAddress();
        return Map.of(1, new PeerAddress(host, first.getLocalPort()), 2, new PeerAddress(host, 0));
    }
}
