package io.quorate.recipes.testing;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.quorate.Bytes;
import io.quorate.Quorate;
import io.quorate.Watcher;
import io.quorate.barrier.DistributedBarrier;
import io.quorate.barrier.DistributedCountDownLatch;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.config.ConfigCodec;
import io.quorate.config.ConfigEntries;
import io.quorate.config.ConfigPublisher.Status.Instance;
import io.quorate.config.ConfigSnapshot.Origin;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.config.Rollout;
import io.quorate.discovery.Endpoint;
import io.quorate.discovery.ServiceBalancer;
import io.quorate.discovery.ServiceRegistration;
import io.quorate.group.Membership;
import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import io.quorate.leader.LeaderElection;
import io.quorate.leader.LeaderLatch;
import io.quorate.lease.Acquirable;
import io.quorate.lease.AsyncLeaseTask;
import io.quorate.lease.LockLease;
import io.quorate.lock.DistributedSemaphore;
import io.quorate.queue.TaskQueue;
import io.quorate.shard.Shard;
import io.quorate.shard.ShardOwner;
import io.quorate.value.ValueCodec;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * One complete use of a recipe, from the first call until everything is closed again.
 *
 * @param label names the use, and is part of all its keys
 * @param rival prepares the use, for example by holding the lock
 * @param call makes the calls. The future fails with the first failure that the recipe reports
 */
record RecipeUse(String label, Promise promise, Rival rival, Call call) {

    /** The calls of a client on the recipe of a name. */
    interface Call extends BiFunction<Quorate, String, CompletableFuture<?>> {}

    /** The preparation by another client. Its result lets that client give way. */
    interface Rival extends BiFunction<Quorate, String, CompletableFuture<Runnable>> {}

    /** The promise of a use at a limit, beyond a clear failure or a later success. */
    enum Promise {
        /** No further one. */
        NONE,
        /**
         * It ends once the rival has given way, although the limit is still reached. Its ticket would keep all others
         * waiting.
         */
        ENDS_AT_THE_LIMIT,
        /** It has stored nothing if it fails. */
        ALL_OR_NOTHING
    }

    /** A configuration. */
    record Pool(int size) {}

    private static final Duration PATIENTLY = Duration.ofMinutes(5);
    private static final int MANY = 10;

    static List<RecipeUse> all() {
        return List.of(
                waiting("lock", Quorate::lock, Quorate::lock),
                waiting(
                        "reader",
                        RecipeUse::writeLock,
                        (client, name) -> client.readWriteLock(name).readLock()),
                waiting("writer", (client, name) -> client.readWriteLock(name).readLock(), RecipeUse::writeLock),
                waiting(
                        "semaphore",
                        (client, name) -> client.semaphore(name, 1),
                        (client, name) -> client.semaphore(name, 1)),
                waiting("multi", RecipeUse::multiLock, RecipeUse::multiLock),
                new RecipeUse("crowd", Promise.NONE, RecipeUse::takeAllPermits, (c, name) -> use(crowd(c, name))),
                alone("new-semaphore", (client, name) -> use(client.semaphore(name, 1))),
                alone("try", RecipeUse::tryLock),
                alone("downgrade", RecipeUse::downgrade),
                new RecipeUse("latch", Promise.NONE, RecipeUse::lead, RecipeUse::awaitLeadership),
                new RecipeUse("election", Promise.NONE, RecipeUse::lead, RecipeUse::runElection),
                new RecipeUse("config", Promise.NONE, after(RecipeUse::publish), RecipeUse::readConfig),
                write("publish", RecipeUse::publish),
                new RecipeUse("rollout", Promise.NONE, RecipeUse::runInstance, RecipeUse::rollOut),
                alone("breaker", RecipeUse::overrideBreaker),
                alone("job", RecipeUse::runJob),
                alone("shards", RecipeUse::serveShards),
                alone("group", RecipeUse::joinGroup),
                alone("service", RecipeUse::discover),
                write("put", RecipeUse::put),
                new RecipeUse("take", Promise.NONE, after(RecipeUse::put), RecipeUse::take),
                new RecipeUse("barrier", Promise.NONE, RecipeUse::meetLater, RecipeUse::meet),
                alone("countdown", RecipeUse::countDown),
                write("counter", (client, name) -> client.atomicLong(name).addAndGetAsync(1)),
                write("value", RecipeUse::appendToValue),
                alone("ids", (client, name) -> client.idGenerator(name).nextAsync()));
    }

    private static RecipeUse alone(String label, Call call) {
        return new RecipeUse(label, Promise.NONE, RecipeUse::noRival, call);
    }

    private static RecipeUse write(String label, Call call) {
        return new RecipeUse(label, Promise.ALL_OR_NOTHING, RecipeUse::noRival, call);
    }

    private static CompletableFuture<Runnable> noRival(Quorate rival, String name) {
        return completedFuture(() -> {});
    }

    private static Rival after(Call step) {
        return (rival, name) -> step.apply(rival, name).thenApply(done -> () -> {});
    }

    /** Runs the last step after the first, however that ends. */
    private static <T> CompletableFuture<T> closing(CompletableFuture<T> first, Supplier<CompletableFuture<?>> last) {
        return first.handle((value, failure) -> last.get())
                .thenCompose(closed -> closed)
                .thenCompose(done -> first);
    }

    private static <T> CompletableFuture<T> await(Watcher<T> watcher, Predicate<T> condition) {
        return watcher.awaitAsync(condition).whenComplete((state, failure) -> watcher.close());
    }

    // ---- locks

    private static RecipeUse waiting(
            String label,
            BiFunction<Quorate, String, Acquirable<? extends LockLease>> held,
            BiFunction<Quorate, String, Acquirable<? extends LockLease>> wanted) {
        Rival hold = (rival, name) -> held.apply(rival, name).acquireAsync().thenApply(lease -> lease::close);
        Call call = (client, name) -> use(wanted.apply(client, name));
        return new RecipeUse(label, Promise.ENDS_AT_THE_LIMIT, hold, call);
    }

    private static CompletableFuture<Void> use(Acquirable<? extends LockLease> lock) {
        return lock.acquireAsync().thenCompose(LockLease::closeAsync);
    }

    static Acquirable<? extends LockLease> writeLock(Quorate client, String name) {
        return client.readWriteLock(name).writeLock();
    }

    static Acquirable<LockLease> multiLock(Quorate client, String name) {
        return client.multiLock(List.of(name + "/a", name + "/b"));
    }

    private static DistributedSemaphore crowd(Quorate client, String name) {
        return DistributedSemaphore.builder(name, MANY).build(client);
    }

    /** Takes so many permits that a waiter watches the whole queue. */
    private static CompletableFuture<Runnable> takeAllPermits(Quorate rival, String name) {
        List<CompletableFuture<LockLease>> leases = IntStream.range(0, MANY)
                .mapToObj(i -> crowd(rival, name).acquireAsync())
                .toList();
        return CompletableFuture.allOf(leases.toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> () -> leases.forEach(lease -> lease.join().close()));
    }

    private static CompletableFuture<Void> tryLock(Quorate client, String name) {
        return client.lock(name)
                .tryAcquireAsync()
                .thenCompose(lease -> lease.orElseThrow().closeAsync());
    }

    private static CompletableFuture<Void> downgrade(Quorate client, String name) {
        return client.readWriteLock(name)
                .writeLock()
                .acquireAsync()
                .thenCompose(lease -> lease.downgradeAsync())
                .thenCompose(LockLease::closeAsync);
    }

    // ---- leaders

    private static CompletableFuture<Runnable> lead(Quorate rival, String name) {
        LeaderLatch latch = rival.leaderLatch(name);
        latch.start();
        return latch.awaitAsync().thenApply(leadership -> latch::closeAsync);
    }

    private static CompletableFuture<?> awaitLeadership(Quorate client, String name) {
        LeaderLatch latch = client.leaderLatch(name);
        latch.start();
        return closing(latch.awaitAsync(), latch::closeAsync);
    }

    private static CompletableFuture<Object> runElection(Quorate client, String name) {
        CompletableFuture<Object> led = new CompletableFuture<>();
        LeaderElection election = LeaderElection.builder(name)
                .asyncTask(leadership -> completedFuture(led.complete(name)))
                .build(client);
        election.onFailed(led::completeExceptionally);
        election.start();
        return closing(led, election::closeAsync);
    }

    private static CompletableFuture<Object> runJob(Quorate client, String name) {
        CompletableFuture<Object> ran = new CompletableFuture<>();
        ScheduledJob job = job(client, name, ran);
        job.start();
        return closing(job.runNowAsync().thenCompose(requested -> ran), job::closeAsync);
    }

    /** Returns a job that runs only on request. */
    static ScheduledJob job(Quorate client, String name, CompletableFuture<Object> ran) {
        return ScheduledJob.builder(name, Schedule.every(Duration.ofDays(1)))
                .asyncTask(run -> completedFuture(ran.complete(name)))
                .clock(() -> Instant.parse("2026-01-01T12:00:00Z"))
                .build(client);
    }

    private static CompletableFuture<Object> serveShards(Quorate client, String name) {
        List<CompletableFuture<Object>> served = List.of(new CompletableFuture<>(), new CompletableFuture<>());
        AsyncLeaseTask<Shard> body = shard -> {
            CompletableFuture<Object> stopped = new CompletableFuture<>();
            shard.onStop(() -> stopped.complete(name));
            served.get(shard.index()).complete(name);
            return stopped;
        };
        ShardOwner owner =
                ShardOwner.builder(name, served.size()).asyncTask(body).build(client);
        owner.start();
        return closing(served.get(0).thenCompose(first -> served.get(1)), owner::closeAsync);
    }

    // ---- configurations and breakers

    static CompletableFuture<?> publish(Quorate client, String name) {
        return client.configPublisher(name).publishAsync(ConfigUpdate.create().set("size", "8"));
    }

    /** Starts an instance that runs until the first publish, and waits until a publisher can see it. */
    private static CompletableFuture<Runnable> runInstance(Quorate rival, String name) {
        Watcher<SortedMap<String, List<Instance>>> instances = rival.admin().watchConfigInstances();
        ConfigWatcher<ConfigEntries> watcher =
                ConfigWatcher.builder(name, ConfigCodec.raw()).start(rival);
        watcher.awaitAsync(snapshot -> snapshot.revision() > 0 && snapshot.origin() == Origin.BACKEND)
                .thenRun(watcher::close);
        return instances.awaitAsync(all -> all.containsKey(name)).thenApply(all -> {
            instances.close();
            return () -> {};
        });
    }

    private static CompletableFuture<?> rollOut(Quorate client, String name) {
        return client.configPublisher(name)
                .rollOutAsync(
                        ConfigUpdate.create().set("size", "8"),
                        Rollout.inStages("1").bake(Duration.ZERO));
    }

    private static CompletableFuture<?> readConfig(Quorate client, String name) {
        ConfigWatcher<Pool> watcher = ConfigWatcher.builder(name, Pool.class).start(client);
        // The status entry is written by the time that a later request is answered.
        return watcher.awaitAsync(any -> true)
                .thenCompose(first -> client.configPublisher(name).readAsync())
                .whenComplete((content, failure) -> watcher.close());
    }

    private static CompletableFuture<Object> overrideBreaker(Quorate client, String name) {
        CircuitBreaker.connectAsync(client);
        CircuitBreaker breaker = client.circuitBreaker(name);
        CompletableFuture<Object> changed = new CompletableFuture<>();
        breaker.onChange(change -> change.override().ifPresent(changed::complete));
        return breaker.overrideAsync(CircuitBreaker.ManualOverride.forcedOpen("a test", Duration.ofDays(1)))
                .thenCompose(done -> changed);
    }

    // ---- groups

    private static CompletableFuture<?> joinGroup(Quorate client, String name) {
        Bytes data = Bytes.utf8("ready");
        Membership membership = client.joinGroup(name, data);
        return closing(await(client.watchGroup(name), group -> !group.members().isEmpty()), membership::closeAsync);
    }

    private static CompletableFuture<?> discover(Quorate client, String name) {
        ServiceRegistration registration = ServiceRegistration.builder(name, new Endpoint("localhost", 80))
                .drainTime(Duration.ZERO)
                .start(client);
        ServiceBalancer balancer = ServiceBalancer.builder(name).start(client);
        return closing(await(balancer, service -> !service.instances().isEmpty()), registration::closeAsync);
    }

    // ---- tasks, barriers and values

    /** Puts a task whose payload has an entry of its own. */
    static CompletableFuture<Void> put(Quorate client, String name) {
        return TaskQueue.builder(name).build(client).putAsync(Bytes.of(new byte[2000]));
    }

    private static CompletableFuture<Void> take(Quorate client, String name) {
        return TaskQueue.builder(name)
                .build(client)
                .takeAsync()
                .thenCompose(task -> closing(task.doneAsync(), task::closeAsync));
    }

    private static CompletableFuture<Runnable> meetLater(Quorate rival, String name) {
        return completedFuture(() -> meet(rival, name));
    }

    private static CompletableFuture<Void> meet(Quorate client, String name) {
        return DistributedBarrier.of(client, name, 2)
                .enterAsync(PATIENTLY)
                .thenCompose(arrival -> arrival.leaveAsync(PATIENTLY));
    }

    private static CompletableFuture<Void> countDown(Quorate client, String name) {
        return DistributedCountDownLatch.of(client, name, 1)
                .countDownAsync("part")
                .thenCompose(
                        counted -> DistributedCountDownLatch.of(client, name, 1).awaitAsync());
    }

    private static CompletableFuture<String> appendToValue(Quorate client, String name) {
        return client.atomicValue(name, ValueCodec.text(), "").updateAndGetAsync(text -> text + "x");
    }
}
