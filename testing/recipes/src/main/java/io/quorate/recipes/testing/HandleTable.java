package io.quorate.recipes.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Admin;
import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Guard;
import io.quorate.Key;
import io.quorate.OwnershipLostException;
import io.quorate.Quorate;
import io.quorate.Watcher;
import io.quorate.barrier.Arrival;
import io.quorate.barrier.DistributedBarrier;
import io.quorate.barrier.DistributedCountDownLatch;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.discovery.Endpoint;
import io.quorate.discovery.ServiceBalancer;
import io.quorate.discovery.ServiceRegistration;
import io.quorate.group.Membership;
import io.quorate.job.JobControl;
import io.quorate.job.JobRun;
import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import io.quorate.leader.Candidate;
import io.quorate.leader.LeaderElection;
import io.quorate.leader.LeaderLatch;
import io.quorate.leader.Leadership;
import io.quorate.lease.Acquirable;
import io.quorate.lease.Lease;
import io.quorate.lease.LockLease;
import io.quorate.lock.DistributedLock;
import io.quorate.lock.DistributedReadWriteLock;
import io.quorate.lock.DistributedSemaphore;
import io.quorate.queue.TaskLease;
import io.quorate.queue.TaskQueue;
import io.quorate.recipes.testing.Handle.Setup;
import io.quorate.recipes.testing.SampleCalls.Limits;
import io.quorate.shard.Shard;
import io.quorate.shard.ShardOwner;
import io.quorate.value.AtomicValue;
import io.quorate.value.DistributedAtomicLong;
import io.quorate.value.IdGenerator;
import io.quorate.value.ValueCodec;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** The rows of {@link HandleContract}: one for each recipe, each handle and each builder. */
final class HandleTable {

    static final String NAME = "orders";
    static final Duration BRIEFLY = Duration.ofMillis(50);
    static final Duration LONG = Duration.ofMinutes(5);

    private static final Schedule YEARLY = Schedule.every(Duration.ofDays(365));
    private static final Endpoint ENDPOINT = new Endpoint("localhost", 8080);

    private HandleTable() {}

    static Stream<Handle<?>> rows() {
        return Stream.of(
                        clients(),
                        locks(),
                        leaders(),
                        jobsAndShards(),
                        groups(),
                        queuesAndBarriers(),
                        values(),
                        settings(),
                        builders())
                .flatMap(List::stream);
    }

    private static List<Handle<?>> clients() {
        Key key = Key.of(NAME);
        return List.of(
                row(Quorate.class, Setup::client).reads("admin", "context", "isConnected"),
                row(Admin.class, setup -> setup.client().admin())
                        .reads("asOperator", "backend", "context", "placeName"),
                watcher(
                        "entries",
                        setup -> setup.client().watch(key),
                        setup -> setup.await(setup.other()
                                .commitAsync(Commit.builder()
                                        .create(key, Bytes.EMPTY)
                                        .build()))),
                watcher(
                        "all locks",
                        setup -> setup.client().admin().watchQueues(Admin.Kind.LOCK),
                        setup -> setup.await(setup.other().lock(NAME).acquireAsync())));
    }

    private static List<Handle<?>> locks() {
        return List.of(
                lock("DistributedLock", DistributedLock.class, client -> client.lock(NAME))
                        .reads("asJavaLock"),
                lock("DistributedSemaphore", DistributedSemaphore.class, client -> client.semaphore(NAME, 1))
                        .reads("withPermits"),
                lock("multi-lock", Acquirable.class, client -> client.multiLock(List.of("a", "b"))),
                lock(
                        "write lock",
                        Acquirable.class,
                        client -> client.readWriteLock(NAME).writeLock()),
                new Handle<Acquirable<?>>(
                                "read lock",
                                Acquirable.class,
                                setup -> setup.client().readWriteLock(NAME).readLock())
                        .timesOut((lock, setup) -> {
                            setup.await(setup.other()
                                    .readWriteLock(NAME)
                                    .writeLock()
                                    .acquireAsync());
                            lock.acquire(BRIEFLY);
                        }),
                row(DistributedReadWriteLock.class, setup -> setup.client().readWriteLock(NAME))
                        .reads("readLock", "writeLock", "asJavaReadWriteLock"),
                lockLease(LockLease.class, client -> client.lock(NAME)),
                lockLease(LockLease.class, client -> client.multiLock(List.of("a", "b"))),
                lockLease(
                                DistributedReadWriteLock.WriteLease.class,
                                client -> client.readWriteLock(NAME).writeLock())
                        .failsWith(OwnershipLostException.class, "downgrade", "downgradeAsync"));
    }

    private static List<Handle<?>> leaders() {
        return List.of(
                candidate(row(LeaderLatch.class, setup -> setup.client().leaderLatch(NAME)))
                        .timesOut((latch, setup) -> {
                            lead(setup.other(), setup);
                            latch.start();
                            latch.await(BRIEFLY);
                        }),
                candidate(row(LeaderElection.class, setup -> election().build(setup.client())))
                        .reads("stopAsync"),
                leadership(Leadership.class, setup -> lead(setup.client(), setup)),
                watcher("leader", setup -> setup.client().watchLeader(NAME), setup -> lead(setup.other(), setup)));
    }

    private static List<Handle<?>> jobsAndShards() {
        return List.of(
                row(ScheduledJob.class, setup -> job().build(setup.client()))
                        .reads("leadership", "isWaiting", "setEligible")
                        .queries("view", "viewAsync"),
                row(JobControl.class, setup -> setup.client().job(NAME)).queries("view", "viewAsync"),
                leadership(JobRun.class, HandleTable::run).reads("dueAt", "isRepeated"),
                watcher(
                        "job",
                        setup -> setup.client().watchJob(NAME),
                        setup -> job().build(setup.other()).start()),
                row(ShardOwner.class, setup -> owner().build(setup.client()))
                        .reads("shards", "shard", "failures", "forcedHandOvers", "setEligible"),
                leadership(Shard.class, setup -> shard(setup.client(), setup)).reads("index"),
                watcher(
                        "shards",
                        setup -> ShardOwner.watch(setup.client(), NAME),
                        setup -> shard(setup.other(), setup)));
    }

    private static List<Handle<?>> groups() {
        return List.of(
                row(Membership.class, setup -> setup.client().joinGroup(NAME, Bytes.EMPTY))
                        .reads("joined"),
                watcher(
                        "group",
                        setup -> setup.client().watchGroup(NAME),
                        setup -> setup.other().joinGroup(NAME, Bytes.EMPTY)),
                row(ServiceRegistration.class, setup -> registration().start(setup.client()))
                        .reads("endpoint", "registered"),
                watcher(
                                row(
                                        ServiceBalancer.class,
                                        setup -> ServiceBalancer.builder(NAME).start(setup.client())),
                                setup -> registration().start(setup.other()))
                        .reads("view"));
    }

    private static List<Handle<?>> queuesAndBarriers() {
        return List.of(
                row(TaskQueue.class, setup -> TaskQueue.builder(NAME).build(setup.client()))
                        .timesOut((queue, setup) -> {
                            assertThat(queue.poll(BRIEFLY)).isEmpty();
                            queue.take(BRIEFLY);
                        }),
                lease(TaskLease.class, HandleTable::task)
                        .reads("payload", "deliveries", "release", "releaseAsync")
                        .failsWith(OwnershipLostException.class, "done", "doneAsync"),
                row(DistributedBarrier.class, setup -> DistributedBarrier.of(setup.client(), NAME, 2))
                        .timesOut((barrier, setup) -> barrier.enter(BRIEFLY)),
                row(Arrival.class, HandleTable::arrival)
                        .reads("isBroken", "onBroken")
                        .onEvent(
                                Arrival::onBroken,
                                (arrival, setup) -> setup.await(setup.other().closeAsync()))
                        .timesOut((arrival, setup) -> arrival.leave(BRIEFLY)),
                row(DistributedCountDownLatch.class, setup -> DistributedCountDownLatch.of(setup.client(), NAME, 2))
                        .timesOut((latch, setup) -> latch.await(BRIEFLY)));
    }

    private static List<Handle<?>> values() {
        return List.of(
                row(AtomicValue.class, setup -> setup.client().atomicValue(NAME, ValueCodec.text(), "")),
                row(DistributedAtomicLong.class, setup -> setup.client().atomicLong(NAME)),
                watcher(
                        "value",
                        setup -> setup.client().atomicLong(NAME).watch(),
                        setup -> setup.await(setup.other().atomicLong(NAME).addAndGetAsync(1))),
                row(IdGenerator.class, setup -> setup.client().idGenerator(NAME)));
    }

    private static List<Handle<?>> settings() {
        Function<Setup, ConfigWatcher<?>> config = setup -> {
            publish(setup, "1");
            return ConfigWatcher.builder(NAME, Limits.class).start(setup.client());
        };
        CircuitBreaker.ManualOverride forcedOpen = CircuitBreaker.ManualOverride.forcedOpen("a test", LONG);
        return List.of(
                watcher(new Handle<>("ConfigWatcher", ConfigWatcher.class, config), setup -> publish(setup, "2"))
                        .reads("latest", "rejection")
                        .onEvent(
                                (watcher, listener) -> watcher.onRejection(rejection -> listener.run()),
                                (watcher, setup) -> publish(setup, "no number")),
                row(ConfigPublisher.class, setup -> setup.client().configPublisher(NAME)),
                // Calls that a breaker guards must not fail because of Quorate: it decides alone from now on.
                row(CircuitBreaker.class, setup -> setup.client().circuitBreaker(NAME))
                        .reads(
                                "options",
                                "reconfigure",
                                "transitionTo",
                                "state",
                                "view",
                                "call",
                                "run",
                                "callAsync",
                                "tryAcquirePermission",
                                "acquirePermission")
                        .onEvent(
                                (breaker, listener) -> breaker.onChange(change -> listener.run()),
                                (breaker, setup) -> setup.await(breaker.overrideAsync(forcedOpen))));
    }

    private static List<Handle<?>> builders() {
        return List.of(
                builder(DistributedLock.builder(NAME)),
                builder(DistributedLock.multiBuilder(List.of(NAME))),
                builder(DistributedReadWriteLock.builder(NAME)),
                builder(DistributedSemaphore.builder(NAME, 1)),
                builder(LeaderLatch.builder(NAME)),
                builder(election()),
                builder(job()),
                builder(owner()),
                builder(Membership.builder(NAME)),
                builder(registration()),
                builder(ServiceBalancer.builder(NAME)),
                builder(TaskQueue.builder(NAME)),
                builder(ConfigWatcher.builder(NAME, Limits.class)));
    }

    // ---- what the rows of one kind have in common

    private static <T> Handle<T> row(Class<T> type, Function<Setup, T> create) {
        return new Handle<>(type.getSimpleName(), type, create);
    }

    private static <T> Handle<?> builder(T builder) {
        Class<?> type = builder.getClass();
        return builder(type.getEnclosingClass().getSimpleName() + "." + type.getSimpleName(), type, builder);
    }

    private static <T> Handle<T> builder(String name, Class<T> type, Object builder) {
        return new Handle<>(name, type, setup -> type.cast(builder));
    }

    private static <T extends Acquirable<?>> Handle<T> lock(
            String name, Class<? super T> type, Function<Quorate, T> lock) {
        return new Handle<T>(name, type, setup -> lock.apply(setup.client()))
                .timesOut((own, setup) -> {
                    setup.await(lock.apply(setup.other()).acquireAsync());
                    assertThat(own.tryAcquire(BRIEFLY)).isEmpty();
                    own.acquire(BRIEFLY);
                })
                .timesOut((own, setup) -> own.run(BRIEFLY, lease -> {}))
                .timesOut((own, setup) -> setup.await(own.callAsync(BRIEFLY, CompletableFuture::completedFuture)));
    }

    private static <T extends Lease> Handle<T> lease(Class<T> type, Function<Setup, T> create) {
        return row(type, create)
                .reads("token", "isHeld", "remaining", "guard", "onLost")
                .failsWith(OwnershipLostException.class, "ensureHeld")
                .onEvent((lease, listener) -> lease.onLost(cause -> listener.run()), HandleTable::evict);
    }

    private static <T extends LockLease> Handle<T> lockLease(Class<T> type, Function<Quorate, Acquirable<T>> lock) {
        return lease(type, setup -> setup.await(lock.apply(setup.client()).acquireAsync()))
                .reads("onRevokeRequested");
    }

    private static <T extends Leadership> Handle<T> leadership(Class<T> type, Function<Setup, T> create) {
        return lease(type, create)
                .reads("term", "shouldStop", "onStop", "stepDown")
                .onEvent(Leadership::onStop, (leadership, setup) -> leadership.stepDown());
    }

    private static <T extends Candidate> Handle<T> candidate(Handle<T> row) {
        return row.reads("hasLeadership", "leadership", "isWaiting", "setEligible")
                .queries("view", "viewAsync")
                .onEvent(
                        (candidate, listener) -> candidate.onElected(term -> listener.run()),
                        (candidate, setup) -> candidate.start());
    }

    private static Handle<?> watcher(String of, Function<Setup, Watcher<?>> create, Consumer<Setup> change) {
        return watcher(new Handle<Watcher<?>>("watcher of " + of, Watcher.class, create), change);
    }

    private static <T extends Watcher<?>> Handle<T> watcher(Handle<T> row, Consumer<Setup> change) {
        return row.reads("current", "age", "isConnected")
                .readsAfterClientClose("await")
                .onChange(
                        (watcher, listener) -> watcher.onChange(next -> listener.run()),
                        (watcher, setup) -> change.accept(setup))
                .timesOut((watcher, setup) -> watcher.await(state -> false, BRIEFLY));
    }

    // ---- the steps that lead to a handle

    private static void evict(Lease lease, Setup setup) {
        Key ticket = ticketsIn(lease.guard()).findFirst().orElseThrow();
        setup.await(setup.other().commitAsync(Commit.builder().delete(ticket).build()));
    }

    private static Stream<Key> ticketsIn(Guard guard) {
        if (guard instanceof Guard.AllOf all) {
            return all.parts().stream().flatMap(HandleTable::ticketsIn);
        }
        if (guard instanceof Guard.Unchanged unchanged) {
            return Stream.of(unchanged.key());
        }
        return guard instanceof Guard.HeldBy held ? Stream.of(held.key()) : Stream.empty();
    }

    private static CompletableFuture<Boolean> untilStopped(Leadership leadership) {
        CompletableFuture<Boolean> stopped = new CompletableFuture<>();
        leadership.onStop(() -> stopped.complete(true));
        return stopped;
    }

    private static Leadership lead(Quorate client, Setup setup) {
        LeaderLatch latch = client.leaderLatch(NAME);
        latch.start();
        return setup.await(latch.awaitAsync());
    }

    private static LeaderElection.Builder election() {
        return LeaderElection.builder(NAME).asyncTask(HandleTable::untilStopped);
    }

    private static ScheduledJob.Builder job() {
        return ScheduledJob.builder(NAME, YEARLY)
                .asyncTask(HandleTable::untilStopped)
                .closeTimeout(BRIEFLY);
    }

    private static JobRun run(Setup setup) {
        CompletableFuture<JobRun> begun = new CompletableFuture<>();
        ScheduledJob job = job().asyncTask(run -> {
                    begun.complete(run);
                    return untilStopped(run);
                })
                .build(setup.client());
        job.start();
        setup.present(job::leadership);
        setup.await(job.runNowAsync());
        return setup.await(begun);
    }

    private static ShardOwner.Builder owner() {
        return ShardOwner.builder(NAME, 1).asyncTask(HandleTable::untilStopped);
    }

    private static Shard shard(Quorate client, Setup setup) {
        ShardOwner owner = owner().build(client);
        owner.start();
        return setup.present(() -> owner.shard(0));
    }

    static ServiceRegistration.Builder registration() {
        return ServiceRegistration.builder(NAME, ENDPOINT).drainTime(Duration.ZERO);
    }

    private static TaskLease task(Setup setup) {
        TaskQueue queue = TaskQueue.builder(NAME).build(setup.client());
        setup.await(queue.putAsync(Bytes.EMPTY));
        return setup.await(queue.takeAsync());
    }

    private static Arrival arrival(Setup setup) {
        CompletableFuture<Arrival> other =
                DistributedBarrier.of(setup.other(), NAME, 2).enterAsync(LONG);
        Arrival own = setup.await(DistributedBarrier.of(setup.client(), NAME, 2).enterAsync(LONG));
        setup.await(other);
        return own;
    }

    private static void publish(Setup setup, String limit) {
        setup.await(setup.other()
                .configPublisher(NAME)
                .publishAsync(ConfigUpdate.create().set("limit", limit).force()));
    }
}
