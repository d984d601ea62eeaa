package io.quorate.remote;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.Quorate;
import io.quorate.leader.LeaderLatch;
import io.quorate.lease.Lease;
import io.quorate.spi.Backend;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The process that {@link PausedClientsTest} pauses. Each name that it reads gets a client of its own, which waits for
 * the lock or the leadership of that name and never releases it.
 *
 * <p>It prints a line with the name and the remaining nanoseconds for each grant, and for each lease when it reads
 * {@link #REPORT}. A wait that fails prints -1.
 */
final class PausedClients {

    static final Duration TIMEOUT = Duration.ofSeconds(4);
    static final String REPORT = "report";
    static final String CLOSE = "close";
    static final String CANDIDATE = "candidate";

    private PausedClients() {}

    public static void main(String[] arguments) throws Exception {
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        List<Quorate> clients = new ArrayList<>();
        Map<String, CompletableFuture<? extends Lease>> leases = new LinkedHashMap<>();
        try (Backend backend =
                ZooKeeperBackend.create(ZooKeeperOptions.builder(arguments[0]).build())) {
            for (String line = commands.readLine(); line != null; line = commands.readLine()) {
                if (line.equals(REPORT)) {
                    leases.forEach(PausedClients::report);
                } else if (line.equals(CLOSE)) {
                    clients.forEach(Quorate::closeAsync);
                    clients.clear();
                    leases.clear();
                } else {
                    Quorate client = Quorate.builder().sessionTimeout(TIMEOUT).open(backend);
                    clients.add(client);
                    CompletableFuture<? extends Lease> lease = acquire(client, line);
                    leases.put(line, lease);
                    report(line, lease);
                }
            }
        }
    }

    /** Waits for a leadership or a lock, as the name says. */
    static CompletableFuture<? extends Lease> acquire(Quorate client, String name) {
        if (!name.contains(CANDIDATE)) {
            return client.lock(name).acquireAsync();
        }
        LeaderLatch latch = client.leaderLatch(name);
        latch.start();
        return latch.awaitAsync();
    }

    private static void report(String name, CompletableFuture<? extends Lease> grant) {
        grant.whenComplete((lease, failure) -> System.out.println(
                name + " " + (lease == null ? -1 : lease.remaining().toNanos())));
    }
}
