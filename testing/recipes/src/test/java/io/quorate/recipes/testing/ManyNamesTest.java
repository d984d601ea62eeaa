package io.quorate.recipes.testing;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

import io.quorate.Admin;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.Watcher;
import io.quorate.barrier.DistributedBarrier;
import io.quorate.barrier.DistributedCountDownLatch;
import io.quorate.config.ConfigCodec;
import io.quorate.config.ConfigWatcher;
import io.quorate.discovery.ServiceBalancer;
import io.quorate.lease.LockLease;
import io.quorate.lock.DistributedLock;
import io.quorate.lock.LockWatchers;
import io.quorate.queue.TaskQueue;
import io.quorate.recipe.AuditLog;
import io.quorate.recipe.ModelClients;
import io.quorate.recipes.testing.RecipeUse.Call;
import io.quorate.recipes.testing.RecipeUse.Promise;
import io.quorate.shard.ShardOwner;
import io.quorate.spi.Session;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.spi.testing.ModelService;
import io.quorate.spi.testing.VirtualEventLoop;
import io.quorate.spi.testing.VirtualTime;
import io.quorate.support.Full;
import io.quorate.support.Gate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Uses and closes each recipe under many names, and counts the remaining entries, watches, timers and objects. */
@Gate
final class ManyNamesTest extends ModelClients {

    private static final int FEW = 10;

    /** Longer than the service needs to remove an empty queue and its parents. */
    private static final Duration CLEANUP = Duration.ofSeconds(20);

    /** Longer than a client remembers an unused name. */
    private static final Duration IDLE = Duration.ofMinutes(16);

    /** The service and the trace do not belong to a client. Timers do, and are reachable through the virtual time. */
    private static final Set<String> OUTSIDE_CLIENTS = Set.of(
            ModelService.class.getName(),
            ModelService.class.getName() + "$SessionRecord",
            VirtualTime.class.getName() + "$Note");

    /** Returns how many entries a name keeps, as the page on capacity lists them. Any other use must leave none. */
    private static int lastingEntries(RecipeUse use) {
        return switch (use.label()) {
            case "job" -> 1; // the history, so that no due time runs twice
            case "shards" -> 2; // the plan, with the reservations for instances that return
            case "service" -> 2; // the mark that tells a close from a crash
            case "counter", "value" -> 1; // the value
            case "ids" -> 3; // the reservations and the floor, so that no id repeats
            case "config", "publish", "rollout" -> 4; // the revision, until the configuration is deleted
            case "countdown" -> 2; // the part, until the latch is reset
            case "put" -> 8; // the task, until it is done
            default -> 0;
        };
    }

    static Stream<Named<RecipeUse>> uses() {
        // That use leaves an override and a listener, so its breaker stays in use.
        Stream<RecipeUse> complete =
                RecipeUse.all().stream().filter(use -> !use.label().equals("breaker"));
        return Stream.concat(complete, furtherUses()).map(use -> Named.of(use.label(), use));
    }

    private static Stream<RecipeUse> furtherUses() {
        return Stream.of(
                use(
                        "healthy-breaker",
                        (client, name) -> client.circuitBreaker(name).callAsync(() -> completedFuture(1))),
                use("open-breaker", ManyNamesTest::failCalls),
                use(
                        "deleted-config",
                        (client, name) -> RecipeUse.publish(client, name)
                                .thenCompose(
                                        done -> client.configPublisher(name).deleteAsync())),
                use(
                        "reset-latch",
                        (client, name) -> latch(client, name)
                                .countDownAsync("part")
                                .thenCompose(done -> latch(client, name).resetAsync())),
                cancelled("latch", (client, name) -> latch(client, name).awaitAsync()),
                cancelled(
                        "take",
                        (client, name) -> TaskQueue.builder(name).build(client).takeAsync()),
                cancelled(
                        "barrier",
                        (client, name) -> DistributedBarrier.of(client, name, 2).enterAsync(MINUTE)),
                watched("leader", Quorate::watchLeader),
                watched("group", Quorate::watchGroup),
                watched("job", Quorate::watchJob),
                watched("shards", ShardOwner::watch),
                watched("counter", (client, name) -> client.atomicLong(name).watch()),
                watched(
                        "service",
                        (client, name) -> ServiceBalancer.builder(name).start(client)),
                watched(
                        "config",
                        (client, name) ->
                                ConfigWatcher.builder(name, ConfigCodec.raw()).start(client)));
    }

    private static RecipeUse use(String label, Call call) {
        return new RecipeUse(label, Promise.NONE, (rival, name) -> completedFuture(() -> {}), call);
    }

    /** Returns a use in which the rival begins something, and ends it a moment later. */
    private static RecipeUse briefly(String label, BiFunction<Quorate, String, Runnable> begin) {
        return new RecipeUse(
                label,
                Promise.NONE,
                (rival, name) -> completedFuture(begin.apply(rival, name)),
                (client, name) -> completedFuture(name));
    }

    private static RecipeUse cancelled(String label, Call call) {
        return briefly("cancelled-" + label, call.andThen(waiting -> () -> waiting.cancel(false)));
    }

    private static RecipeUse watched(String label, BiFunction<Quorate, String, Watcher<?>> watch) {
        return briefly("watched-" + label, watch.andThen(watcher -> watcher::close));
    }

    private static DistributedCountDownLatch latch(Quorate client, String name) {
        return DistributedCountDownLatch.of(client, name, 1);
    }

    private static CompletableFuture<?> failCalls(Quorate client, String name) {
        return CompletableFuture.allOf(Stream.generate(() -> client.circuitBreaker(name)
                        .callAsync(() -> CompletableFuture.failedFuture(refusal()))
                        .exceptionally(expected -> name))
                .limit(25)
                .toArray(CompletableFuture<?>[]::new));
    }

    @Test
    void everyKindOfRecipeHasAUse() {
        Quorate client = open("client");
        Quorate rival = open("rival");
        Set<Admin.Kind> unused = EnumSet.allOf(Admin.Kind.class);
        Runnable noteKinds = () -> {
            Admin.Catalog catalog = await(client.admin().catalogAsync());
            unused.removeIf(kind -> !catalog.names(kind).isEmpty());
        };

        // The service removes an empty queue at a random moment, so one name might not be seen.
        uses().forEach(use -> {
            run(
                    use.getPayload(),
                    client,
                    rival,
                    List.of(use.getName() + "-1", use.getName() + "-2", use.getName() + "-3"));
            noteKinds.run();
        });

        assertThat(unused).as("add a row to RecipeUse").isEmpty();
    }

    @ParameterizedTest
    @MethodSource("uses")
    void closedNamesLeaveOnlyTheirData(RecipeUse use) {
        assertNothingGrows(use, FEW);
    }

    @Full
    @ParameterizedTest
    @MethodSource("uses")
    void tenThousandClosedNamesLeaveOnlyTheirData(RecipeUse use) {
        assertNothingGrows(use, 10_000);
    }

    @Test
    void watcherOfAllLocksForgetsTheirNames() {
        Quorate client = open("client", MINUTE);
        LockWatchers.locks(client);

        assertNoObjectsRemain(round -> {
            DistributedLock lock = client.lock("tenant-" + round + "/name");
            LockLease lease = await(lock.acquireAsync());
            await(lock.requestRevocationAsync("urgent"));
            await(lease.closeAsync());
            fixture()
                    .deleteRaw(keys().stream()
                            .filter(key -> key.toString().endsWith("/~revocation"))
                            .findAny()
                            .orElseThrow());
        });
    }

    @Test
    void expiredSessionsAndAnsweredRequestsLeaveNothing() {
        Quorate client = open("client", options -> options.operationTimeout(IDLE));

        assertNoObjectsRemain(round -> {
            await(client.lock("orders").acquireAsync());
            await(client.admin().describeAsync());
            Session session = session(client);
            fixture().expire(session);
            eventually(() -> session.state().isTerminal(), "the session has expired");
        });
    }

    private void assertNoObjectsRemain(IntConsumer use) {
        use.accept(FEW);
        time().advance(CLEANUP);
        Map<String, Integer> before = objects();

        IntStream.range(0, FEW).forEach(use);
        time().advance(CLEANUP);

        // The virtual time remembers the event loop of each session.
        assertThat(growthSince(before).keySet())
                .filteredOn(type -> type.startsWith("io.quorate."))
                .isSubsetOf(VirtualEventLoop.class.getName());
    }

    private Map<String, Integer> growthSince(Map<String, Integer> before) {
        Map<String, Integer> growth = objects();
        growth.replaceAll((type, now) -> now - before.getOrDefault(type, 0));
        growth.values().removeIf(more -> more < FEW / 2);
        return growth;
    }

    private void assertNothingGrows(RecipeUse use, int count) {
        Quorate client = open("client", MINUTE);
        Quorate rival = open("rival", MINUTE);
        // The first name creates the parts that all names share.
        run(use, client, rival, List.of("first/name"));
        time().advance(IDLE);
        Set<Key> keysBefore = keys();
        int watchesBefore = recipeWatches();
        Map<String, Integer> objectsBefore = objects();

        for (int from = 0; from < count; from += FEW) {
            List<String> names = Stream.iterate(from, i -> i + 1)
                    .limit(FEW)
                    .map(i -> "tenant-" + i + "/name")
                    .toList();
            run(use, client, rival, names);
            time().advance(CLEANUP);
            if (lastingEntries(use) > 0) {
                countAndDeleteData(use, client, names);
            }
        }
        time().advance(IDLE);

        Set<Key> added = keys();
        added.removeAll(keysBefore);
        // The audit log has its own limit.
        added.removeIf(key -> key.toString().startsWith(AuditLog.ROOT.toString()));
        Map<String, Integer> growth = growthSince(objectsBefore);
        assertSoftly(softly -> {
            softly.assertThat(added).as("%s: entries", use.label()).isEmpty();
            softly.assertThat(fixture().audit().sessionEntries())
                    .as("%s: entries of sessions", use.label())
                    .isZero();
            softly.assertThat(recipeWatches()).as("%s: watches", use.label()).isEqualTo(watchesBefore);
            softly.assertThat(growth)
                    .as("%s: timers and other objects", use.label())
                    .isEmpty();
        });
    }

    /** Deletes the data with the public API. The model copies all entries for each commit, and must stay small. */
    private void countAndDeleteData(RecipeUse use, Quorate client, List<String> names) {
        assertThat(keys())
                .filteredOn(key -> key.toString().matches(".*/tenant-[^/]*/.*"))
                .as("%s: lasting entries", use.label())
                .hasSize(FEW * lastingEntries(use));
        names.forEach(name -> await(delete(use, client, name)));
    }

    private static CompletableFuture<?> delete(RecipeUse use, Quorate client, String name) {
        Admin admin = client.admin();
        return switch (use.label()) {
            case "job" -> admin.deleteAsync(Admin.Kind.JOB, name);
            case "shards" -> admin.deleteAsync(Admin.Kind.SHARDS, name);
            case "service" -> admin.deleteAsync(Admin.Kind.SERVICE, name);
            case "counter" -> admin.deleteAsync(Admin.Kind.ATOMIC_LONG, name);
            case "value" -> admin.deleteAsync(Admin.Kind.ATOMIC_VALUE, name);
            case "ids" -> admin.deleteAsync(Admin.Kind.ID_GENERATOR, name);
            case "config", "publish", "rollout" -> client.configPublisher(name).deleteAsync();
            case "countdown" -> latch(client, name).resetAsync();
            case "put" -> TaskQueue.builder(name).build(client).takeAsync().thenCompose(task -> task.doneAsync());
            default -> throw new AssertionError("no call deletes the data of " + use.label());
        };
    }

    private void run(RecipeUse use, Quorate client, Quorate rival, List<String> names) {
        List<Runnable> givingWay = new ArrayList<>();
        List<CompletableFuture<?>> calls = new ArrayList<>();
        names.forEach(name -> givingWay.add(await(use.rival().apply(rival, name))));
        names.forEach(name -> calls.add(use.call().apply(client, name)));
        settle();
        givingWay.forEach(Runnable::run);
        calls.forEach(this::await);
    }

    private Set<Key> keys() {
        return new HashSet<>(((ModelFixture) fixture()).service().keys());
    }

    private Map<String, Integer> objects() {
        return ReachableObjects.count(List.of(clients(), time()), OUTSIDE_CLIENTS);
    }
}
