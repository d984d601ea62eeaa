package io.quorate.samples.discovery;

import com.sun.net.httpserver.HttpServer;
import io.quorate.Quorate;
import io.quorate.discovery.Endpoint;
import io.quorate.discovery.ServiceBalancer;
import io.quorate.discovery.ServiceRegistration;
import io.quorate.samples.support.Timeline;
import io.quorate.spi.Backend;
import io.quorate.spi.Backends;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;

/**
 * A client that divides its calls among three instances of a service, while one is shut down and another one crashes.
 */
public final class BalancedCalls {

    private static final int CALLS = 60;

    private final Timeline timeline = new Timeline();
    private final HttpClient http = HttpClient.newHttpClient();

    private BalancedCalls() {}

    /**
     * Runs the story.
     *
     * @param args the URI of a backend, such as {@code zookeeper://localhost:2181/samples}, or nothing for a quorum in
     *     this process
     */
    public static void main(String[] args) throws Exception {
        try (Backend backend = Backends.create(args.length == 0 ? "embedded:" : args[0])) {
            new BalancedCalls().run(backend);
        }
    }

    private void run(Backend backend) throws Exception {
        try (Quorate servers = Quorate.open(backend);
                Instance ana = new Instance(servers, "ana");
                Instance ben = new Instance(servers, "ben");
                Instance cleo = new Instance(servers, "cleo");
                Quorate caller = Quorate.open(backend);
                ServiceBalancer payments = ServiceBalancer.builder("payments").start(caller)) {
            payments.await(service -> service.instances().size() == 3, Duration.ofSeconds(10));
            callAll(payments);
            ben.shutDown();
            payments.await(service -> service.instances().size() == 2, Duration.ofSeconds(10));
            timeline.tell("ben", "was shut down");
            callAll(payments);
            cleo.crash();
            timeline.tell("cleo", "has crashed");
            callAll(payments);
            timeline.tell("story", "ends, and %s still runs", ana.name);
        }
    }

    private void callAll(ServiceBalancer payments) throws Exception {
        Set<String> answering = new TreeSet<>();
        int failures = 0;
        for (int i = 0; i < CALLS; i++) {
            try {
                answering.add(pay(payments));
            } catch (IOException e) {
                failures++;
            }
        }
        timeline.tell("caller", "has answers of %s, and %d failures", answering, failures);
    }

    private String pay(ServiceBalancer payments) throws Exception {
        return payments.call(endpoint -> {
            HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + endpoint + "/pay"))
                    .build();
            return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
        });
    }

    /** A server that answers with its name, and its registration. */
    private static final class Instance implements AutoCloseable {

        private final String name;
        private final HttpServer server;
        private final ServiceRegistration registration;

        Instance(Quorate quorate, String name) throws IOException {
            this.name = name;
            server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
            server.createContext("/", exchange -> {
                try (exchange) {
                    byte[] answer = name.getBytes(StandardCharsets.UTF_8);
                    exchange.sendResponseHeaders(200, answer.length);
                    exchange.getResponseBody().write(answer);
                }
            });
            server.start();
            Endpoint endpoint = new Endpoint("127.0.0.1", server.getAddress().getPort());
            registration = ServiceRegistration.builder("payments", endpoint)
                    .drainTime(Duration.ofMillis(500))
                    .start(quorate);
        }

        void shutDown() {
            registration.close();
            server.stop(0);
        }

        void crash() {
            server.stop(0);
        }

        @Override
        public void close() {
            shutDown();
        }
    }
}
