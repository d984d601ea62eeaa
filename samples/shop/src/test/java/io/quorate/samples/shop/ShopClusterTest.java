package io.quorate.samples.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.quorate.support.Full;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Ends the leading instance with SIGTERM while it handles a request under a lock. */
@Full
final class ShopClusterTest {

    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final HttpClient client = HttpClient.newHttpClient();
    private final CountDownLatch asked = new CountDownLatch(1);
    private final CountDownLatch answer = new CountDownLatch(1);
    private final HttpServer bank;
    /** The lines that the instances print. The test shows them if it fails. */
    private final Queue<String> output = new ConcurrentLinkedQueue<>();

    @RegisterExtension
    final AfterTestExecutionCallback printed =
            context -> context.getExecutionException().ifPresent(failure -> output.forEach(System.out::println));

    ShopClusterTest() throws IOException {
        bank = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    }

    /** Starts a bank that answers when the test lets it. */
    @BeforeEach
    void openBank() {
        bank.createContext("/", exchange -> {
            asked.countDown();
            try {
                answer.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            byte[] receipt = "paid".getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, receipt.length);
            exchange.getResponseBody().write(receipt);
            exchange.close();
        });
        bank.start();
    }

    @AfterEach
    void closeBank() {
        answer.countDown();
        bank.stop(0);
    }

    private String bankProperty() {
        return "--shop.bank=http://127.0.0.1:" + bank.getAddress().getPort() + "/";
    }

    @Test
    void instanceOnZooKeeperHandsOverBeforeItsLastRequestEnds() throws Exception {
        try (ShopCluster cluster = ShopCluster.onZooKeeper(2, output::add, bankProperty())) {
            endLeaderDuringRequest(cluster);
        }
    }

    @Test
    void memberOfAQuorumHandsOverBeforeItsLastRequestEnds() throws Exception {
        try (ShopCluster cluster = ShopCluster.onItsOwnQuorum(3, output::add, bankProperty())) {
            endLeaderDuringRequest(cluster);
        }
    }

    private void endLeaderDuringRequest(ShopCluster cluster) throws Exception {
        await().atMost(LIMIT).until(() -> cluster.instances().stream().anyMatch(this::leads));
        ShopProcess leader =
                cluster.instances().stream().filter(this::leads).findFirst().orElseThrow();
        ShopProcess other = cluster.instances().stream()
                .filter(instance -> instance != leader)
                .findFirst()
                .orElseThrow();
        CompletableFuture<HttpResponse<String>> payment = payAsync(leader);
        asked.await();
        assertThat(payAsync(other).get())
                .returns(409, HttpResponse::statusCode)
                .returns("Another request is paying order 42", HttpResponse::body);

        leader.terminate();
        await().atMost(LIMIT)
                .until(() -> cluster.instances().stream().anyMatch(instance -> instance != leader && leads(instance)));
        assertThat(payment).isNotDone();
        answer.countDown();
        assertThat(payment.get()).returns(200, HttpResponse::statusCode).returns("paid", HttpResponse::body);
        assertThat(leader.awaitEnd()).isTrue();
        assertThat(payAsync(other).get().statusCode()).isEqualTo(200);
    }

    private boolean leads(ShopProcess instance) {
        HttpRequest request = HttpRequest.newBuilder(instance.uri("/billing")).build();
        try {
            return client.send(request, HttpResponse.BodyHandlers.ofString())
                    .body()
                    .equals("this instance");
        } catch (IOException e) {
            throw new AssertionError("an instance does not answer", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private CompletableFuture<HttpResponse<String>> payAsync(ShopProcess instance) {
        HttpRequest request = HttpRequest.newBuilder(instance.uri("/orders/42/payment"))
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        return client.sendAsync(request, HttpResponse.BodyHandlers.ofString());
    }
}
