package io.quorate.samples.shard;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.quorate.OwnershipLostException;
import io.quorate.Quorate;
import io.quorate.shard.Shard;
import io.quorate.shard.ShardMap;
import io.quorate.shard.ShardOwner;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;

/**
 * One instance of the store as a program of its own, which {@link ShardedStore} starts several times. It ends with its
 * input.
 */
public final class StoreInstance {

    /** The name of the service. */
    static final String CARTS = "carts";

    /** The answer of an instance that does not own the shard of a request: "Misdirected Request". */
    static final int MOVED = 421;

    private static final int SHARDS = 16;

    private final Path directory;
    private final Map<Integer, CartFile> files = new ConcurrentHashMap<>();

    private StoreInstance(Path directory) {
        this.directory = directory;
    }

    /**
     * Runs an instance until its input ends.
     *
     * @param args its name, the URI of the backend, and the directory of the store
     */
    public static void main(String[] args) throws Exception {
        if (args.length != 3) {
            throw new IllegalArgumentException(
                    "an instance takes its name, the URI of a backend and a directory; to see the story run "
                            + ShardedStore.class.getName());
        }
        Quorate.Builder builder = Quorate.builder().ownerName(args[0]).sessionTimeout(Duration.ofSeconds(6));
        new StoreInstance(Path.of(args[2])).run(args[1], builder);
    }

    private void run(String uri, Quorate.Builder builder) throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::answer);
        server.start();
        String address = "127.0.0.1:" + server.getAddress().getPort();
        try (Quorate quorate = builder.open(uri);
                ShardOwner owner = ShardOwner.builder(CARTS, SHARDS)
                        .address(address)
                        .task(this::serve)
                        .build(quorate)) {
            owner.start();
            System.in.transferTo(OutputStream.nullOutputStream());
        } finally {
            server.stop(0);
        }
    }

    private void serve(Shard shard) throws Exception {
        CountDownLatch stop = new CountDownLatch(1);
        shard.onStop(stop::countDown);
        try (CartFile file = CartFile.open(directory, shard)) {
            files.put(shard.index(), file);
            stop.await();
        } finally {
            files.remove(shard.index());
        }
    }

    private void answer(HttpExchange exchange) throws IOException {
        String customer = exchange.getRequestURI().getPath().substring(1);
        CartFile file = files.get(ShardMap.shardOf(customer, SHARDS));
        try (exchange) {
            if (file == null) {
                exchange.sendResponseHeaders(MOVED, -1);
            } else if (exchange.getRequestMethod().equals("PUT")) {
                file.put(customer, new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
                exchange.sendResponseHeaders(204, -1);
            } else {
                send(exchange, file.get(customer));
            }
        } catch (OwnershipLostException e) {
            exchange.sendResponseHeaders(MOVED, -1);
        }
    }

    private static void send(HttpExchange exchange, Optional<String> cart) throws IOException {
        if (cart.isEmpty()) {
            exchange.sendResponseHeaders(404, -1);
            return;
        }
        byte[] body = cart.get().getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(200, body.length);
        exchange.getResponseBody().write(body);
    }
}
