package io.quorate.benchmarks;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreakerOptions;
import io.quorate.config.ConfigEntries;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import io.quorate.leader.LeaderLatch;
import io.quorate.lease.Acquirable;
import io.quorate.lease.LockLease;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The cases of {@link Growth}. Each does work in proportion to its size {@code n}. */
final class GrowthCases {

    /** The work of a case. */
    @FunctionalInterface
    interface Body {
        void run(GrowthRun run, Quorate quorate, int n) throws Exception;
    }

    /** A case with its smaller size on each backend. It skips a backend whose size is 0. */
    record Case(String name, int embedded, int serve, int zooKeeper, int postgres, Body body) {

        int size(GrowthBackend.Kind kind) {
            return switch (kind) {
                case EMBEDDED -> embedded;
                case SERVE -> serve;
                case ZOOKEEPER -> zooKeeper;
                case POSTGRES -> postgres;
            };
        }
    }

    /** A configuration with a map of records. */
    public record Tenants(Map<String, Tenant> tenants) {}

    /** An entry of {@link Tenants}. */
    public record Tenant(int limit) {}

    /** A step of a loop. */
    @FunctionalInterface
    private interface Step {
        void run(int i) throws Exception;
    }

    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final Key DATA = Key.of("/data");
    private static final CompletableFuture<String> DONE = CompletableFuture.completedFuture("done");

    static final List<Case> ALL = List.of(
            // The sizes are those on the embedded quorum, quorate serve, ZooKeeper and PostgreSQL.
            // N lies above the thresholds up to which a step gets dearer, such as the 20 revisions of a history.
            // The commands come first, because they survey the namespaces that earlier runs have left.
            new Case("command-apply", 0, 1_000, 0, 1_000, GrowthCases::commandApply),
            new Case("command-history", 0, 5, 5, 5, GrowthCases::commandHistory),
            new Case("command-who", 0, 100, 100, 50, GrowthCases::commandWho),
            new Case("command-lists", 0, 0, 20, 10, GrowthCases::commandLists),
            new Case("command-backup", 0, 70, 70, 70, GrowthCases::commandBackup),
            new Case("lock-cycles", 2_000, 50, 50, 30, GrowthCases::lockCycles),
            new Case("lock-names", 1_000, 200, 200, 100, (run, q, n) -> holdAtOnce(n, i -> q.lock("name-" + i))),
            new Case("lock-waiters", 1_000, 50, 50, 30, (run, q, n) -> takeInTurn(n, q.lock("one"))),
            new Case("multi-lock", 100, 0, 100, 0, GrowthCases::multiLock),
            new Case("read-locks", 1_000, 100, 100, 200, GrowthCases::readLocks),
            new Case("readers-and-writers", 500, 0, 40, 30, GrowthCases::readersAndWriters),
            new Case("semaphore-admits", 1_000, 0, 1_000, 100, GrowthCases::semaphoreAdmits),
            new Case("semaphore-waiters", 500, 0, 50, 30, (run, q, n) -> takeInTurn(n, q.semaphore("few", 5))),
            new Case("latch-names", 500, 0, 100, 50, GrowthCases::latchNames),
            new Case("latch-candidates", 300, 0, 30, 20, GrowthCases::latchCandidates),
            new Case("elections", 50, 0, 30, 0, GrowthCases::elections),
            new Case("jobs", 100, 0, 30, 20, GrowthCases::jobs),
            // ZooKeeper's client reads a watched subtree of up to 256 entries as a whole, for each change.
            new Case("group-members", 1_000, 0, 150, 30, GrowthCases::groupMembers),
            new Case("breakers", 300, 0, 50, 30, GrowthCases::breakers),
            new Case("breaker-window", 50_000, 0, 0, 0, GrowthCases::breakerWindow),
            new Case("update-async", 1_000, 0, 50, 30, GrowthCases::updateAsync),
            new Case("update-threads", 20, 0, 20, 20, GrowthCases::updateThreads),
            new Case("add-async", 1_000, 0, 100, 100, GrowthCases::addAsync),
            new Case("ids", 20_000, 0, 5_000, 0, GrowthCases::ids),
            new Case("get-async", 200, 200, 1_000, 50, GrowthCases::getAsync),
            new Case("create-async", 1_000, 100, 100, 100, GrowthCases::createAsync),
            new Case("overwrite-async", 1_000, 100, 100, 100, GrowthCases::overwriteAsync),
            new Case("children", 2_000, 300, 300, 300, GrowthCases::children),
            new Case("watch-load", 200, 70, 70, 70, GrowthCases::watchLoad),
            new Case("watch-changes", 1_000, 0, 100, 50, GrowthCases::watchChanges),
            new Case("config-set", 1_000, 0, 0, 0, GrowthCases::configSet),
            new Case("config-binding", 500, 0, 0, 0, GrowthCases::configBinding),
            new Case("config-too-large", 400, 0, 0, 0, GrowthCases::configTooLarge),
            new Case("config-history", 15, 10, 15, 10, GrowthCases::configHistory),
            new Case("config-watchers", 100, 0, 20, 10, GrowthCases::configWatchers),
            new Case("config-names", 200, 0, 20, 10, GrowthCases::configNames),
            new Case("publish-async", 100, 0, 60, 60, GrowthCases::publishAsync));

    private GrowthCases() {}

    private static void lockCycles(GrowthRun run, Quorate quorate, int n) throws Exception {
        repeat(n, i -> quorate.lock("name-" + i).acquire().close());
    }

    private static void multiLock(GrowthRun run, Quorate quorate, int n) throws Exception {
        List<String> names = IntStream.range(0, n).mapToObj(i -> "name-" + i).toList();
        run.mayBeRefused(() -> quorate.multiLock(names).acquire());
    }

    /** Takes the locks one after another, and holds all. */
    private static void readLocks(GrowthRun run, Quorate quorate, int n) throws Exception {
        List<LockLease> leases = new ArrayList<>();
        repeat(n, i -> leases.add(quorate.readWriteLock("one").readLock().acquire()));
        atOnce(n, i -> leases.get(i).closeAsync());
    }

    private static void readersAndWriters(GrowthRun run, Quorate quorate, int n) throws Exception {
        var lock = quorate.readWriteLock("one");
        atOnce(n, i -> (i % 10 == 0 ? lock.writeLock() : lock.readLock()).callAsync(lease -> DONE));
    }

    /** All waiters queue behind one holder of all permits, and are admitted together. */
    private static void semaphoreAdmits(GrowthRun run, Quorate quorate, int n) throws Exception {
        var semaphore = quorate.semaphore("many", n);
        LockLease all = semaphore.withPermits(n).acquire();
        CountDownLatch admitted = new CountDownLatch(n);
        CompletableFuture<String> release = new CompletableFuture<>();
        CompletableFuture<Void> ended = all(
                n,
                i -> semaphore.callAsync(lease -> {
                    admitted.countDown();
                    return release;
                }));
        // This lock is granted after the backend has received the requests before it.
        quorate.lock("after").acquire().close();
        all.close();
        admitted.await();
        release.complete("done");
        ended.get();
    }

    private static void latchNames(GrowthRun run, Quorate quorate, int n) throws Exception {
        List<LeaderLatch> latches = latches(n, i -> quorate.leaderLatch("name-" + i));
        atOnce(n, i -> latches.get(i).awaitAsync());
        atOnce(n, i -> latches.get(i).closeAsync());
    }

    /** Each candidate leads once. */
    private static void latchCandidates(GrowthRun run, Quorate quorate, int n) throws Exception {
        List<LeaderLatch> latches = latches(n, i -> quorate.leaderLatch("one"));
        atOnce(
                n,
                i -> latches.get(i)
                        .awaitAsync()
                        .thenCompose(term -> latches.get(i).closeAsync()));
    }

    private static void elections(GrowthRun run, Quorate quorate, int n) throws Exception {
        CountDownLatch elected = new CountDownLatch(n);
        repeat(
                n,
                i -> quorate.startElection("name-" + i, term -> {
                    elected.countDown();
                    new CountDownLatch(1).await();
                }));
        elected.await();
    }

    /** Starts the jobs, and runs each once. */
    private static void jobs(GrowthRun run, Quorate quorate, int n) throws Exception {
        CountDownLatch ran = new CountDownLatch(n);
        List<ScheduledJob> jobs = new ArrayList<>();
        Schedule rarely = Schedule.every(Duration.ofDays(365));
        repeat(n, i -> jobs.add(quorate.startJob("name-" + i, rarely, due -> ran.countDown())));
        repeat(n, i -> jobs.get(i).runNow());
        ran.await();
    }

    /** One watcher sees the members join one after another. */
    private static void groupMembers(GrowthRun run, Quorate quorate, int n) throws Exception {
        var watcher = quorate.watchGroup("one");
        repeat(n, i -> quorate.joinGroup("one", Bytes.utf8("member-" + i)).await(WAIT));
        watcher.await(group -> group.size() == n, WAIT);
    }

    /** Each breaker opens and fails its first trial, after which it shares its trials through the backend. */
    private static void breakers(GrowthRun run, Quorate quorate, int n) throws Exception {
        repeat(n, i -> {
            CircuitBreaker breaker = quorate.circuitBreaker("name-" + i);
            failCalls(breaker);
            breaker.transitionTo(CircuitBreaker.State.HALF_OPEN);
            failCalls(breaker);
            // The breaker does not wait for the backend, so this write sets the pace.
            quorate.atomicLong("pace").addAndGet(1);
        });
    }

    private static void breakerWindow(GrowthRun run, Quorate quorate, int n) throws Exception {
        CircuitBreaker breaker = CircuitBreaker.of(
                quorate,
                "one",
                CircuitBreakerOptions.builder()
                        .slidingWindowType(CircuitBreakerOptions.SlidingWindowType.COUNT_BASED)
                        .slidingWindowSize(n / 100)
                        .build());
        repeat(n, i -> breaker.acquirePermission().onSuccess());
    }

    private static void updateAsync(GrowthRun run, Quorate quorate, int n) throws Exception {
        atOnce(n, i -> quorate.atomicLong("one").updateAndGetAsync(value -> value + 1));
    }

    private static void updateThreads(GrowthRun run, Quorate quorate, int n) throws Exception {
        List<FutureTask<Long>> updates = new ArrayList<>();
        repeat(
                n,
                i -> updates.add(
                        new FutureTask<>(() -> quorate.atomicLong("one").updateAndGet(value -> value + 1))));
        repeat(n, i -> new Thread(updates.get(i), "growth-update-" + i).start());
        repeat(n, i -> updates.get(i).get());
    }

    private static void addAsync(GrowthRun run, Quorate quorate, int n) throws Exception {
        atOnce(n, i -> quorate.atomicLong("one").addAndGetAsync(1));
    }

    private static void ids(GrowthRun run, Quorate quorate, int n) throws Exception {
        var ids = quorate.idGenerator("one");
        atOnce(n, i -> ids.nextAsync());
    }

    private static void getAsync(GrowthRun run, Quorate quorate, int n) throws Exception {
        createEntries(quorate, 1, 100_000);
        run.start();
        atOnce(n, i -> quorate.getAsync(DATA.child("key-0")).thenAccept(entry -> {}));
    }

    private static void createAsync(GrowthRun run, Quorate quorate, int n) throws Exception {
        atOnce(
                n,
                i -> quorate.commitAsync(Commit.builder()
                        .create(DATA.child("key-" + i), Bytes.EMPTY)
                        .build()));
    }

    private static void overwriteAsync(GrowthRun run, Quorate quorate, int n) throws Exception {
        createEntries(quorate, 1, 1);
        atOnce(
                n,
                i -> quorate.commitAsync(Commit.builder()
                        .update(DATA.child("key-0"), Bytes.EMPTY)
                        .build()));
    }

    private static void children(GrowthRun run, Quorate quorate, int n) throws Exception {
        createEntries(quorate, n, 100);
        quorate.children(DATA);
    }

    /** Watches existing entries of 10 KB. */
    private static void watchLoad(GrowthRun run, Quorate quorate, int n) throws Exception {
        createEntries(quorate, n, 10_000);
        run.start();
        quorate.watch(DATA).await(entries -> entries.size() >= n, WAIT);
    }

    /** One watcher sees the entries appear one after another. */
    private static void watchChanges(GrowthRun run, Quorate quorate, int n) throws Exception {
        var watcher = quorate.watch(DATA);
        watcher.await(WAIT);
        repeat(
                n,
                i -> quorate.commit(Commit.builder()
                        .create(DATA.child("key-" + i), Bytes.EMPTY)
                        .build()));
        watcher.await(entries -> entries.containsKey(DATA.child("key-" + (n - 1))), WAIT);
    }

    private static void configSet(GrowthRun run, Quorate quorate, int n) throws Exception {
        ConfigUpdate update = ConfigUpdate.create();
        for (int i = 0; i < n; i++) {
            update = update.set("key-" + i, "value");
        }
        quorate.configPublisher("one").publish(update);
    }

    /** A watcher checks and binds a map of {@code n} records. */
    private static void configBinding(GrowthRun run, Quorate quorate, int n) throws Exception {
        quorate.configPublisher("one").publish(ConfigUpdate.create().set("tenants.t0.limit", "1"));
        var watcher = quorate.watchConfig("one", Tenants.class);
        Map<String, String> entries =
                IntStream.range(0, n).boxed().collect(Collectors.toMap(i -> "tenants.t" + i + ".limit", i -> "2"));
        quorate.configPublisher("one").publish(ConfigUpdate.replaceAll(ConfigEntries.ofText(entries)));
        watcher.await(snapshot -> snapshot.value().tenants().size() == n, WAIT);
    }

    /** Publishes {@code n} kilobytes. */
    private static void configTooLarge(GrowthRun run, Quorate quorate, int n) throws Exception {
        run.mayBeRefused(() -> quorate.configPublisher("one").publish(ConfigUpdate.document("x".repeat(1_000 * n))));
    }

    /** Publishes revisions of 100 KB and keeps all. Then rolls back, and deletes the configuration. */
    private static void configHistory(GrowthRun run, Quorate quorate, int n) throws Exception {
        var publisher = quorate.configPublisher("one");
        repeat(n, i -> publisher.publish(largeRevision(i).keepHistory(n)));
        publisher.publish(ConfigUpdate.rollbackTo(publisher.read().revision() - 1));
        publisher.delete();
    }

    /** Starts watchers of one configuration, which then check one publish. */
    private static void configWatchers(GrowthRun run, Quorate quorate, int n) throws Exception {
        quorate.configPublisher("one").publish(ConfigUpdate.create().set("key", "old"));
        List<ConfigWatcher<ConfigEntries>> watchers = new ArrayList<>();
        repeat(n, i -> watchers.add(quorate.watchConfig("one")));
        long revision = quorate.configPublisher("one")
                .publish(ConfigUpdate.create().set("key", "new"))
                .revision();
        atOnce(n, i -> watchers.get(i).awaitAsync(snapshot -> snapshot.revision() == revision));
    }

    private static void configNames(GrowthRun run, Quorate quorate, int n) throws Exception {
        atOnce(
                n,
                i -> quorate.configPublisher("name-" + i)
                        .publishAsync(ConfigUpdate.create().set("key", "value")));
        repeat(n, i -> quorate.watchConfig("name-" + i));
    }

    private static void publishAsync(GrowthRun run, Quorate quorate, int n) throws Exception {
        atOnce(
                n,
                i -> quorate.configPublisher("one")
                        .publishAsync(ConfigUpdate.create().set("key", "value-" + i)));
    }

    /** Applies two files of {@code n} keys, and shows their difference. */
    private static void commandApply(GrowthRun run, Quorate quorate, int n) throws Exception {
        Path properties = run.file("one.properties");
        Path yaml = run.file("one.yaml");
        Files.write(
                properties,
                IntStream.range(0, n).mapToObj(i -> "key" + i + "=old").toList());
        Files.write(
                yaml, IntStream.range(0, n).mapToObj(i -> "key" + i + ": new").toList());
        run.start();
        run.command("config", "apply", "one", properties, "--new");
        run.command("config", "apply", "one", yaml, "--flatten");
        run.command("config", "diff", "one", 1);
    }

    private static void commandHistory(GrowthRun run, Quorate quorate, int n) throws Exception {
        repeat(n, i -> quorate.configPublisher("one").publish(largeRevision(i).keepHistory(n)));
        run.start();
        run.command("config", "history", "one");
        run.command("config", "rollback", "one", n - 1);
    }

    /** Shows {@code n} held locks, and a lock with {@code n} readers. */
    private static void commandWho(GrowthRun run, Quorate quorate, int n) throws Exception {
        repeat(n, i -> quorate.lock("name-" + i).acquire());
        repeat(n, i -> quorate.readWriteLock("one").readLock().acquire());
        run.start();
        run.command("who");
        run.command("who", "one");
    }

    /** Lists {@code n} recipes of each kind. */
    private static void commandLists(GrowthRun run, Quorate quorate, int n) throws Exception {
        jobs(run, quorate, n);
        configNames(run, quorate, n);
        repeat(n, i -> quorate.joinGroup("name-" + i, Bytes.EMPTY).await(WAIT));
        breakers(run, quorate, n);
        run.start();
        run.command("job", "list");
        run.command("config", "list");
        run.command("breaker", "list");
        run.command("groups");
        run.command("audit");
        run.command("tree");
    }

    /** Saves and restores entries of 10 KB. */
    private static void commandBackup(GrowthRun run, Quorate quorate, int n) throws Exception {
        createEntries(quorate, n, 10_000);
        run.start();
        run.command("backup", run.file("one.backup"));
        run.commandElsewhere(
                "restore", run.file("one.backup"), "--clients-stopped", "--allow", "other-namespace,shared-backend");
    }

    private static void failCalls(CircuitBreaker breaker) {
        for (int i = 0; i < breaker.options().minimumNumberOfCalls(); i++) {
            breaker.tryAcquirePermission().ifPresent(call -> call.onError(new IllegalStateException("down")));
        }
    }

    private static ConfigUpdate largeRevision(int number) {
        return ConfigUpdate.create().set("key", number + "x".repeat(100_000));
    }

    private static List<LeaderLatch> latches(int n, IntFunction<LeaderLatch> latch) {
        List<LeaderLatch> latches = IntStream.range(0, n).mapToObj(latch).toList();
        latches.forEach(LeaderLatch::start);
        return latches;
    }

    private static void createEntries(Quorate quorate, int n, int bytes) throws InterruptedException {
        Bytes value = Bytes.of(new byte[bytes]);
        for (int first = 0; first < n; first += 50) {
            Commit.Builder commit = Commit.builder();
            for (int i = first; i < Math.min(n, first + 50); i++) {
                commit.create(DATA.child("key-" + i), value);
            }
            quorate.commit(commit.build());
        }
    }

    /** Requests the locks together, and releases them when all are held. */
    private static void holdAtOnce(int n, IntFunction<Acquirable<LockLease>> lock) throws Exception {
        List<CompletableFuture<String>> held = IntStream.range(0, n)
                .mapToObj(i -> new CompletableFuture<String>())
                .toList();
        CompletableFuture<Void> allHeld = all(n, held::get);
        atOnce(
                n,
                i -> lock.apply(i).callAsync(lease -> {
                    held.get(i).complete("held");
                    return allHeld;
                }));
    }

    private static void takeInTurn(int n, Acquirable<LockLease> lock) throws Exception {
        atOnce(n, i -> lock.callAsync(lease -> DONE));
    }

    private static void repeat(int n, Step step) throws Exception {
        for (int i = 0; i < n; i++) {
            step.run(i);
        }
    }

    private static void atOnce(int n, IntFunction<CompletableFuture<?>> call)
            throws ExecutionException, InterruptedException {
        all(n, call).get();
    }

    private static CompletableFuture<Void> all(int n, IntFunction<CompletableFuture<?>> call) {
        return CompletableFuture.allOf(IntStream.range(0, n).mapToObj(call).toArray(CompletableFuture<?>[]::new));
    }
}
