package io.quorate.recipes.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Admin.Catalog;
import io.quorate.Admin.Kind;
import io.quorate.Bytes;
import io.quorate.Quorate;
import io.quorate.SessionId;
import io.quorate.Watcher;
import io.quorate.barrier.Arrival;
import io.quorate.barrier.DistributedBarrier;
import io.quorate.barrier.DistributedCountDownLatch;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import io.quorate.config.ConfigCodec;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigPublisher.Status.Instance;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.discovery.Endpoint;
import io.quorate.discovery.ServiceRegistration;
import io.quorate.group.GroupSnapshot;
import io.quorate.group.Membership;
import io.quorate.job.JobSnapshot;
import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import io.quorate.lease.Contender;
import io.quorate.lease.LockLease;
import io.quorate.lease.QueueView;
import io.quorate.queue.TaskQueue;
import io.quorate.shard.Shard;
import io.quorate.shard.ShardMap;
import io.quorate.shard.ShardOwner;
import io.quorate.spi.OpenSession;
import io.quorate.spi.TicketName;
import io.quorate.testing.RecipeContract;
import io.quorate.value.ValueCodec;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * The contract of {@link io.quorate.Admin#catalog()}. A backend's test module extends this class and supplies a
 * fixture.
 */
public abstract class CatalogContract extends RecipeContract {

    private static final Duration LONG = Duration.ofMinutes(5);

    /** Uses each recipe under a name that says which it is. */
    @Test
    void catalogHasTheNameOfEveryRecipe() {
        Quorate client = open("a");
        client.lock("shop/lock").acquireAsync();
        client.readWriteLock("shop/read_write_lock").readLock().acquireAsync();
        client.semaphore("shop/semaphore", 1).acquireAsync();
        client.leaderLatch("shop/leadership").start();
        client.joinGroup("shop/group", Bytes.EMPTY);
        ScheduledJob.builder("shop/job", Schedule.every(LONG))
                .asyncTask(run -> CompletableFuture.completedFuture(null))
                .build(client)
                .start();
        ShardOwner.builder("shop/shards", 1)
                .asyncTask(CatalogContract::serve)
                .build(client)
                .start();
        ServiceRegistration.builder("shop/service", new Endpoint("localhost", 1))
                .drainTime(Duration.ZERO)
                .start(client);
        CompletableFuture<Arrival> arrival =
                DistributedBarrier.of(client, "shop/barrier", 2).enterAsync(LONG);
        await(TaskQueue.builder("shop/task_queue").build(client).putAsync(Bytes.EMPTY));
        await(DistributedCountDownLatch.of(client, "shop/latch", 2).countDownAsync("part"));
        await(client.atomicLong("shop/atomic_long").addAndGetAsync(1));
        await(client.atomicValue("shop/atomic_value", ValueCodec.text(), "").updateAndGetAsync(value -> "x"));
        await(client.idGenerator("shop/id_generator").nextAsync());
        await(client.configPublisher("shop/config")
                .publishAsync(ConfigUpdate.create().set("key", "value")));
        await(client.circuitBreaker("shop/circuit_breaker")
                .overrideAsync(new ManualOverride(ManualOverride.Mode.FORCED_OPEN, "a test", LONG)));

        Map<Kind, SortedSet<String>> expected = Arrays.stream(Kind.values())
                .collect(Collectors.toMap(
                        Function.identity(),
                        kind -> new TreeSet<>(List.of("shop/" + kind.name().toLowerCase(Locale.ROOT)))));
        eventually(() -> await(client.admin().catalogAsync()).names().equals(expected), "the catalog has every name");
        assertThat(await(client.admin().catalogAsync()).isComplete()).isTrue();
        arrival.cancel(false);
    }

    @Test
    void watcherFollowsHoldersAndWaitersOfAllQueues() {
        Quorate a = open("a");
        Quorate b = open("b");
        Quorate operator = open("operator");
        Watcher<SortedMap<String, QueueView>> locks = operator.admin().watchQueues(Kind.LOCK);
        Watcher<SortedMap<String, QueueView>> shared = operator.admin().watchQueues(Kind.READ_WRITE_LOCK);
        Watcher<SortedMap<String, QueueView>> semaphores = operator.admin().watchQueues(Kind.SEMAPHORE);
        Watcher<SortedMap<String, QueueView>> leaderships = operator.admin().watchQueues(Kind.LEADERSHIP);

        LockLease lease = await(a.lock("shop/1").acquireAsync());
        CompletableFuture<LockLease> next = b.lock("shop/1").acquireAsync();
        await(a.readWriteLock("prices").readLock().acquireAsync());
        await(b.readWriteLock("prices").readLock().acquireAsync());
        await(a.semaphore("printers", 1).acquireAsync());
        CompletableFuture<LockLease> second = b.semaphore("printers", 1).acquireAsync();
        a.leaderLatch("reports").start();

        eventually(() -> owners(locks, "shop/1").equals("[a][b]"), "a holds it, and b waits");
        eventually(() -> owners(shared, "prices").equals("[a, b][]"), "both read");
        eventually(() -> owners(semaphores, "printers").equals("[a][b]"), "there is one permit");
        eventually(() -> owners(leaderships, "reports").equals("[a][]"), "a leads");

        lease.close();
        await(b.semaphore("printers", 1).setPermitsAsync(2));
        eventually(() -> owners(locks, "shop/1").equals("[b][]"), "b holds it");
        eventually(() -> owners(semaphores, "printers").equals("[a, b][]"), "there are two permits");
        await(next).close();
        await(second).close();
        eventually(() -> locks.current().isEmpty(), "nobody uses it");
        assertThatThrownBy(() -> operator.admin().watchQueues(Kind.CONFIG))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void watchersFollowTheOtherRecipesByName() {
        Quorate a = open("a");
        Quorate operator = open("operator");
        Watcher<SortedMap<String, JobSnapshot>> jobs = operator.admin().watchJobs();
        Watcher<SortedMap<String, QueueView>> turns = operator.admin().watchQueues(Kind.JOB);
        Watcher<SortedMap<String, GroupSnapshot>> groups = operator.admin().watchGroups();
        Watcher<SortedMap<String, ShardMap>> shards = ShardOwner.watchAll(operator);
        Watcher<SortedMap<String, ConfigPublisher.Overview>> configs =
                operator.admin().watchConfigs();
        Watcher<SortedMap<String, List<Instance>>> instances = operator.admin().watchConfigInstances();

        ScheduledJob.builder("shop/report", Schedule.every(LONG))
                .asyncTask(run -> CompletableFuture.completedFuture(null))
                .build(a)
                .start();
        Membership member = a.joinGroup("shop/workers", Bytes.EMPTY);
        ShardOwner.builder("shop/carts", 2)
                .asyncTask(CatalogContract::serve)
                .build(a)
                .start();
        long revision = await(a.configPublisher("shop/limits")
                        .publishAsync(ConfigUpdate.create().set("orders", "5")))
                .revision();
        ConfigWatcher.builder("shop/limits", ConfigCodec.raw()).start(a);

        eventually(
                () -> state(jobs, "shop/report").flatMap(JobSnapshot::nextDueAt).isPresent(), "the job is due");
        eventually(() -> owners(turns, "shop/report").equals("[a][]"), "it is the turn of a");
        eventually(() -> state(groups, "shop/workers").isPresent(), "the group has a member");
        eventually(
                () -> state(shards, "shop/carts")
                        .filter(map -> map.size() == 2 && map.owners().stream().allMatch(Optional::isPresent))
                        .isPresent(),
                "both shards have an owner");
        eventually(
                () -> state(configs, "shop/limits")
                        .map(ConfigPublisher.Overview::revision)
                        .equals(Optional.of(revision)),
                "the configuration is listed");
        eventually(
                () -> state(instances, "shop/limits")
                        .filter(all -> all.size() == 1 && all.get(0).revision() == revision)
                        .isPresent(),
                "a runs it");

        member.close();
        eventually(() -> groups.current().isEmpty(), "the group has no member");
    }

    private static <T> Optional<T> state(Watcher<SortedMap<String, T>> watcher, String name) {
        return watcher.isConnected() ? Optional.ofNullable(watcher.current().get(name)) : Optional.empty();
    }

    private static String owners(Watcher<SortedMap<String, QueueView>> watcher, String name) {
        QueueView view = watcher.isConnected() ? watcher.current().get(name) : null;
        return view == null
                ? ""
                : view.holders().stream().map(Contender::owner).toList().toString()
                        + view.waiters().stream().map(Contender::owner).toList();
    }

    @Test
    void sessionsAreListedWithTheirOwnersAndEntries() {
        Quorate ana = open("ana");
        LockLease lease = await(ana.lock("shop/1").acquireAsync());
        Quorate operator = openLazily("operator");

        OpenSession found = await(operator.admin().sessionsAsync()).stream()
                .filter(session -> session.id().equals(session(ana).id()))
                .findFirst()
                .orElseThrow();

        assertThat(found.owner()).contains("ana");
        assertThat(found.entries()).containsExactly(lease.guard().key());
        found.timeout()
                .ifPresent(timeout ->
                        assertThat(timeout).isEqualTo(session(ana).options().timeout()));
    }

    /** A stuck process keeps its session, and with it all that it holds. */
    @Test
    void operatorEndsASessionUnlessTheBackendRefuses() {
        Quorate ana = open("ana");
        LockLease lease = await(ana.lock("shop/1").acquireAsync());
        Quorate operator = openLazily("operator");

        CompletableFuture<Void> end =
                operator.admin().endSessionAsync(session(ana).id());
        try {
            await(end);
        } catch (UnsupportedOperationException e) {
            assertThat(e).hasMessageContaining("evict");
            assertThat(lease.isHeld()).isTrue();
            return;
        }

        await(operator.lock("shop/1").acquireAsync()).close();
        eventually(() -> !lease.isHeld(), "ana knows that she has lost the lock");
        await(ana.lock("shop/2").acquireAsync()).close();
        await(operator.admin().endSessionAsync(new SessionId(Long.MAX_VALUE)));
    }

    @Test
    void namesAreListedAsTheyWereGiven() {
        Quorate client = open("a");
        String ticket = new TicketName("x", "0".repeat(32), 0).toString();
        List<String> names = List.of("a", "a/b", "a/b/c", "a~", "~0", "a~1/~", "Größe 7", ticket, "a/" + ticket + "/c");
        names.forEach(name -> await(client.atomicLong(name).addAndGetAsync(1)));

        Catalog catalog = await(client.admin().catalogAsync());

        assertThat(catalog.names(Kind.ATOMIC_LONG)).containsExactlyInAnyOrderElementsOf(names);
        assertThat(catalog.names(Kind.LOCK)).isEmpty();
    }

    /**
     * Serves a shard until it is to stop. A body that ends at once would give the shard back, and get it again later.
     */
    private static CompletableFuture<Void> serve(Shard shard) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        shard.onStop(() -> ended.complete(null));
        return ended;
    }
}
