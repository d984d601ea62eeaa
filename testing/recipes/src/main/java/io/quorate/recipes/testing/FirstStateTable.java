package io.quorate.recipes.testing;

import static io.quorate.recipes.testing.HandleTable.LONG;
import static io.quorate.recipes.testing.HandleTable.NAME;

import io.quorate.Admin;
import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.Watcher;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import io.quorate.config.ConfigCodec;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.discovery.ServiceBalancer;
import io.quorate.discovery.ServiceRegistration;
import io.quorate.group.Membership;
import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import io.quorate.leader.Candidate;
import io.quorate.leader.LeaderLatch;
import io.quorate.queue.TaskQueue;
import io.quorate.recipes.testing.Handle.Setup;
import io.quorate.recipes.testing.SampleCalls.Limits;
import io.quorate.shard.ShardOwner;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The rows of {@link FirstStateContract}: at least one for each public method that starts a watcher. */
final class FirstStateTable {

    /** Starts a watcher. */
    @FunctionalInterface
    interface Start<T> {
        Watcher<T> on(Quorate client) throws InterruptedException;
    }

    /**
     * One way to start a watcher.
     *
     * @param write writes with the other client, and returns when the backend has confirmed that
     * @param includesWrite is false for the state of an empty namespace
     */
    record Row<T>(String method, Consumer<Setup> write, Start<T> start, Predicate<T> includesWrite) {

        @Override
        public String toString() {
            return method;
        }
    }

    private static final Key KEY = Key.of(NAME);

    private FirstStateTable() {}

    static Stream<Row<?>> rows() {
        return Stream.of(ofOneName(), ofConfigurations(), ofAllNames()).flatMap(List::stream);
    }

    private static List<Row<?>> ofOneName() {
        return List.of(
                row("Quorate.watch", FirstStateTable::create, client -> client.watch(KEY), all -> !all.isEmpty()),
                row(
                        "Quorate.watchLeader",
                        FirstStateTable::lead,
                        client -> client.watchLeader(NAME),
                        Optional::isPresent),
                row(
                        "Candidate.watchLeader",
                        FirstStateTable::lead,
                        client -> Candidate.watchLeader(client, NAME),
                        Optional::isPresent),
                row(
                        "Quorate.watchGroup",
                        FirstStateTable::join,
                        client -> client.watchGroup(NAME),
                        group -> !group.members().isEmpty()),
                row(
                        "Membership.watch",
                        FirstStateTable::join,
                        client -> Membership.watch(client, NAME),
                        group -> !group.members().isEmpty()),
                row(
                        "Quorate.watchJob",
                        FirstStateTable::schedule,
                        client -> client.watchJob(NAME),
                        job -> job.nextDueAt().isPresent()),
                row(
                        "ScheduledJob.watch",
                        FirstStateTable::schedule,
                        client -> ScheduledJob.watch(client, NAME),
                        job -> job.nextDueAt().isPresent()),
                row(
                        "ShardOwner.watch",
                        FirstStateTable::ownShard,
                        client -> ShardOwner.watch(client, NAME),
                        map -> map.size() == 1),
                row(
                        "AtomicValue.watch",
                        setup -> setup.await(setup.other().atomicLong(NAME).addAndGetAsync(1)),
                        client -> client.atomicLong(NAME).watch(),
                        number -> number.value() == 1),
                row(
                        "ServiceBalancer.Builder.start",
                        FirstStateTable::register,
                        client -> ServiceBalancer.builder(NAME).start(client),
                        service -> !service.instances().isEmpty()));
    }

    private static List<Row<?>> ofConfigurations() {
        return List.of(
                row(
                        "Quorate.watchConfig",
                        FirstStateTable::publish,
                        client -> client.watchConfig(NAME),
                        snapshot -> snapshot.revision() == 1),
                row(
                        "Quorate.watchConfig",
                        FirstStateTable::publish,
                        client -> client.watchConfig(NAME, Limits.class),
                        snapshot -> snapshot.revision() == 1),
                row(
                        "ConfigWatcher.Builder.start",
                        FirstStateTable::publish,
                        client -> ConfigWatcher.builder(NAME, ConfigCodec.raw())
                                .publishStatus(false)
                                .start(client),
                        snapshot -> snapshot.revision() == 1));
    }

    private static List<Row<?>> ofAllNames() {
        return List.of(
                all(
                        "Admin.watchQueues",
                        setup -> setup.await(setup.other().lock(NAME).acquireAsync()),
                        client -> client.admin().watchQueues(Admin.Kind.LOCK)),
                all(
                        "Admin.watchCircuitBreakers",
                        FirstStateTable::override,
                        client -> client.admin().watchCircuitBreakers()),
                all(
                        "Admin.watchJobs",
                        FirstStateTable::schedule,
                        client -> client.admin().watchJobs()),
                all(
                        "Admin.watchGroups",
                        FirstStateTable::join,
                        client -> client.admin().watchGroups()),
                all(
                        "Admin.watchConfigs",
                        FirstStateTable::publish,
                        client -> client.admin().watchConfigs()),
                all(
                        "Admin.watchConfigInstances",
                        FirstStateTable::runConfig,
                        client -> client.admin().watchConfigInstances()),
                all("ServiceRegistration.watchAll", FirstStateTable::register, ServiceRegistration::watchAll),
                all("ShardOwner.watchAll", FirstStateTable::ownShard, ShardOwner::watchAll),
                all(
                        "TaskQueue.watchAll",
                        setup -> setup.await(
                                TaskQueue.builder(NAME).build(setup.other()).putAsync(Bytes.EMPTY)),
                        TaskQueue::watchAll));
    }

    private static <T> Row<T> row(String method, Consumer<Setup> write, Start<T> start, Predicate<T> includesWrite) {
        return new Row<>(method, write, start, includesWrite);
    }

    private static <T extends Map<String, ?>> Row<T> all(String method, Consumer<Setup> write, Start<T> start) {
        return row(method, write, start, byName -> byName.containsKey(NAME));
    }

    // ---- the writes

    private static void create(Setup setup) {
        setup.await(setup.other()
                .commitAsync(Commit.builder().create(KEY, Bytes.EMPTY).build()));
    }

    private static void lead(Setup setup) {
        LeaderLatch latch = setup.other().leaderLatch(NAME);
        latch.start();
        setup.await(latch.awaitAsync());
    }

    private static void join(Setup setup) {
        Membership member = setup.other().joinGroup(NAME, Bytes.EMPTY);
        setup.fixture().eventually(() -> member.joined().isPresent(), "the member has joined");
    }

    private static void register(Setup setup) {
        ServiceRegistration instance = HandleTable.registration().start(setup.other());
        setup.fixture().eventually(() -> instance.registered().isPresent(), "the instance is registered");
    }

    private static void schedule(Setup setup) {
        ScheduledJob.builder(NAME, Schedule.every(Duration.ofDays(365)))
                .asyncTask(run -> CompletableFuture.completedFuture(true))
                .build(setup.other())
                .start();
        setup.await(
                setup.other().watchJob(NAME).awaitAsync(job -> job.nextDueAt().isPresent()));
    }

    private static void ownShard(Setup setup) {
        ShardOwner owner = ShardOwner.builder(NAME, 1)
                .asyncTask(shard -> {
                    CompletableFuture<Boolean> stopped = new CompletableFuture<>();
                    shard.onStop(() -> stopped.complete(true));
                    return stopped;
                })
                .build(setup.other());
        owner.start();
        setup.present(() -> owner.shard(0));
    }

    private static void publish(Setup setup) {
        setup.await(setup.other()
                .configPublisher(NAME)
                .publishAsync(ConfigUpdate.create().set("limit", "1")));
    }

    private static void runConfig(Setup setup) {
        publish(setup);
        ConfigWatcher<Limits> unused = ConfigWatcher.builder(NAME, Limits.class).start(setup.other());
        setup.await(setup.other().admin().watchConfigInstances().awaitAsync(byName -> byName.containsKey(NAME)));
    }

    static void override(Setup setup) {
        setup.await(setup.other().circuitBreaker(NAME).overrideAsync(ManualOverride.forcedOpen("a test", LONG)));
    }
}
