package io.quorate.cli;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import io.quorate.Quorate;
import io.quorate.support.CertificateAuthority;
import io.quorate.support.FreePorts;
import io.quorate.support.Full;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends the same unfinished requests to each port of {@code quorate serve}, which runs in its own process. */
@Full
final class PortFloodTest {

    private static final int CONNECTIONS = 300;
    private static final int MAX_NEW_THREADS = 200;
    private static final int MAX_RETAINED_BYTES = 1 << 20;

    /** These requests stop in the first line, in a header, and before the body. */
    private static final List<String> REQUESTS = List.of(
            "G",
            "GET /live HTTP/1.1\r\nPadding: " + "a".repeat(300_000),
            "POST /live HTTP/1.1\r\nContent-Length: 1\r\n\r\n");

    private enum Port {
        MONITOR,
        INSPECTOR,
        CLIENTS,
        MEMBERS
    }

    private final List<Integer> numbers = FreePorts.find(Port.values().length);
    private final HttpClient client = HttpClient.newHttpClient();
    private final Path directory;
    private final Path log;

    @SuppressWarnings("NullAway.Init")
    private Process server;

    PortFloodTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        this.log = directory.resolve("log");
    }

    @AfterEach
    void stop() {
        if (server != null) {
            server.destroyForcibly().onExit().join();
        }
    }

    @Test
    void eachPortBoundsMemoryAndThreadsUnderAFlood() throws Exception {
        Path key = Files.writeString(Files.createTempFile(directory, "key", ""), "5a".repeat(32));
        start("key.file=" + key.getFileName(), "zookeeper.port=" + number(Port.CLIENTS));

        assertBoundedUnderFlood(Port.values());

        try (Quorate quorate = Quorate.open("zookeeper://" + address(Port.CLIENTS))) {
            assertThat(quorate.atomicLong("sum").addAndGet(1)).isOne();
        }
        assertThatIOException().isThrownBy(() -> status(Port.MONITOR, "/live", 17_000));
        assertThatIOException().isThrownBy(() -> status(Port.INSPECTOR, "/", 17_000));
    }

    @Test
    void eachTlsPortBoundsMemoryAndThreadsUnderAFlood() throws Exception {
        Path tls = new CertificateAuthority(directory.resolve("authority"))
                .issue("one", CertificateAuthority.MEMBER, 30, CertificateAuthority.KeyFormat.SEC1);
        start("tls.directory=" + tls, "tls.member.1=one", "zookeeper.tls.address=" + address(Port.CLIENTS));

        assertBoundedUnderFlood(Port.CLIENTS, Port.MEMBERS);
    }

    private void start(String... furtherSettings) throws IOException {
        List<String> lines = new ArrayList<>(List.of("cluster=shop", "member=1", "directory=data", "bootstrap=true"));
        lines.add("member.1=" + address(Port.MEMBERS));
        lines.addAll(List.of(furtherSettings));
        Path settings = Files.write(directory.resolve("member.properties"), lines);
        List<String> words = new ArrayList<>(Commands.java());
        // By default, a full collection may leave some garbage in place.
        words.add("-XX:MarkSweepDeadRatio=0");
        words.addAll(List.of("-Xmx64m", "-XX:+ExitOnOutOfMemoryError", MeasuredCommand.class.getName()));
        words.addAll(List.of("serve", "--config=" + settings, "--monitor=" + address(Port.MONITOR)));
        words.add("--inspector-port=" + number(Port.INSPECTOR));
        server = new ProcessBuilder(words).redirectError(log.toFile()).start();
        assertThat(server.inputReader(US_ASCII).readLine())
                .as(Files.readString(log))
                .contains("zookeeper://");
        eventually(this::assertProbesAnswer);
    }

    private void assertBoundedUnderFlood(Port... ports) throws IOException {
        for (Port port : ports) {
            long threads = measure(MeasuredCommand.THREADS);
            long heap = measure(MeasuredCommand.HEAP);
            for (String request : REQUESTS) {
                flood(port, request.getBytes(US_ASCII));
                assertThat(measure(MeasuredCommand.THREADS) - threads)
                        .as("new threads of %s", port)
                        .isLessThan(MAX_NEW_THREADS);
            }
            if (port == Port.INSPECTOR) {
                abandonLargeBodies();
            }
            eventually(() -> assertThat(measure(MeasuredCommand.HEAP) - heap)
                    .as("bytes that %s retains", port)
                    .isLessThan(MAX_RETAINED_BYTES));
        }
    }

    /** Keeps all connections open until the probes have answered. */
    private void flood(Port port, byte[] request) throws IOException {
        List<Socket> sockets = new ArrayList<>();
        try {
            while (sockets.size() < CONNECTIONS && !Thread.currentThread().isInterrupted()) {
                Socket socket = new Socket();
                sockets.add(socket);
                try {
                    socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), number(port)), 20);
                    socket.getOutputStream().write(request);
                } catch (SocketTimeoutException e) {
                    // The backlog is full, and TCP would wait for a second before it tries again.
                    sockets.remove(socket);
                    socket.close();
                } catch (ConnectException e) {
                    throw new AssertionError(port + " does not listen: " + Files.readString(log), e);
                } catch (SocketException e) {
                    // A port may close such a connection at any time.
                }
            }
            eventually(this::assertProbesAnswer);
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    /** The inspector answers an unfinished request only if the body exceeds its limit of 1 MiB. */
    private void abandonLargeBodies() throws IOException {
        byte[] request =
                ("POST / HTTP/1.1\r\nContent-Length: 2000000\r\n\r\n" + "a".repeat((1 << 20) + 1)).getBytes(US_ASCII);
        for (int i = 0; i < CONNECTIONS; i++) {
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), number(Port.INSPECTOR))) {
                socket.getOutputStream().write(request);
                socket.shutdownOutput();
                socket.getInputStream().readAllBytes();
            } catch (SocketException e) {
                // The inspector may evict this connection while those of the previous flood end.
            }
        }
    }

    private void assertProbesAnswer() throws IOException, InterruptedException {
        for (String path : List.of("/live", "/ready", "/metrics")) {
            assertThat(status(Port.MONITOR, path, 15_000)).as(path).isEqualTo(200);
        }
        assertThat(status(Port.INSPECTOR, "/", 15_000)).isEqualTo(200);
    }

    private int status(Port port, String path, int headerBytes) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + address(port) + path))
                .header("Padding", "a".repeat(headerBytes))
                .build();
        return client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    }

    private void eventually(ThrowingRunnable check) {
        await().atMost(Duration.ofMinutes(1))
                .pollDelay(Duration.ZERO)
                .failFast("the server has ended", () -> !server.isAlive())
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(check);
    }

    private long measure(int quantity) throws IOException {
        server.getOutputStream().write(quantity);
        server.getOutputStream().flush();
        return Long.parseLong(server.inputReader(US_ASCII).readLine());
    }

    private int number(Port port) {
        return numbers.get(List.of(Port.values()).indexOf(port));
    }

    private String address(Port port) {
        return "127.0.0.1:" + number(port);
    }

    /** Runs the command, and prints its peak number of threads or its live heap for each byte of standard input. */
    static final class MeasuredCommand {

        static final int THREADS = 't';
        static final int HEAP = 'h';

        private MeasuredCommand() {}

        public static void main(String[] args) throws IOException {
            new Thread(() -> QuorateCommand.main(args)).start();
            for (int quantity = System.in.read(); quantity >= 0; quantity = System.in.read()) {
                if (quantity == THREADS) {
                    System.out.println(ManagementFactory.getThreadMXBean().getPeakThreadCount());
                } else {
                    System.gc();
                    System.out.println(ManagementFactory.getMemoryMXBean()
                            .getHeapMemoryUsage()
                            .getUsed());
                }
            }
            Runtime.getRuntime().halt(0);
        }
    }
}
