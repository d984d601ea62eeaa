package io.quorate.cli.server;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.Quorate;
import io.quorate.cli.TestBackends;
import io.quorate.embedded.EnsembleMember;
import io.quorate.embedded.MemberOptions;
import io.quorate.inspector.Inspector;
import io.quorate.inspector.internal.RequestThreads;
import io.quorate.support.Gate;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import javax.management.JMException;
import javax.management.ObjectName;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends {@code HEAD} requests to the two HTTP ports of a server: the monitor and the inspector. */
@Isolated("The tests observe the log and the heap of the whole JVM")
final class HeadRequestTest {

    private static final Duration LIMIT = Duration.ofMinutes(1);

    private final Logger serverLog = Logger.getLogger("com.sun.net.httpserver");
    private final Quorate quorate = Quorate.open("embedded:");
    private final Inspector inspector;
    private final EnsembleMember member;
    private final MonitorPort monitor;

    HeadRequestTest(@TempDir Path directory) throws IOException, InterruptedException {
        this.inspector = Inspector.start(quorate);
        this.member = EnsembleMember.of(MemberOptions.load(TestBackends.memberSettings(directory)));
        this.monitor = MonitorPort.open("127.0.0.1:0", member);
    }

    @AfterEach
    void close() {
        serverLog.setFilter(null);
        monitor.close();
        member.close();
        inspector.close();
        quorate.close();
    }

    @Test
    void headRequestGetsNoBodyAndWritesNoLogLine() throws IOException {
        List<String> lines = new CopyOnWriteArrayList<>();
        serverLog.setFilter(line -> lines.add(line.getMessage()));

        assertThat(head(monitor.uri(), "/live")).startsWith("HTTP/1.1 200").endsWith("\r\n\r\n");
        assertThat(head(monitor.uri(), "/ready")).startsWith("HTTP/1.1 503").endsWith("\r\n\r\n");
        assertThat(head(inspector.uri(), "/")).startsWith("HTTP/1.1 4").endsWith("\r\n\r\n");
        assertThat(lines).isEmpty();
    }

    @Gate
    @ParameterizedTest
    @ValueSource(strings = {"Content-Length: 10", "Transfer-Encoding: chunked"})
    void serverForgetsAClientThatNeverSendsItsBody(String announcement) throws Exception {
        long before = connectionsOnTheHeap();
        List<Socket> stalled = new ArrayList<>();
        try {
            for (URI port : List.of(monitor.uri(), inspector.uri())) {
                // The server evicts some of these clients, and the others leave by themselves.
                for (int i = 0; i < RequestThreads.THREADS + 8; i++) {
                    stalled.add(send(port, "/live", announcement));
                }
                head(port, "/live");
            }
            assertThat(connectionsOnTheHeap()).isGreaterThan(before);
        } finally {
            for (Socket socket : stalled) {
                socket.close();
            }
        }

        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(connectionsOnTheHeap()).isLessThanOrEqualTo(before));
    }

    private static String head(URI port, String path) throws IOException {
        try (Socket socket = send(port, path, "Connection: close")) {
            return new String(socket.getInputStream().readAllBytes(), US_ASCII);
        }
    }

    private static Socket send(URI port, String path, String header) throws IOException {
        Socket socket = new Socket(port.getHost(), port.getPort());
        socket.setSoTimeout((int) LIMIT.toMillis());
        String request = "HEAD " + path + " HTTP/1.1\r\nHost: " + port.getAuthority() + "\r\n" + header + "\r\n\r\n";
        socket.getOutputStream().write(request.getBytes(US_ASCII));
        return socket;
    }

    /** Counts the reachable connections of the JDK's servers, as {@code jcmd GC.class_histogram} does. */
    private static long connectionsOnTheHeap() throws JMException {
        String histogram = (String) ManagementFactory.getPlatformMBeanServer()
                .invoke(
                        new ObjectName("com.sun.management:type=DiagnosticCommand"),
                        "gcClassHistogram",
                        new Object[] {new String[0]},
                        new String[] {String[].class.getName()});
        return histogram
                .lines()
                .filter(line -> line.contains(" sun.net.httpserver.HttpConnection "))
                .mapToLong(line -> Long.parseLong(line.strip().split(" +", -1)[1]))
                .sum();
    }
}
