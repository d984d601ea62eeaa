package io.quorate.embedded.internal.zookeeper;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.internal.member.HeapBudget;
import io.quorate.embedded.internal.member.Member;
import io.quorate.embedded.internal.transport.LoopDriver;
import io.quorate.spi.BackendView;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PortServerTest {

    /** An ensemble without a member, whose loop is the thread that submits a task. */
    static final class NoMembers implements ServedEnsemble {

        @Override
        public BackendView describe() {
            return new BackendView("test", false, List.of());
        }

        private final BlockingQueue<Runnable> timers = new LinkedBlockingQueue<>();
        private volatile long nanos;

        /** Moves the clock, which also begins another iteration. */
        synchronized void advance(Duration time) {
            nanos += time.toNanos();
        }

        @Override
        public long nanos() {
            return nanos;
        }

        @Override
        public List<Integer> ids() {
            return List.of(1);
        }

        @Override
        public boolean isRunning(int id) {
            return false;
        }

        @Override
        public Optional<Member> serving(int id) {
            return Optional.empty();
        }

        @Override
        public void whenAwake(int id, Runnable task) {
            task.run();
        }

        @Override
        public long iterationNanos() {
            return nanos;
        }

        @Override
        public synchronized void submit(Runnable task) {
            task.run();
        }

        @Override
        public void runAfter(Duration delay, Runnable task) {
            timers.add(task);
        }

        @Override
        public HeapBudget heap() {
            return new HeapBudget(256 << 20);
        }

        @Override
        public LoopDriver loopDriver() {
            return LoopDriver.NONE;
        }
    }

    @Test
    void silentConnectionIsClosed() throws Exception {
        NoMembers ensemble = new NoMembers();
        try (PortServer port = PortServer.open(ensemble, PortSettings.DEFAULT, List.of(0), new Random(1));
                Socket socket = new Socket(
                        port.addresses().get(0).getAddress(),
                        port.addresses().get(0).getPort())) {
            socket.setSoTimeout(10_000);
            Runnable sweep = requireNonNull(ensemble.timers.poll(10, TimeUnit.SECONDS));
            ensemble.advance(Duration.ofSeconds(61));
            ensemble.submit(sweep);
            assertThat(socket.getInputStream().read()).isEqualTo(-1);
            assertThat(ensemble.timers).as("timers without a connection").isEmpty();
        }
    }

    /** A monitor that asks often must not use up the open files of the process. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void socketClosesAsSoonAsBothSidesHaveEndedAfterAWord(boolean clientEndsFirst) throws IOException {
        try (Selector selector = Selector.open();
                ServerSocketChannel listener =
                        ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                SocketChannel client = SocketChannel.open(listener.getLocalAddress());
                SocketChannel accepted = listener.accept()) {
            SelectionKey key = accepted.configureBlocking(false).register(selector, SelectionKey.OP_READ);
            ClientSocket socket = new ClientSocket(
                    new NoMembers(), PortSettings.DEFAULT, PortResources.of(new NoMembers()), accepted, key, null);
            client.write(StandardCharsets.US_ASCII.encode("ruok"));
            assertThat(read(selector, socket)).hasSize(1);
            client.shutdownOutput();

            if (clientEndsFirst) {
                assertThat(read(selector, socket)).isEmpty();
                assertThat(key.interestOps()).as("the selector's interest").isZero();
                assertThat(socket.isOpen()).isTrue();
                socket.closeAfterSending();
            } else {
                socket.closeAfterSending();
                assertThat(socket.isOpen()).isTrue();
                assertThat(read(selector, socket)).isEmpty();
            }

            assertThat(socket.isOpen()).isFalse();
        }
    }

    private static List<ByteBuffer> read(Selector selector, ClientSocket socket) throws IOException {
        assertThat(selector.select(key -> {}, 10_000)).isOne();
        return socket.read(ByteBuffer.allocate(16));
    }

    @Test
    void errorEndsOneConnectionAndNotThePort() throws IOException {
        InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        try (PortServer port = PortServer.openSecured(
                new NoMembers(),
                PortSettings.DEFAULT,
                any,
                () -> {
                    throw new OutOfMemoryError("caused by a test");
                },
                new Random(1))) {
            InetSocketAddress address = port.addresses().get(0);
            for (int i = 0; i < 2; i++) {
                try (Socket socket = new Socket(address.getAddress(), address.getPort())) {
                    socket.setSoTimeout(10_000);
                    assertThat(socket.getInputStream().read()).isEqualTo(-1);
                }
            }
        }
    }
}
