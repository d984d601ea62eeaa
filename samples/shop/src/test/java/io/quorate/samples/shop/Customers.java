package io.quorate.samples.shop;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Pays the same order again and again through each pod. It is also the bank, which notices two holders of the lock. */
final class Customers {

    private static final long PAYMENT_MILLIS = 40;
    private static final long PAUSE_MILLIS = 200;

    final Queue<String> violations = new ConcurrentLinkedQueue<>();
    final AtomicInteger requests = new AtomicInteger();

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(10);
    private final HttpServer bank = HttpServer.create(new InetSocketAddress(KubernetesApi.GATEWAY, 0), 0);
    private final Map<URI, AtomicInteger> paid = new ConcurrentHashMap<>();
    private final Set<URI> killed = ConcurrentHashMap.newKeySet();
    private final AtomicInteger paying = new AtomicInteger();
    private final AtomicLong lastToken = new AtomicLong();

    Customers() throws IOException {
        bank.createContext("/", this::collect);
        bank.start();
    }

    String bank() {
        return "http://" + KubernetesApi.GATEWAY + ":" + bank.getAddress().getPort() + "/";
    }

    private void collect(HttpExchange exchange) {
        long token = Long.parseLong(exchange.getRequestURI().getQuery().replaceFirst(".*token=", ""));
        if (paying.incrementAndGet() > 1 || lastToken.getAndSet(token) >= token) {
            violations.add("the lock had another holder beside that of token " + token);
        }
        threads.schedule(
                () -> {
                    paying.decrementAndGet();
                    try (exchange) {
                        exchange.sendResponseHeaders(200, -1);
                    }
                    return true;
                },
                PAYMENT_MILLIS,
                TimeUnit.MILLISECONDS);
    }

    /** Sends requests to these pods from now on, and waits for the last request to each other one. */
    void useOnly(List<URI> shops) {
        paid.keySet().stream().filter(shop -> !shops.contains(shop)).forEach(this::leave);
        shops.stream().filter(shop -> !paid.containsKey(shop)).forEach(this::use);
    }

    private void use(URI shop) {
        AtomicInteger count = new AtomicInteger();
        paid.put(shop, count);
        threads.scheduleWithFixedDelay(() -> pay(shop, count), 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void pay(URI shop, AtomicInteger count) {
        HttpRequest request = HttpRequest.newBuilder(shop.resolve("/orders/42/payment"))
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        synchronized (count) {
            if (!count.equals(paid.get(shop))) {
                return;
            }
            requests.incrementAndGet();
            try {
                int status = client.send(request, HttpResponse.BodyHandlers.discarding())
                        .statusCode();
                if (status == 200) {
                    count.incrementAndGet();
                } else if (status != 409) {
                    violations.add(shop + " answered " + status);
                }
            } catch (IOException e) {
                if (!killed.contains(shop)) {
                    violations.add(shop + " failed: " + e);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void leave(URI shop) {
        AtomicInteger count = paid.remove(shop);
        if (count != null) {
            synchronized (count) {
                count.set(0);
            }
        }
    }

    /** Allows connections to a pod to fail. */
    void expectKill(URI shop) {
        killed.add(shop);
    }

    void resetPayments() {
        paid.values().forEach(count -> count.set(0));
    }

    long shopsWithPayments() {
        return paid.values().stream().filter(count -> count.get() > 0).count();
    }

    void close() {
        threads.shutdownNow();
        bank.stop(0);
    }
}
