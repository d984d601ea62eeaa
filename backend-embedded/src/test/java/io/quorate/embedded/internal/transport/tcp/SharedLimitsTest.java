package io.quorate.embedded.internal.transport.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.internal.transport.PeerAddress;
import io.quorate.embedded.internal.transport.PeerMessage;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import org.junit.jupiter.api.Test;

/** The limits that all connections of a member share. */
class SharedLimitsTest {

    private static final Duration SILENCE = Duration.ofSeconds(60);

    @Test
    void longestQueueEndsIfAllTogetherAreTooLong() throws IOException {
        CountDownLatch writersMayRun = new CountDownLatch(1);
        Map<Integer, PeerAddress> members = TcpNode.addresses("127.0.0.1", 3);
        TcpSettings settings = TcpNode.with(TcpNode.settings(1, 1, members, SILENCE), System::nanoTime, 8 << 20);
        try (TcpNode one = new TcpNode(settings, heldWriters(writersMayRun));
                TcpNode two = new TcpNode(2, 1, members, SILENCE);
                TcpNode three = new TcpNode(3, 1, members, SILENCE)) {
            long longer = one.awaitConnected();
            long shorter = one.awaitConnected();
            assertThat(two.awaitConnected() + three.awaitConnected()).isPositive();
            PeerMessage answer = new PeerMessage.ReadAt(1, 1);
            for (long bytes = 0; bytes < settings.maxSlowBytes() * 0.6; bytes += answer.weight()) {
                one.transport.send(longer, answer);
                one.transport.send(shorter, answer);
            }
            one.transport.send(longer, answer);

            one.transport.reconnect();
            long kept = one.transport.queuedBytes(shorter);
            long dropped = one.transport.queuedBytes(longer);
            one.transport.close(shorter);
            long closing = one.transport.queuedBytes(shorter);
            writersMayRun.countDown();

            assertThat(dropped).isZero();
            assertThat(closing).isPositive().isEqualTo(kept);
        }
    }

    /** Returns threads of which those that write to a connection wait for a latch. */
    private static ThreadFactory heldWriters(CountDownLatch mayRun) {
        return task -> TransportThreads.plain(() -> {
            try {
                if (Thread.currentThread().getName().contains("to-")) {
                    mayRun.await();
                }
                task.run();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }
}
