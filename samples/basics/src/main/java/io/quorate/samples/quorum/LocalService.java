package io.quorate.samples.quorum;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLConnection;
import java.util.concurrent.atomic.AtomicInteger;

/** An HTTP service that fails until it is repaired. Thread-safe. */
final class LocalService implements AutoCloseable {

    private static final int TIMEOUT_MILLIS = 5_000;
    private static final int NO_BODY = -1;

    private final HttpServer server;
    private final AtomicInteger requests = new AtomicInteger();
    private volatile int status = HttpURLConnection.HTTP_UNAVAILABLE;

    private LocalService(HttpServer server) {
        this.server = server;
    }

    static LocalService start() throws IOException {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        LocalService service = new LocalService(HttpServer.create(address, 0));
        service.server.createContext("/", service::answer);
        service.server.start();
        return service;
    }

    /** Sends a request from any process, and throws unless it succeeds. */
    static void call(URI service) throws IOException {
        URLConnection connection = service.toURL().openConnection();
        connection.setConnectTimeout(TIMEOUT_MILLIS);
        connection.setReadTimeout(TIMEOUT_MILLIS);
        connection.getInputStream().close();
    }

    String uri() {
        return "http://localhost:" + server.getAddress().getPort() + "/";
    }

    int requests() {
        return requests.get();
    }

    void repair() {
        status = HttpURLConnection.HTTP_OK;
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            requests.incrementAndGet();
            exchange.sendResponseHeaders(status, NO_BODY);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
