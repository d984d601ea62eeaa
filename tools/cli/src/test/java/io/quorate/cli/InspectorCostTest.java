package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.Quorate;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.embedded.ZooKeeperPort;
import io.quorate.inspector.Inspector;
import io.quorate.lease.LockLease;
import io.quorate.support.Full;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Measures what an open page of the inspector costs a backend with 1,000 sessions that hold 10,000 locks. */
@Full
final class InspectorCostTest {

    private static final int SESSIONS = 1_000;
    private static final int LOCKS = 10_000;
    private static final int CHANGES = 100;

    /** A page asks for its rows once a second. */
    private static final int ANSWERS_A_MINUTE = 60;

    /** Far more than it takes, because other builds may keep the processors busy. */
    private static final Duration WAIT_LIMIT = Duration.ofMinutes(2);

    private final HttpClient http = HttpClient.newHttpClient();

    /** Passes connections on to a server, and counts the bytes in both directions. */
    private static final class Relay implements AutoCloseable {
        private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        private final int server;
        final AtomicLong bytes = new AtomicLong();

        Relay(int server) throws IOException {
            this.server = server;
            start(this::accept);
        }

        private static void start(Runnable task) {
            Thread thread = new Thread(task, "relay");
            thread.setDaemon(true);
            thread.start();
        }

        int port() {
            return listener.getLocalPort();
        }

        private void accept() {
            try {
                while (true) {
                    Socket client = listener.accept();
                    Socket target = new Socket(listener.getInetAddress(), server);
                    start(() -> pass(client, target));
                    start(() -> pass(target, client));
                }
            } catch (IOException e) {
                // The test has ended.
                return;
            }
        }

        private void pass(Socket from, Socket to) {
            byte[] buffer = new byte[1 << 16];
            try (from;
                    to) {
                InputStream in = from.getInputStream();
                for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                    bytes.addAndGet(count);
                    to.getOutputStream().write(buffer, 0, count);
                }
            } catch (IOException e) {
                // One side has closed the connection.
                return;
            }
        }

        @Override
        public void close() throws IOException {
            listener.close();
        }
    }

    /** Asks a server how many requests it has received. */
    private static long requests(int port) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream().write("srvr".getBytes(StandardCharsets.US_ASCII));
            String answer = new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
            Matcher received = Pattern.compile("Received: (\\d+)").matcher(answer);
            assertThat(received.find()).as(answer).isTrue();
            return Long.parseLong(received.group(1));
        }
    }

    private String rows(Inspector inspector) throws IOException, InterruptedException {
        URI question = inspector.uri().resolve("api/rows?section=LOCK&sort=urgent");
        HttpResponse<String> answer =
                http.send(HttpRequest.newBuilder(question).build(), HttpResponse.BodyHandlers.ofString());
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return answer.body();
    }

    private static void takeLocks(EmbeddedEnsemble ensemble, List<Quorate> clients) {
        Quorate.Builder options = Quorate.builder().sessionTimeout(Duration.ofSeconds(60));
        List<CompletableFuture<Quorate>> opening = new ArrayList<>();
        for (int i = 0; i < SESSIONS; i++) {
            opening.add(options.openAsync(ensemble.backend()));
        }
        opening.forEach(client -> clients.add(client.join()));
        List<CompletableFuture<LockLease>> leases = new ArrayList<>();
        for (int i = 0; i < LOCKS; i++) {
            leases.add(clients.get(i % SESSIONS).lock("orders/" + i).acquireAsync());
        }
        leases.forEach(CompletableFuture::join);
    }

    @Test
    void openPageCostsABusyBackendNoRequestsUnlessALockChangesHands() throws Exception {
        List<Quorate> clients = new ArrayList<>();
        try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.inMemory(1).start();
                ZooKeeperPort port = ensemble.openZooKeeperPort()) {
            takeLocks(ensemble, clients);
            int server = URI.create("tcp://" + port.connectString()).getPort();
            try (Relay relay = new Relay(server);
                    Quorate operator = Quorate.open("zookeeper://127.0.0.1:" + relay.port());
                    Inspector inspector = Inspector.start(operator)) {
                long begun = System.nanoTime();
                await().atMost(WAIT_LIMIT).until(() -> rows(inspector).contains("\"total\":" + LOCKS));
                long openingMillis = (System.nanoTime() - begun) / 1_000_000;
                long openingRequests = requests(server);
                long openingBytes = relay.bytes.get();

                long answering = System.nanoTime();
                int size = 0;
                for (int i = 0; i < ANSWERS_A_MINUTE; i++) {
                    size = rows(inspector).length();
                }
                double answerMillis = (System.nanoTime() - answering) / 1e6 / ANSWERS_A_MINUTE;
                long idleRequests = requests(server) - openingRequests;

                long requestsBefore = requests(server);
                long bytesBefore = relay.bytes.get();
                for (int i = 0; i < CHANGES; i++) {
                    clients.get(i).lock("new/" + i).acquire();
                }
                await().atMost(WAIT_LIMIT).until(() -> rows(inspector).contains("\"total\":" + (LOCKS + CHANGES)));
                System.out.printf(
                        "first page after %d ms, with %d requests and %d KB; then an answer of %d KB in %.1f ms and %d requests a minute;"
                                + " each acquisition %.1f requests and %d bytes%n",
                        openingMillis,
                        openingRequests,
                        openingBytes >> 10,
                        size >> 10,
                        answerMillis,
                        idleRequests,
                        (requests(server) - requestsBefore) / (double) CHANGES,
                        (relay.bytes.get() - bytesBefore) / CHANGES);
                assertThat(idleRequests)
                        .as("signs of life, but none for each answer")
                        .isLessThan(ANSWERS_A_MINUTE);
                assertThat(size).isLessThan(20_000);
            }
            clients.forEach(Quorate::closeAsync);
        }
    }
}
