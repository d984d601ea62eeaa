package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Admin.Kind;
import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.barrier.DistributedBarrier;
import io.quorate.barrier.DistributedCountDownLatch;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.config.ConfigUpdate;
import io.quorate.discovery.Endpoint;
import io.quorate.discovery.ServiceRegistration;
import io.quorate.embedded.internal.session.Environment;
import io.quorate.embedded.internal.tree.txn.LimitKind;
import io.quorate.embedded.internal.tree.txn.TreeLimits;
import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import io.quorate.leader.LeaderLatch;
import io.quorate.lease.LockLease;
import io.quorate.lock.DistributedSemaphore;
import io.quorate.queue.TaskQueue;
import io.quorate.recipe.RecipeHandle;
import io.quorate.shard.ShardOwner;
import io.quorate.spi.SessionOptions;
import io.quorate.support.Full;
import io.quorate.value.ValueCodec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** An application that has reached a limit of the engine gets back with the calls of its recipes. */
final class WayOutTest {

    private static final Duration MAX_WAIT = Duration.ofSeconds(30);
    private static final Bytes SMALL = Bytes.utf8("task");
    private static final Bytes LARGE = Bytes.of(new byte[1_500]);
    private static final String TEXT = "x".repeat(1_000);

    private static final Set<Kind> WITH_TICKETS = Set.of(
            Kind.LOCK,
            Kind.READ_WRITE_LOCK,
            Kind.LEADERSHIP,
            Kind.GROUP,
            Kind.BARRIER,
            Kind.JOB,
            Kind.SHARDS,
            Kind.SERVICE);

    private interface Use {
        Object begin(Quorate client, String name) throws Exception;
    }

    private interface Step {
        void run(Quorate client, int number) throws Exception;
    }

    /** A way to use up a limit one step at a time, and to take each step back. */
    private record Row(String name, Step add, Step remove, boolean isSlow) {
        Row(String name, Step add, Step remove) {
            this(name, add, remove, false);
        }

        @Override
        public String toString() {
            return name;
        }
    }

    private final List<AutoCloseable> opened = new ArrayList<>();

    /** Does not compile if a limit has no row. */
    private static List<Row> rows(LimitKind limit) {
        return switch (limit) {
            case TOTAL_BYTES ->
                Stream.concat(rowsOf(kind -> true).stream(), Stream.of(values()))
                        .toList();
            case NODES -> rowsOf(kind -> true);
            // A queue is full long before this limit: see fullQueueLeavesRoomForTheTicketsOfConsumers.
            // The audit records of overrides would reach the small limit of this test, but never the real one.
            case CHILDREN -> rowsOf(kind -> kind != Kind.TASK_QUEUE && kind != Kind.CIRCUIT_BREAKER);
            case EPHEMERALS, EPHEMERAL_PATH_BYTES -> rowsOf(WITH_TICKETS::contains);
            // See closedClientMakesRoomForANewOne: at this limit, there is no new client.
            case SESSIONS -> List.of();
            // These limit a single request, so nothing accumulates.
            case DATA_BYTES, COMMIT_SIZE, TXN_BYTES, KEY_BYTES, SEGMENT_BYTES, KEY_DEPTH -> List.of();
            // These limit the requests in flight, which end without a further call.
            case RESULTS, WAITING_BYTES -> List.of();
        };
    }

    private static List<Row> rowsOf(Predicate<Kind> filter) {
        return Stream.of(Kind.values())
                .filter(filter)
                .flatMap(WayOutTest::recipeRows)
                .toList();
    }

    /** Does not compile if a recipe has no row. */
    private static Stream<Row> recipeRows(Kind kind) {
        return switch (kind) {
            case TASK_QUEUE -> Stream.of(tasks(SMALL), tasks(LARGE), deletedTasks());
            case CONFIG -> Stream.of(configs());
            case LATCH -> Stream.of(latches());
            case LOCK -> Stream.of(locks());
            case CIRCUIT_BREAKER -> Stream.of(breakers());
            case READ_WRITE_LOCK ->
                names(
                        kind,
                        (client, name) -> client.readWriteLock(name).readLock().acquire(MAX_WAIT));
            case SEMAPHORE ->
                names(kind, (client, name) -> {
                    client.semaphore(name, 1).setPermits(2);
                    return name;
                });
            case ATOMIC_LONG ->
                names(kind, (client, name) -> client.atomicLong(name).addAndGet(1));
            case ATOMIC_VALUE ->
                names(
                        kind,
                        (client, name) ->
                                client.atomicValue(name, ValueCodec.text(), "").updateAndGet(old -> TEXT));
            case ID_GENERATOR ->
                names(kind, (client, name) -> client.idGenerator(name).next());
            case BARRIER ->
                names(
                        kind,
                        (client, name) -> DistributedBarrier.of(client, name, 1).enter(MAX_WAIT));
            case GROUP ->
                names(
                        kind,
                        (client, name) -> working(
                                client.joinGroup(name, SMALL), it -> it.joined().isPresent()));
            case SERVICE -> names(kind, WayOutTest::register);
            case LEADERSHIP -> names(kind, WayOutTest::lead);
            case JOB -> names(kind, WayOutTest::schedule);
            case SHARDS -> names(kind, WayOutTest::serve);
        };
    }

    /** Returns a row that uses a new name in each step, and later closes and deletes it. */
    private static Stream<Row> names(Kind kind, Use use) {
        // Long names reach the limits in fewer steps.
        String prefix = "n".repeat(200);
        List<Object> handles = new ArrayList<>();
        List<CompletableFuture<?>> deletions = new ArrayList<>();

        return Stream.of(new Row(
                kind.name(),
                (client, n) -> handles.add(use.begin(client, prefix + handles.size())),
                (client, n) -> {
                    if (handles.get(n) instanceof RecipeHandle recipe) {
                        recipe.closeAsync().get();
                    } else if (handles.get(n) instanceof LockLease lease) {
                        lease.closeAsync().get();
                    }
                    // The deletion of a job waits for its instances, so the waits overlap.
                    deletions.add(client.admin().deleteAsync(kind, prefix + n));
                    if (kind != Kind.JOB || deletions.size() == 20 || n == handles.size() - 1) {
                        deletions.forEach(CompletableFuture::join);
                        deletions.clear();
                    }
                },
                true));
    }

    /** Waits until a recipe works, or throws the failure that it reports. */
    private static <T extends RecipeHandle> T working(T recipe, Predicate<T> works) throws Exception {
        Optional<Throwable> failure = Awaitility.await(recipe + " works or reports a failure")
                .atMost(MAX_WAIT)
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .until(recipe::lastFailure, last -> last.isPresent() || works.test(recipe));
        if (failure.isPresent()) {
            recipe.closeAsync().get();
            throw new IllegalStateException(failure.get());
        }
        return recipe;
    }

    private static RecipeHandle register(Quorate client, String name) throws Exception {
        return working(
                ServiceRegistration.builder(name, new Endpoint("localhost", 80))
                        .drainTime(Duration.ZERO)
                        .start(client),
                it -> it.registered().isPresent());
    }

    private static RecipeHandle lead(Quorate client, String name) throws Exception {
        LeaderLatch latch = client.leaderLatch(name);
        latch.start();
        return working(latch, LeaderLatch::hasLeadership);
    }

    private static RecipeHandle schedule(Quorate client, String name) throws Exception {
        ScheduledJob job = ScheduledJob.builder(name, Schedule.every(Duration.ofDays(1)))
                .clock(() -> Instant.ofEpochSecond(1))
                .task(run -> {})
                .build(client);
        job.start();
        return working(job, it -> it.viewAsync().join().nextDueAt().isPresent());
    }

    private static RecipeHandle serve(Quorate client, String name) throws Exception {
        ShardOwner owner = ShardOwner.builder(name, 1)
                .task(shard -> new CompletableFuture<>().get())
                .build(client);
        owner.start();
        return working(owner, it -> !it.shards().isEmpty());
    }

    private static Row breakers() {
        CircuitBreaker.ManualOverride open = CircuitBreaker.ManualOverride.forcedOpen("a test", Duration.ofDays(1));
        return new Row(
                "breakers",
                (client, n) -> client.circuitBreaker("b" + n).override(open),
                (client, n) -> client.circuitBreaker("b" + n).clearOverride());
    }

    static Stream<Arguments> quickCases() {
        return cases(row -> !row.isSlow());
    }

    static Stream<Arguments> slowCases() {
        return cases(Row::isSlow);
    }

    private static Stream<Arguments> cases(Predicate<Row> filter) {
        return Stream.of(LimitKind.values())
                .flatMap(limit -> rows(limit).stream().filter(filter).map(row -> Arguments.of(limit, row)));
    }

    private static TaskQueue queue(Quorate client) {
        return TaskQueue.builder("work").build(client);
    }

    private static Row tasks(Bytes payload) {
        return new Row(
                "tasks of " + payload.size() + " bytes",
                (client, n) -> queue(client).put(payload),
                (client, n) -> {
                    if (n == 0) {
                        queue(client).take(MAX_WAIT).release();
                    }
                    queue(client).take(MAX_WAIT).done();
                });
    }

    private static Row deletedTasks() {
        return new Row("deleted tasks", (client, n) -> queue(client).put(LARGE), (client, n) -> {
            TaskQueue queue = queue(client);
            assertThat(queue.delete(queue.view().waiting().get(0))).isTrue();
        });
    }

    private static Row configs() {
        return new Row(
                "configurations",
                (client, n) -> client.configPublisher("c" + n)
                        .publish(ConfigUpdate.create().set("key", TEXT)),
                (client, n) ->
                        assertThat(client.configPublisher("c" + n).delete()).isTrue());
    }

    private static Row latches() {
        return new Row(
                "latches",
                (client, n) -> DistributedCountDownLatch.of(client, "l" + n, 2).countDown("part"),
                (client, n) -> DistributedCountDownLatch.of(client, "l" + n, 2).reset());
    }

    private static Row values() {
        return new Row(
                "values",
                (client, n) ->
                        client.atomicValue("v" + n, ValueCodec.text(), "").updateAndGet(old -> TEXT),
                (client, n) ->
                        client.atomicValue("v" + n, ValueCodec.text(), "").updateAndGet(old -> ""));
    }

    private static Row locks() {
        List<LockLease> held = new ArrayList<>();
        return new Row(
                "locks",
                (client, n) -> held.add(client.lock("l" + n).acquire(MAX_WAIT)),
                (client, n) -> held.get(n).closeAsync().get());
    }

    @Full
    @ParameterizedTest
    @MethodSource("slowCases")
    void deletedNamesMakeRoomForANewOne(LimitKind limit, Row row) throws Exception {
        newClientTakesBackWhatFilledALimit(limit, row);
    }

    @ParameterizedTest
    @MethodSource("quickCases")
    void newClientTakesBackWhatFilledALimit(LimitKind limit, Row row) throws Exception {
        EmbeddedEnsemble ensemble = start(limit);
        Quorate first = open(ensemble);
        int steps = fill(limit, first, row.add());
        if (limit == LimitKind.NODES || limit == LimitKind.TOTAL_BYTES) {
            fillWithEmptyEntries(limit, first);
        }

        Quorate second = open(ensemble);
        for (int n = 0; n < steps; n++) {
            row.remove().run(n % 2 == 0 ? second : first, n);
        }

        assertThat(steps).isPositive();
        row.add().run(first, 0);
    }

    @ParameterizedTest
    @EnumSource(names = {"NODES", "TOTAL_BYTES"})
    void recipesWorkWhileDataFillsTheState(LimitKind limit) throws Exception {
        EmbeddedEnsemble ensemble = start(limit);
        Quorate first = open(ensemble);
        first.atomicLong("counter").addAndGet(9);
        long id = first.idGenerator("ids").next();
        DistributedSemaphore.builder("pool", 1).build(first).acquire(MAX_WAIT).close();
        fillWithEmptyEntries(limit, first);

        Quorate second = open(ensemble);
        assertThat(second.atomicLong("counter").addAndGet(991)).isEqualTo(1_000);
        second.lock("lock").acquire(MAX_WAIT).close();
        second.semaphore("pool", 1).acquire(MAX_WAIT).close();
        assertThat(second.idGenerator("ids").next()).isGreaterThan(id);
    }

    @Test
    void fullQueueLeavesRoomForTheTicketsOfConsumers() {
        // Tasks and tickets have the same parent.
        assertThat(TaskQueue.MAX_TASKS + TreeLimits.DEFAULT.sessions()).isLessThan(TreeLimits.DEFAULT.children() / 2);
    }

    @Test
    void valueThatGrowsInSmallStepsLeavesRoomForConsumers() throws Exception {
        EmbeddedEnsemble ensemble = start(LimitKind.TOTAL_BYTES);
        Quorate first = open(ensemble);
        Step append =
                (client, n) -> client.atomicValue("v", ValueCodec.text(), "").updateAndGet(old -> old + "x".repeat(20));
        append.run(first, 0);
        fill(LimitKind.TOTAL_BYTES, first, tasks(LARGE).add());
        fill(LimitKind.TOTAL_BYTES, first, append);

        queue(open(ensemble)).take(MAX_WAIT).done();
    }

    @Test
    void closedClientMakesRoomForANewOne() throws Exception {
        EmbeddedEnsemble ensemble = start(LimitKind.SESSIONS);
        Quorate first = open(ensemble);
        fill(
                LimitKind.SESSIONS,
                first,
                (client, n) -> ensemble.backend()
                        .open(SessionOptions.builder("other").build())
                        .get());

        first.closeAsync().get();

        open(ensemble).lock("lock").acquire(MAX_WAIT).close();
    }

    /** Repeats a step until the engine refuses it at the limit, and returns the number of successful steps. */
    private static int fill(LimitKind limit, Quorate client, Step step) {
        AtomicInteger steps = new AtomicInteger();
        assertThatThrownBy(() -> {
                    while (steps.get() < 1_000) {
                        step.run(client, steps.get());
                        steps.incrementAndGet();
                    }
                })
                .hasMessageContaining(limit == LimitKind.SESSIONS ? "opens no more sessions" : limit.what());
        return steps.get();
    }

    private static void fillWithEmptyEntries(LimitKind limit, Quorate writer) {
        fill(
                limit,
                writer,
                (client, n) -> client.commit(
                        Commit.builder().create(Key.of("/" + n), null).build()));
    }

    private EmbeddedEnsemble start(LimitKind small) {
        TreeLimits usual = TreeLimits.DEFAULT;
        TreeLimits limits = new TreeLimits(
                usual.dataBytes(),
                usual.commitSize(),
                usual.txnBytes(),
                small == LimitKind.CHILDREN ? 20 : usual.children(),
                small == LimitKind.NODES ? 192 : usual.nodes(),
                small == LimitKind.TOTAL_BYTES ? 96_000 : usual.totalBytes(),
                small == LimitKind.SESSIONS ? 4 : usual.sessions(),
                small == LimitKind.EPHEMERALS ? 10 : usual.ephemerals(),
                small == LimitKind.EPHEMERAL_PATH_BYTES ? 1_000 : usual.ephemeralPathBytes(),
                usual.results());
        Environment environment = new Environment() {
            @Override
            public TreeLimits treeLimits() {
                return limits;
            }
        };
        EmbeddedEnsemble ensemble =
                EmbeddedEnsemble.of(EnsembleOptions.builder(1).build(), (plain, controls) -> environment);
        opened.add(ensemble);
        return ensemble.start();
    }

    private Quorate open(EmbeddedEnsemble ensemble) throws InterruptedException {
        Quorate client = Quorate.open(ensemble.backend());
        opened.add(0, client);
        return client;
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }
}
