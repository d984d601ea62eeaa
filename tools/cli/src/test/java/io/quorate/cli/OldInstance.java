package io.quorate.cli;

import io.quorate.Bytes;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.barrier.DistributedBarrier;
import io.quorate.barrier.DistributedCountDownLatch;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.config.ConfigCodec;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.config.Rollout;
import io.quorate.discovery.Endpoint;
import io.quorate.discovery.ServiceBalancer;
import io.quorate.discovery.ServiceRegistration;
import io.quorate.group.Membership;
import io.quorate.job.JobSnapshot;
import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import io.quorate.leader.LeaderLatch;
import io.quorate.queue.TaskQueue;
import io.quorate.shard.ShardOwner;
import io.quorate.spi.Backend;
import io.quorate.value.IdGenerator;
import io.quorate.value.ValueCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.awaitility.Awaitility;

/** An instance that uses every recipe, and keeps all that it holds. Its data is the input of {@link NewInstance}. */
final class OldInstance implements AutoCloseable {

    static final Duration LIMIT = Duration.ofSeconds(30);

    /** Jobs and backups use clocks that begin here, so that no test depends on the date. */
    static final Instant START = Instant.parse("2026-06-01T00:30:00Z");

    static final Schedule HOURLY = Schedule.cron("0 0 * * * *", ZoneOffset.UTC);

    /** One name for each way to escape. */
    static final List<String> LOCKS =
            List.of("orders/42", "a~b", "x-" + "0".repeat(32) + "-0000000001", "100% //\n", "long".repeat(100));

    static final String LARGE_TASK = "large".repeat(300);

    final Quorate client;
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();

    /** Opens a session that lasts as long as all backends allow, so that it is still there when a test looks. */
    OldInstance(Backend backend) throws InterruptedException {
        client = Quorate.builder()
                .ownerName("old")
                .sessionTimeout(Duration.ofSeconds(40))
                .open(backend);
    }

    static void until(Callable<Boolean> condition) {
        Awaitility.await().pollInterval(Duration.ofMillis(10)).atMost(LIMIT).until(condition);
    }

    /** Uses every recipe. Leaves the last good files in a directory. */
    void fill(Path files) throws Exception {
        publish(files);
        beginCheck();
        beginRollout();
        storeValues();
        putTasks();
        runJobs();
        join(files);
        acquire();
        useBreakers();
    }

    private void publish(Path files) throws InterruptedException {
        ConfigPublisher prices = client.configPublisher("shop/prices");
        prices.publish(ConfigUpdate.create().set("discount", "5").by("ann").because("spring"));
        prices.publish(ConfigUpdate.create()
                .set("discount", "7")
                .set("hosts[https://example.org]", "1")
                .by("bob")
                .keepHistory(2));

        ConfigPublisher limits = client.configPublisher("limits");
        limits.publish(ConfigUpdate.create().set("cart", "10"));
        Path file = files.resolve("config.last-good");
        ConfigWatcher.builder("limits", ConfigCodec.raw()).lastGoodFile(file).start(client);
        until(() -> Files.exists(file) && limits.status().upToDate().size() == 1);
        limits.publish(ConfigUpdate.create().set("cart", "20").asCanaryFor(List.of("old")));
        until(() -> limits.status().onCanary().size() == 1);
    }

    /** A candidate and its answers exist only while an instance has not answered, so the second watcher blocks. */
    private void beginCheck() throws InterruptedException {
        ConfigPublisher flags = client.configPublisher("flags");
        flags.publish(ConfigUpdate.create().set("search", "on"));
        ConfigWatcher.builder("flags", ConfigCodec.raw())
                .require(entries -> entries.size() == 1, "too many flags")
                .start(client);
        ConfigWatcher.builder("flags", ConfigCodec.raw())
                .require(entries -> entries.size() == 1 || closed.join(), "never")
                .start(client);
        until(() -> flags.status().upToDate().size() == 2);
        flags.checkAsync(ConfigUpdate.create().set("chat", "on").checkWithin(Duration.ofHours(1)));
        until(() -> StoredEntries.forms(client).stream().anyMatch(form -> form.contains("too many flags")));
    }

    /** The rollout lasts as long as the session. */
    private void beginRollout() throws InterruptedException {
        ConfigPublisher pool = client.configPublisher("pool");
        pool.publish(ConfigUpdate.create().set("size", "1"));
        ConfigWatcher.builder("pool", ConfigCodec.raw()).healthCheck(List::of).start(client);
        until(() -> pool.status().upToDate().size() == 1);
        CountDownLatch baking = new CountDownLatch(1);
        Rollout plan = Rollout.inStages("1").bake(Duration.ofHours(1)).onProgress(line -> {
            if (line.startsWith("running on")) {
                baking.countDown();
            }
        });
        pool.rollOutAsync(ConfigUpdate.create().set("size", "2"), plan);
        until(() -> baking.getCount() == 0);
    }

    private void storeValues() throws InterruptedException {
        client.atomicLong("sold").addAndGet(42);
        client.atomicValue("motto", ValueCodec.text(), "").updateAndGet(old -> "cheap");
        DistributedCountDownLatch.of(client, "opening", 2).countDown("doors");
        client.atomicLong("last-id")
                .addAndGet(IdGenerator.of(client, "orders", 1L << 60).next());
    }

    private void putTasks() throws InterruptedException {
        TaskQueue.builder("mails").maxDeliveries(1).build(client).put(Bytes.utf8("poison"));
        TaskQueue mails = TaskQueue.builder("mails").build(client);
        mails.take(LIMIT).closeAsync().join();
        for (String payload : List.of("taken", "released", LARGE_TASK, "waiting")) {
            mails.put(Bytes.utf8(payload));
        }
        mails.take(LIMIT);
        mails.take(LIMIT).releaseAsync().join();
    }

    private void runJobs() throws InterruptedException {
        ScheduledJob cleanup = startJob("cleanup", Schedule.every(Duration.ofDays(1)), START);
        cleanup.pause("audit");

        startJob("report", HOURLY, START).closeAsync().join();
        ScheduledJob report = startJob("report", HOURLY, START.plus(Duration.ofHours(1)));
        until(() -> report.view().runs().stream().anyMatch(run -> run.outcome() == JobSnapshot.Outcome.SUCCEEDED));
    }

    private ScheduledJob startJob(String name, Schedule schedule, Instant now) {
        ScheduledJob job = ScheduledJob.builder(name, schedule)
                .clock(InstantSource.fixed(now))
                .task(run -> {})
                .build(client);
        job.start();
        until(() -> job.view().nextDueAt().isPresent());
        return job;
    }

    private void join(Path files) throws InterruptedException {
        Membership member = client.joinGroup("staff", Bytes.utf8("first\nsecond"));
        until(() -> member.joined().isPresent());

        register(8080);
        register(8081).closeAsync().join();
        Path file = files.resolve("service.last-good");
        ServiceBalancer.builder("cart").lastGoodFile(file).start(client);
        until(() -> Files.exists(file));

        ShardOwner owner = ShardOwner.builder("tenants", 2)
                .address("old.example:1")
                .task(shard -> new CountDownLatch(1).await())
                .build(client);
        owner.start();
        until(() -> owner.shards().size() == 2);

        DistributedBarrier.of(client, "pair", 2).enterAsync(Duration.ofHours(1));
        DistributedBarrier.of(client, "shift", 1).enter(LIMIT);
    }

    private ServiceRegistration register(int port) {
        ServiceRegistration registration = ServiceRegistration.builder("cart", new Endpoint("old.example", port))
                .zone("north")
                .weight(7)
                .metadata(Map.of("note", "a\\b\nc"))
                .drainTime(Duration.ZERO)
                .start(client);
        until(() -> registration.registered().isPresent());
        return registration;
    }

    private void acquire() throws InterruptedException {
        for (String name : LOCKS) {
            client.lock(name).acquire(LIMIT);
        }
        client.lock(LOCKS.get(0)).requestRevocation("deployment");
        client.readWriteLock("stock").writeLock().acquire(LIMIT).downgrade();
        client.readWriteLock("stock").readLock().acquire(LIMIT);
        client.semaphore("tills", 4).setPermits(3);
        client.semaphore("tills", 4).withPermits(2).acquire(LIMIT);

        LeaderLatch latch = LeaderLatch.builder("boss").address("old.example:2").build(client);
        latch.start();
        client.atomicLong("last-token").addAndGet(latch.await(LIMIT).token());
    }

    private void useBreakers() throws InterruptedException {
        client.circuitBreaker("bank")
                .override(CircuitBreaker.ManualOverride.forcedOpen("maintenance", Duration.ofDays(36_500)));
        CircuitBreaker post = client.circuitBreaker("post");
        post.transitionTo(CircuitBreaker.State.HALF_OPEN);
        while (post.state() != CircuitBreaker.State.OPEN) {
            post.acquirePermission().onError(new IOException("refused"));
        }
        try (var turn = client.watch(Key.of("/breakers/shared/post/turn"))) {
            turn.await(entries -> !entries.isEmpty(), LIMIT);
        }
        client.admin().watchCircuitBreakers().await(all -> all.containsKey("post"), LIMIT);
    }

    @Override
    public void close() {
        closed.complete(true);
        client.close();
    }
}
