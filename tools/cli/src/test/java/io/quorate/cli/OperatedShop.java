package io.quorate.cli;

import io.quorate.Bytes;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.Watcher;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.cli.recipes.Queues;
import io.quorate.config.ConfigCodec;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.discovery.Endpoint;
import io.quorate.discovery.ServiceRegistration;
import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import io.quorate.lease.LockLease;
import io.quorate.queue.TaskQueue;
import io.quorate.spi.Backend;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/** A running application with one of everything that an operator can change. */
final class OperatedShop implements AutoCloseable {

    private static final Duration WAIT_LIMIT = Duration.ofMinutes(1);

    final Quorate client;
    final LockLease lease;
    private final ScheduledJob paused;
    private final ScheduledJob running;
    private final TaskQueue invoices;

    OperatedShop(Backend backend, String namespace) throws InterruptedException {
        client = Quorate.builder()
                .ownerName("shop-1")
                .namespace(Key.of(namespace))
                .open(backend);
        lease = client.lock("orders").acquire();
        running = startJob("reports");
        paused = startJob("imports");
        paused.pause("repair");
        CircuitBreaker.overrideByName(
                client, "payments", CircuitBreaker.ManualOverride.disabled("sale", Duration.ofHours(1)));
        client.semaphore("exports", 4).setPermits(2);
        for (String name : List.of("limits", "prices")) {
            client.configPublisher(name).publish(ConfigUpdate.create().set("a", "1"));
            client.configPublisher(name).publish(ConfigUpdate.create().set("a", "2"));
            ConfigWatcher.builder(name, ConfigCodec.raw()).start(client).await(WAIT_LIMIT);
        }
        await(
                client.admin().watchConfigInstances(),
                all -> all.size() == 2
                        && all.values().stream().flatMap(List::stream).allMatch(each -> each.runs(2)));
        client.configPublisher("prices")
                .publish(ConfigUpdate.create().set("a", "3").asCanaryFor(List.of("shop-1")));
        invoices = TaskQueue.builder("invoices").maxDeliveries(1).build(client);
        invoices.put(Bytes.utf8("invoice"));
        invoices.take(WAIT_LIMIT).close();
        await(
                TaskQueue.watchAll(client),
                all -> all.values().stream().anyMatch(queue -> !queue.setAside().isEmpty()));
        ServiceRegistration.builder("checkout", new Endpoint("10.0.0.1", 8443))
                .drainTime(Duration.ZERO)
                .start(client);
        await(ServiceRegistration.watchAll(client), all -> !all.isEmpty());
    }

    private ScheduledJob startJob(String name) throws InterruptedException {
        ScheduledJob job = client.startJob(name, Schedule.every(Duration.ofDays(300)), run -> {});
        await(client.watchJob(name), snapshot -> snapshot.revision() > 0);
        return job;
    }

    /** Waits for a state, and closes the watcher. */
    static <T> void await(Watcher<T> watcher, Predicate<T> condition) throws InterruptedException {
        try (watcher) {
            watcher.await(condition, WAIT_LIMIT);
        }
    }

    /** Replaces the placeholders of a command. */
    String fill(String command) throws InterruptedException {
        return command.replace("TOKEN", Long.toString(lease.token()))
                .replace("SESSION", client.context().session().join().id().toString())
                .replace("TASK", invoices.view().setAside().get(0).id());
    }

    /** Reads the things that commands change, without revisions and times. */
    List<Object> state() throws InterruptedException {
        return List.of(
                client.lock("orders").view().holders().size(),
                running.view().pause().map(pause -> pause.reason()),
                paused.view().pause().map(pause -> pause.reason()),
                Queues.read(client.admin().watchCircuitBreakers()).values().stream()
                        .flatMap(breaker -> breaker.override().stream())
                        .map(override -> override.mode() + override.reason())
                        .toList(),
                client.semaphore("exports", 4).permitsOverride(),
                List.copyOf(Queues.read(client.admin().watchConfigs()).keySet()),
                client.configPublisher("limits").read().entries(),
                client.configPublisher("prices").read().entries(),
                invoices.view().setAside().size());
    }

    @Override
    public void close() {
        client.close();
    }
}
