package io.quorate.cli;

import static io.quorate.cli.OperatedShop.await;

import io.quorate.Bytes;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.config.ConfigCodec;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.discovery.Endpoint;
import io.quorate.discovery.ServiceRegistration;
import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import io.quorate.queue.TaskQueue;
import io.quorate.shard.ShardOwner;
import io.quorate.spi.Backend;
import io.quorate.spi.Session;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;

/**
 * An application whose names, owners, reasons and values have characters that a terminal obeys. A text is plain only
 * where the API refuses such characters.
 */
final class HostileShop implements AutoCloseable {

    /** Has only characters that a key may have. */
    static final String NAME = "evil\u202e\u200b\u2028name";

    static final String TEXT = NAME + "\u001b[2J\u009b\u007f\udb40\udc41'\"\\\u202e\r\nforged";

    private static final Duration LIMIT = Duration.ofMinutes(1);

    final Quorate client;

    /** The values of the placeholders in commands. */
    final Map<String, String> ids;

    HostileShop(Backend backend) throws InterruptedException {
        client = Quorate.builder().ownerName("shop-1").open(backend);
        long token = client.lock(TEXT).acquire().token();
        client.lock(NAME).acquire();
        client.readWriteLock(TEXT).readLock().acquire();
        client.semaphore(TEXT, 1).setPermits(1);
        client.semaphore(TEXT, 1).acquire();
        client.joinGroup(NAME, Bytes.utf8(TEXT));
        // The builder refuses such an owner, but another program can write it.
        Session session = client.context().session().join();
        for (String root : List.of("/locks/", "/leaders/", "/groups/")) {
            session.enqueue(Key.of(root + NAME), "m", Bytes.utf8(TEXT)).join();
        }
        CircuitBreaker.overrideByName(
                client.admin().asOperator(TEXT, TEXT),
                NAME,
                CircuitBreaker.ManualOverride.disabled("sale", Duration.ofHours(1)));
        ServiceRegistration.builder(NAME, new Endpoint("10.0.0.1", 8443))
                .metadata(Map.of("note", TEXT))
                .drainTime(Duration.ZERO)
                .start(client);
        await(ServiceRegistration.watchAll(client), all -> !all.isEmpty());
        startWork();
        configure();
        TaskQueue tasks = TaskQueue.builder(NAME).maxDeliveries(1).build(client);
        for (int i = 0; i < 2; i++) {
            tasks.put(Bytes.utf8(TEXT));
            tasks.take(LIMIT).close();
        }
        await(
                TaskQueue.watchAll(client),
                all -> all.values().stream().anyMatch(queue -> queue.setAside().size() == 2));
        ids = Map.of(
                "TOKEN", Long.toString(token),
                "SESSION", session.id().toString(),
                "TASK1", tasks.view().setAside().get(0).id(),
                "TASK2", tasks.view().setAside().get(1).id());
    }

    private void startWork() throws InterruptedException {
        CountDownLatch started = new CountDownLatch(2);
        ScheduledJob job = client.startJob(NAME, Schedule.every(Duration.ofDays(300)), run -> {
            started.countDown();
            throw new IOException(TEXT);
        });
        await(client.watchJob(NAME), snapshot -> snapshot.revision() > 0);
        job.pause("repair");
        job.runNow();
        ShardOwner.builder(NAME, 1)
                .asyncTask(shard -> {
                    CompletableFuture<Void> stopped = new CompletableFuture<>();
                    shard.onStop(() -> stopped.complete(null));
                    started.countDown();
                    return stopped;
                })
                .build(client)
                .start();
        started.await();
    }

    private void configure() throws InterruptedException {
        for (String value : List.of(NAME, TEXT)) {
            client.configPublisher(NAME)
                    .publish(ConfigUpdate.create().set("note", value).by(TEXT).because(TEXT));
        }
        ConfigWatcher.builder(NAME, ConfigCodec.raw())
                .validator(entries -> entries.keys().contains("bad") ? List.of(TEXT) : List.of())
                .start(client)
                .await(LIMIT);
        await(
                client.admin().watchConfigInstances(),
                all -> all.values().stream().flatMap(List::stream).anyMatch(each -> each.runs(2)));
    }

    @Override
    public void close() {
        client.close();
    }
}
