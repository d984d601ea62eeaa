package io.quorate.inspector;

import io.quorate.Bytes;
import io.quorate.Quorate;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreakerOptions;
import io.quorate.config.ConfigUpdate;
import io.quorate.discovery.Endpoint;
import io.quorate.discovery.ServiceRegistration;
import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import io.quorate.lease.LockLease;
import io.quorate.queue.TaskQueue;
import io.quorate.shard.Shard;
import io.quorate.shard.ShardOwner;
import io.quorate.spi.Backend;
import java.io.IOException;
import java.time.Duration;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Four instances of an application that use every recipe, and some trouble that an operator should find. */
final class BusyShop implements AutoCloseable {

    private static final Duration WAIT_LIMIT = Duration.ofMinutes(1);
    private static final int ORDERS = 120;

    private final List<Quorate> instances = new ArrayList<>();
    private final ScheduledExecutorService work = Executors.newSingleThreadScheduledExecutor();
    private final Random random = new Random(7);

    record Shop(int limit) {}

    BusyShop(Backend backend) throws InterruptedException {
        for (String name : List.of("shop-1", "shop-2", "shop-3", "billing-1")) {
            instances.add(Quorate.builder().ownerName(name).open(backend));
        }
        Quorate first = instances.get(0);
        first.configPublisher("shop/limits")
                .publish(ConfigUpdate.create().set("limit", "5").by("maria").because("first version"));
        for (Quorate each : instances) {
            each.leaderLatch("reports").start();
            each.readWriteLock("prices").readLock().acquireAsync();
            each.joinGroup("workers", Bytes.EMPTY);
            ShardOwner.builder("carts", 64)
                    .asyncTask(BusyShop::serve)
                    .build(each)
                    .start();
            int number = instances.indexOf(each);
            ServiceRegistration.builder("checkout", new Endpoint("10.0.0." + (11 + number), 8443))
                    .zone(number % 2 == 0 ? "eu-west-1a" : "eu-west-1b")
                    .start(each);
            startJobs(each);
            each.watchConfig("shop/limits", Shop.class).await(WAIT_LIMIT);
        }
        first.configPublisher("shop/limits")
                .publish(ConfigUpdate.create()
                        .set("limit", "many")
                        .force()
                        .by("jonas")
                        .because("the sale begins"));
        first.lock("backup/nightly").acquire();
        queueInvoices(first);
        for (int i = 0; i < ORDERS; i++) {
            serve("orders/" + (1000 + i), Duration.ofMillis(400 + random.nextInt(4_000)));
        }
    }

    /** Leaves one task set aside, one taken, and three waiting. */
    private static void queueInvoices(Quorate instance) throws InterruptedException {
        TaskQueue invoices = TaskQueue.builder("invoices").maxDeliveries(1).build(instance);
        for (int i = 0; i < 5; i++) {
            invoices.put(Bytes.utf8("invoice " + i));
        }
        invoices.take(WAIT_LIMIT).close();
        invoices.take(WAIT_LIMIT);
    }

    private static void startJobs(Quorate instance) {
        ScheduledJob.builder("reports/hourly", Schedule.cron("0 * * * *", ZoneId.of("Europe/Berlin")))
                .asyncTask(run -> CompletableFuture.completedFuture(null))
                .build(instance)
                .start();
        ScheduledJob prices = ScheduledJob.builder("prices/import", Schedule.every(Duration.ofMinutes(10)))
                .asyncTask(run -> CompletableFuture.failedFuture(new IOException("the supplier does not answer")))
                .build(instance);
        prices.start();
        prices.runNowAsync();
    }

    /** Serves a shard until the instance shall stop. */
    static CompletableFuture<Void> serve(Shard shard) {
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        shard.onStop(() -> stopped.complete(null));
        return stopped;
    }

    /** Lets one instance after another process an order, and call a payment service that fails more and more often. */
    private void serve(String order, Duration time) {
        Collections.shuffle(instances, random);
        Quorate instance = instances.get(0);
        List<CompletableFuture<LockLease>> leases = instances.subList(0, 1 + random.nextInt(instances.size())).stream()
                .map(each -> each.lock(order).acquireAsync())
                .toList();
        CircuitBreaker.of(instance, "payments", payments())
                .tryAcquirePermission()
                .ifPresent(call -> end(call, random.nextInt(100) < 30));
        work.schedule(
                () -> {
                    leases.forEach(lease -> lease.thenAccept(LockLease::close));
                    serve(order, time);
                },
                time.toMillis(),
                TimeUnit.MILLISECONDS);
    }

    private static CircuitBreakerOptions payments() {
        return CircuitBreakerOptions.builder().failureRateThreshold(50).build();
    }

    private static void end(CircuitBreaker.Permission call, boolean fails) {
        if (fails) {
            call.onError(new IOException("refused"));
        } else {
            call.onSuccess();
        }
    }

    /** Lets so many calls of a service fail that its breaker opens. */
    void failDeliveries() {
        for (Quorate each : instances) {
            for (int i = 0; i < 30; i++) {
                each.circuitBreaker("deliveries").tryAcquirePermission().ifPresent(call -> end(call, true));
            }
        }
    }

    @Override
    public void close() {
        work.shutdownNow();
        instances.forEach(Quorate::close);
    }
}
