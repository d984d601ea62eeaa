package io.quorate.embedded;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.barrier.Arrival;
import io.quorate.barrier.DistributedBarrier;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreakerOptions;
import io.quorate.config.ConfigCodec;
import io.quorate.config.ConfigEntries;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.config.Rollout;
import io.quorate.discovery.Endpoint;
import io.quorate.discovery.ServiceBalancer;
import io.quorate.discovery.ServiceRegistration;
import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import io.quorate.leader.LeaderElection;
import io.quorate.leader.LeaderLatch;
import io.quorate.leader.Leadership;
import io.quorate.lease.StoppableFuture;
import io.quorate.lock.DistributedLock;
import io.quorate.recipe.RecipeRoots;
import io.quorate.shard.ShardOwner;
import io.quorate.value.AtomicValue;
import io.quorate.value.DistributedAtomicLong;
import io.quorate.value.ValueCodec;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The rows of {@link BlockedCallbacksTest}: each passes a blocking callback to one method, and causes its call. */
final class BlockedCallbacksTable {

    /** The backend refuses the tickets for this name. */
    static final String OVERLOADED = "overloaded";

    static final Duration LONG = Duration.ofMinutes(5);
    static final Schedule DAILY = Schedule.every(Duration.ofDays(1));
    private static final Instant NOW = Instant.parse("2030-01-01T12:00:00Z");

    interface Scenario {
        void run(BlockingUser user) throws Exception;
    }

    record Row(String method, Scenario scenario) {}

    private BlockedCallbacksTable() {}

    static List<Row> rows() {
        return Stream.of(tasks(), leases(), values(), configs(), calls())
                .flatMap(List::stream)
                .toList();
    }

    private static List<Row> tasks() {
        return List.of(
                new Row(
                        "LeaderElection.Builder.task",
                        user -> election(user)
                                .task(user::returning)
                                .build(user.client)
                                .start()),
                new Row(
                        "LeaderElection.Builder.asyncTask",
                        user -> election(user)
                                .asyncTask(user::stage)
                                .build(user.client)
                                .start()),
                new Row(
                        "ShardOwner.Builder.task",
                        user -> shards(user)
                                .task(user::returning)
                                .build(user.client)
                                .start()),
                new Row(
                        "ShardOwner.Builder.asyncTask",
                        user -> shards(user)
                                .asyncTask(user::stage)
                                .build(user.client)
                                .start()),
                new Row(
                        "ScheduledJob.Builder.task",
                        user -> run(user, job(user, DAILY).task(user::returning))),
                new Row(
                        "ScheduledJob.Builder.asyncTask",
                        user -> run(user, job(user, DAILY).asyncTask(user::stage))),
                new Row(
                        "ScheduledJob.builder",
                        user -> run(user, job(user, after -> user.returning(DAILY.next(after))))),
                new Row(
                        "ScheduledJob.Builder.clock",
                        user -> withBlockedClock(user).runNowAsync()),
                new Row("ScheduledJob.Builder.clock", user -> {
                    ScheduledJob healthy = job(user, DAILY).build(user.other);
                    healthy.start();
                    user.other.watchJob(user.name).await(job -> job.nextDueAt().isPresent(), LONG);
                    healthy.pause("a test");
                    withBlockedClock(user).resumeAsync();
                }));
    }

    private static List<Row> leases() {
        return List.of(
                new Row("Candidate.onElected", user -> latch(user).onElected(user::returning)),
                new Row("Candidate.onRetry", user -> {
                    LeaderLatch latch = user.client.leaderLatch(OVERLOADED);
                    latch.onRetry(user::returning);
                    latch.start();
                }),
                new Row("Candidate.onFailed", user -> {
                    user.other.commit(Commit.builder()
                            .createOwned(RecipeRoots.LEADERS.child(user.name), Bytes.EMPTY)
                            .build());
                    latch(user).onFailed(user::returning);
                }),
                new Row(
                        "Leadership.runOnThread",
                        user -> latch(user).await(LONG).runOnThread(user::returning)),
                new Row("Leadership.onStop", user -> {
                    Leadership term = latch(user).await(LONG);
                    term.onStop(user::block);
                    term.stepDown();
                }),
                new Row("Lease.onLost", user -> {
                    lock(user).acquire(LONG).onLost(user::returning);
                    user.other
                            .admin()
                            .evictAsync(
                                    user.other.lock(user.name).view().holders().get(0));
                }),
                new Row("LockLease.onRevokeRequested", user -> {
                    user.event = () -> user.other.lock(user.name).requestRevocationAsync("a test");
                    lock(user).acquire(LONG).onRevokeRequested(user::returning);
                    user.event.get().join();
                }),
                new Row("Acquirable.run", user -> lock(user).run(LONG, user::returning)),
                new Row("Acquirable.tryRun", user -> lock(user).tryRun(LONG, user::returning)),
                new Row("Acquirable.call", user -> lock(user).call(LONG, user::returning)),
                new Row("Acquirable.callAsync", user -> lock(user).callAsync(user::stage)),
                new Row("StoppableFuture.of", user -> {
                    CompletableFuture<Void> work = new CompletableFuture<>();
                    CompletableFuture<Void> begun = new CompletableFuture<>();
                    lock(user).callAsync(lease -> {
                        begun.complete(null);
                        return StoppableFuture.of(work, () -> {
                            work.cancel(true);
                            user.block();
                        });
                    });
                    begun.get();
                    user.other.admin().evictAsync(lock(user).view().holder().orElseThrow());
                }),
                new Row(
                        "DistributedBarrier.run",
                        user -> DistributedBarrier.of(user.client, user.name, 1).run(LONG, user::block)),
                new Row("Arrival.onBroken", user -> {
                    CompletableFuture<Arrival> other =
                            DistributedBarrier.of(user.other, user.name, 2).enterAsync(LONG);
                    DistributedBarrier.of(user.client, user.name, 2).enter(LONG).onBroken(user::block);
                    other.get().close();
                }));
    }

    private static List<Row> values() {
        return List.of(
                new Row("AtomicValue.updateAndGet", user -> counter(user).updateAndGet(user::returning)),
                new Row("AtomicValue.updateAndGetAsync", user -> counter(user).updateAndGetAsync(user::returning)),
                new Row("Watcher.awaitAsync", user -> counter(user).watch().awaitAsync(state -> user.returning(true))),
                new Row("Watcher.onChange", user -> counter(user).watch().onChange(user::returning)),
                new Row("ValueCodec.of", user -> value(user, ValueCodec.of(user::returning, bytes -> bytes))),
                new Row("Quorate.atomicValue", user -> value(user, ValueCodec.of(bytes -> bytes, user::returning))));
    }

    private static List<Row> configs() {
        return List.of(
                new Row(
                        "ConfigWatcher.builder",
                        user -> watch(user, ConfigWatcher.<ConfigEntries>builder(user.name, user::returning))),
                new Row(
                        "ConfigWatcher.Builder.validator",
                        user -> watch(user, config(user).validator(value -> user.returning(List.of())))),
                new Row(
                        "ConfigWatcher.Builder.require",
                        user -> watch(user, config(user).require(value -> user.returning(true), "a rule"))),
                new Row(
                        "ConfigWatcher.onChange",
                        user -> watch(user, config(user)).onChange(user::returning)),
                new Row("ConfigWatcher.onRejection", user -> {
                    watch(user, config(user).require(value -> false, "a rule")).onRejection(user::returning);
                    user.event.get().join();
                }),
                new Row(
                        "ConfigWatcher.Builder.healthCheck",
                        user -> rollOut(user, config(user).healthCheck(() -> user.returning(List.of())), line -> {})),
                new Row("Rollout.onProgress", user -> rollOut(user, config(user), user::returning)));
    }

    private static List<Row> calls() {
        return List.of(
                new Row("CircuitBreaker.call", user -> breaker(user).call(() -> user.returning(1))),
                new Row("CircuitBreaker.callAsync", user -> breaker(user).callAsync(() -> user.stage(1))),
                new Row("CircuitBreaker.run", user -> breaker(user).run(user::block)),
                new Row("CircuitBreaker.onChange", user -> {
                    breaker(user).onChange(user::returning);
                    breaker(user).transitionTo(CircuitBreaker.State.OPEN);
                }),
                new Row(
                        "CircuitBreakerOptions.Builder.ignoreException",
                        user -> classify(user, it -> it.ignoreException(any -> user.returning(true)))),
                new Row(
                        "CircuitBreakerOptions.Builder.recordException",
                        user -> classify(user, it -> it.recordException(any -> user.returning(true)))),
                new Row(
                        "CircuitBreakerOptions.Builder.recordResult",
                        user -> classify(user, it -> it.recordResult(any -> user.returning(true)))),
                new Row("ServiceBalancer.call", user -> balancer(user, it -> it).call(user::returning)),
                new Row(
                        "ServiceBalancer.callAsync",
                        user -> balancer(user, it -> it).callAsync(user::stage)),
                new Row(
                        "ServiceBalancer.Builder.failureException",
                        user -> balancer(user, it -> it.failureException(any -> user.returning(true)))
                                .callAsync(endpoint -> failedCall())));
    }

    static LeaderElection.Builder election(BlockingUser user) {
        return LeaderElection.builder(user.name).closeTimeout(Duration.ZERO);
    }

    private static ShardOwner.Builder shards(BlockingUser user) {
        return ShardOwner.builder(user.name, 1).closeTimeout(Duration.ZERO);
    }

    static ScheduledJob.Builder job(BlockingUser user, Schedule schedule) {
        return ScheduledJob.builder(user.name, schedule)
                .closeTimeout(Duration.ZERO)
                .clock(() -> NOW)
                .task(run -> {});
    }

    private static ScheduledJob withBlockedClock(BlockingUser user) {
        return job(user, DAILY).clock(() -> user.returning(NOW)).build(user.client);
    }

    private static void run(BlockingUser user, ScheduledJob.Builder job) throws InterruptedException {
        ScheduledJob remote = job(user, DAILY).build(user.other);
        user.event = () -> remote.pauseAsync("a test").thenCompose(done -> remote.resumeAsync());
        remote.runNow();
        job.build(user.client).start();
    }

    private static LeaderLatch latch(BlockingUser user) {
        LeaderLatch latch = user.client.leaderLatch(user.name);
        latch.start();
        return latch;
    }

    private static DistributedLock lock(BlockingUser user) {
        return user.client.lock(user.name);
    }

    private static DistributedAtomicLong counter(BlockingUser user) {
        user.event = () -> user.client.atomicLong(user.name).addAndGetAsync(1);
        return user.client.atomicLong(user.name);
    }

    private static void value(BlockingUser user, ValueCodec<Bytes> codec) {
        AtomicValue<Bytes> value = user.client.atomicValue(user.name, codec, Bytes.utf8("a"));
        value.updateAndGetAsync(old -> old).thenRun(value::getAsync);
    }

    private static ConfigWatcher.Builder<ConfigEntries> config(BlockingUser user) {
        return ConfigWatcher.builder(user.name, ConfigCodec.raw());
    }

    private static ConfigWatcher<?> watch(BlockingUser user, ConfigWatcher.Builder<?> builder) {
        AtomicInteger limit = new AtomicInteger();
        user.event = () -> user.other
                .configPublisher(user.name)
                .publishAsync(ConfigUpdate.create()
                        .set("limit", "" + limit.incrementAndGet())
                        .force());
        user.event.get().join();
        return builder.start(user.client);
    }

    private static void rollOut(BlockingUser user, ConfigWatcher.Builder<?> instance, Consumer<String> progress)
            throws InterruptedException {
        user.other.configPublisher(user.name).publish(ConfigUpdate.create().set("limit", "1"));
        instance.start(user.client).await(any -> true, LONG);
        user.other.admin().watchConfigInstances().await(all -> all.containsKey(user.name), LONG);
        user.client
                .configPublisher(user.name)
                .rollOutAsync(
                        ConfigUpdate.create().set("limit", "2"),
                        Rollout.inStages("1").bake(LONG).onProgress(progress));
    }

    private static CircuitBreaker breaker(BlockingUser user) {
        return user.client.circuitBreaker(user.name);
    }

    private static void classify(BlockingUser user, UnaryOperator<CircuitBreakerOptions.Builder> options) {
        breaker(user).reconfigure(options.apply(CircuitBreakerOptions.builder()).build());
        breaker(user).callAsync(() -> CompletableFuture.completedFuture(1));
        breaker(user).callAsync(BlockedCallbacksTable::failedCall);
    }

    private static CompletableFuture<String> failedCall() {
        return CompletableFuture.failedFuture(new IllegalStateException("the call failed"));
    }

    private static ServiceBalancer balancer(BlockingUser user, UnaryOperator<ServiceBalancer.Builder> options)
            throws InterruptedException {
        ServiceRegistration.builder(user.name, new Endpoint("localhost", 80))
                .drainTime(Duration.ZERO)
                .start(user.other);
        ServiceBalancer balancer =
                options.apply(ServiceBalancer.builder(user.name)).start(user.client);
        balancer.await(service -> !service.instances().isEmpty(), LONG);
        return balancer;
    }
}
