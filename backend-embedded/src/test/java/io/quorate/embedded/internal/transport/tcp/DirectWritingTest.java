package io.quorate.embedded.internal.transport.tcp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.embedded.internal.transport.BootstrapStatus;
import io.quorate.embedded.internal.transport.PeerAddress;
import io.quorate.embedded.internal.transport.PeerMessage;
import io.quorate.embedded.internal.transport.Transport;
import io.quorate.embedded.internal.transport.wire.Handshake;
import io.quorate.embedded.internal.zab.LogPoint;
import io.quorate.embedded.internal.zab.Message;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The sending thread writes short messages itself, unless it might block. */
@Timeout(120)
class DirectWritingTest {

    /** Long enough that no keep-alive sends the messages that a direct write has left behind. */
    private static final Duration SILENCE = Duration.ofMinutes(10);

    private final CountDownLatch writersMayRun = new CountDownLatch(1);

    /** Creates threads. The writing ones wait until the test releases them. */
    private final ThreadFactory heldWriters = task -> new Thread(() -> {
        if (Thread.currentThread().getName().contains("to-")) {
            awaitPermission();
        }
        task.run();
    });

    private void awaitPermission() {
        try {
            writersMayRun.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static PeerMessage readAt(long id) {
        return new PeerMessage.ReadAt(id, 0);
    }

    private static PeerMessage sessions(int count) {
        return new PeerMessage.RoundConfirmed(1, Collections.nCopies(count, Long.MAX_VALUE));
    }

    private static void sendInOneGo(TcpNode node, long connection, PeerMessage... messages) {
        node.transport.gather();
        for (PeerMessage message : messages) {
            node.transport.send(connection, message);
        }
        node.transport.flush();
    }

    @Test
    void shortMessageIsWrittenByTheSendingThread() throws IOException {
        Map<Integer, PeerAddress> members = TcpNode.addresses("127.0.0.1", 2);
        try (TcpNode one = new TcpNode(1, 1, members, SILENCE, heldWriters);
                TcpNode two = new TcpNode(2, 1, members, SILENCE)) {
            long forth = one.awaitConnected();

            sendInOneGo(one, forth, readAt(1), readAt(2));

            assertThat(two.awaitMessage()).isEqualTo(readAt(1));
            assertThat(two.awaitMessage()).isEqualTo(readAt(2));
            writersMayRun.countDown();
        }
    }

    @Test
    void shortMessageFollowsThoseOfTheWritingThread() throws IOException {
        try (TcpPair pair = new TcpPair(SILENCE)) {
            for (int i = 1; i < 1_000; i += 2) {
                pair.one.transport.send(pair.forth, readAt(i));
                assertThat(pair.two.awaitMessage()).isEqualTo(readAt(i));
                sendInOneGo(pair.one, pair.forth, readAt(i + 1));
                assertThat(pair.two.awaitMessage()).isEqualTo(readAt(i + 1));
            }
        }
    }

    /** The writer only knows the length of a message when it writes it. This one has a small estimated size. */
    @Test
    void longMessageAndLaterOnesAreWrittenByTheWritingThread() throws IOException {
        Map<Integer, PeerAddress> members = TcpNode.addresses("127.0.0.1", 2);
        try (TcpNode one = new TcpNode(1, 1, members, SILENCE, heldWriters);
                TcpNode two = new TcpNode(2, 1, members, SILENCE)) {
            long forth = one.awaitConnected();

            sendInOneGo(one, forth, readAt(1), sessions(5_000), readAt(2));
            assertThat(one.network.pendingBytes()).isPositive();
            writersMayRun.countDown();

            assertThat(two.awaitMessage()).isEqualTo(readAt(1));
            assertThat(two.awaitMessage()).isEqualTo(sessions(5_000));
            assertThat(two.awaitMessage()).isEqualTo(readAt(2));
        }
    }

    @Test
    void smallSnapshotArrivesCompletely() throws IOException {
        PeerMessage end = new PeerMessage.SnapshotEnd(new LogPoint(1, 1, 1), 1, 1);
        try (TcpPair pair = new TcpPair(SILENCE)) {
            sendInOneGo(pair.one, pair.forth, readAt(1), new PeerMessage.SnapshotChunk(new byte[] {7}), end);

            assertThat(pair.two.awaitMessage()).isEqualTo(readAt(1));
            assertThat(pair.two.awaitMessage())
                    .isInstanceOfSatisfying(
                            PeerMessage.SnapshotChunk.class,
                            chunk -> assertThat(chunk.bytes()).containsExactly(7));
            assertThat(pair.two.awaitMessage()).isEqualTo(end);
        }
    }

    /** A suspended process or an unplugged cable must not block the other members. */
    @Test
    void receiverThatReadsNothingNeverBlocksTheSender() throws IOException {
        Map<Integer, PeerAddress> members = TcpNode.addresses("127.0.0.1", 2);
        PeerAddress target = Objects.requireNonNull(members.get(1));
        Handshake.Self self = new Handshake.Self(TcpNode.CLUSTER, 2, 1, TcpNode.book(1, 2), () -> BootstrapStatus.NEW);
        try (TcpNode one = new TcpNode(1, 1, members, SILENCE, heldWriters);
                Socket deaf = new Socket()) {
            deaf.connect(new InetSocketAddress(target.host(), target.port()));
            new Handshake(self, TcpNode.key(), new SplittableRandom(1))
                    .dial(deaf.getInputStream(), deaf.getOutputStream(), 1, Handshake.Purpose.JOIN, member -> true);
            long forth = one.awaitConnected();

            // Send more than the system buffers.
            for (int i = 0; i < 20_000; i++) {
                sendInOneGo(one, forth, sessions(100));
            }

            assertThat(one.network.pendingBytes()).isPositive();
            assertThat(one.take()).isEmpty();
            writersMayRun.countDown();
        }
    }

    @Test
    void orderIsPreservedWhicheverThreadWrites() throws IOException {
        Random random = new Random(3);
        try (TcpPair pair = new TcpPair(SILENCE)) {
            long sent = 0;
            for (int i = 0; i < 20_000; i++) {
                boolean inOneGo = random.nextInt(4) > 0;
                if (inOneGo) {
                    pair.one.transport.gather();
                }
                for (int some = random.nextInt(12); some >= 0; some--) {
                    pair.one.transport.send(pair.forth, readAt(++sent));
                }
                pair.one.transport.flush();
                // The answers report how much was read, so that the sending thread can write directly again.
                pair.two.transport.send(pair.back, new PeerMessage.Protocol(new Message.Pong(1, i)));
            }
            long last = sent;
            await().atMost(TcpNode.LIMIT).until(() -> pair.two.take().size() >= last);
            List<Long> received = pair.two.take().stream()
                    .map(arrival -> ((PeerMessage.ReadAt) ((Transport.Arrival.Received) arrival).message()).id())
                    .toList();
            assertThat(received)
                    .isEqualTo(LongStream.rangeClosed(1, last).boxed().toList());
        }
    }
}
