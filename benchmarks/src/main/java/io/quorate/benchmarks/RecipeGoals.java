package io.quorate.benchmarks;

import io.quorate.Bytes;
import io.quorate.Quorate;
import io.quorate.Watcher;
import io.quorate.discovery.Endpoint;
import io.quorate.discovery.ServiceBalancer;
import io.quorate.discovery.ServiceRegistration;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.embedded.EnsembleOptions;
import io.quorate.group.GroupSnapshot;
import io.quorate.group.Membership;
import io.quorate.value.DistributedAtomicLong;
import io.quorate.value.IdGenerator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryNTimes;
import org.apache.curator.test.TestingServer;

/**
 * Measures the times that the guide promises for groups, discovery, shards and values. {@code .ci/bench goals} runs it.
 */
public final class RecipeGoals {

    static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final Duration ROUND = Duration.ofMillis(250);

    private RecipeGoals() {}

    /** Prints one line for each goal, and exits with 1 if one was missed. */
    public static void main(String[] args) throws Exception {
        List<Callable<Goal>> measurements = List.of(
                RecipeGoals::newGroupMember,
                () -> pick(1),
                () -> pick(2),
                ShardGoals::handOver,
                ShardGoals::killedProcess,
                RecipeGoals::idsOnTheEngine,
                RecipeGoals::idsOnZooKeeper,
                RecipeGoals::additionsOnZooKeeper);
        boolean allMet = true;
        for (Callable<Goal> measurement : measurements) {
            Goal goal = measurement.call();
            System.out.println(goal);
            allMet &= goal.isMet();
        }
        System.exit(allMet ? 0 : 1);
    }

    static EmbeddedEnsemble startEnsemble() {
        return EmbeddedEnsemble.of(
                        EnsembleOptions.builder(3).connectionTimeout(TIMEOUT).build())
                .start();
    }

    private static Goal newGroupMember() throws Exception {
        int members = 1_000;
        List<Quorate> clients = new ArrayList<>();
        try (EmbeddedEnsemble ensemble = startEnsemble()) {
            for (int i = 0; i < members; i++) {
                clients.add(Quorate.builder().sessionTimeout(TIMEOUT).open(ensemble.backend()));
                clients.get(i).joinGroup("workers", Bytes.utf8("10.0.0.7:8080"));
            }
            List<Watcher<GroupSnapshot>> watchers =
                    clients.stream().map(client -> client.watchGroup("workers")).toList();
            awaitSize(watchers, members);
            Goal goal = Goal.measure("1,000 watchers see a new member, ms", 100, () -> {
                long start = System.nanoTime();
                Membership last = clients.get(0).joinGroup("workers", Bytes.EMPTY);
                awaitSize(watchers, members + 1);
                double millis = Goal.millisSince(start);
                last.close();
                awaitSize(watchers, members);
                return millis;
            });
            watchers.forEach(Watcher::close);
            CompletableFuture.allOf(clients.stream().map(Quorate::closeAsync).toArray(CompletableFuture<?>[]::new))
                    .join();
            return goal;
        }
    }

    private static void awaitSize(List<Watcher<GroupSnapshot>> watchers, int size) throws InterruptedException {
        for (Watcher<GroupSnapshot> watcher : watchers) {
            watcher.await(group -> group.size() == size, TIMEOUT);
        }
    }

    private static Goal pick(int threads) throws Exception {
        int instances = 100;
        try (Quorate client = Quorate.open("embedded:")) {
            for (int port = 1; port <= instances; port++) {
                ServiceRegistration.builder("payments", new Endpoint("10.0.0.7", port))
                        .drainTime(Duration.ZERO)
                        .start(client);
            }
            ServiceBalancer payments = ServiceBalancer.builder("payments").start(client);
            payments.await(service -> service.instances().size() == instances, TIMEOUT);
            Callable<Boolean> picking = () -> {
                try (ServiceBalancer.Pick pick = payments.pick()) {
                    return pick.endpoint().port() > 0;
                }
            };
            return Goal.measure(
                    "a pick among 100 instances, " + threads + " thread(s), ns",
                    200,
                    () -> threads * 1e9 / perSecond(threads, 1_000, picking));
        }
    }

    private static Goal idsOnTheEngine() throws Exception {
        try (EmbeddedEnsemble ensemble = startEnsemble();
                Quorate client = Quorate.open(ensemble.backend())) {
            return ids("an id from the engine, ns", 1_000, client);
        }
    }

    private static Goal idsOnZooKeeper() throws Exception {
        try (TestingServer server = new TestingServer();
                Quorate client = Quorate.open("zookeeper://" + server.getConnectString())) {
            return ids("an id from ZooKeeper, ns", 5_000, client);
        }
    }

    private static Goal ids(String description, double limitNanos, Quorate client) throws Exception {
        IdGenerator orders = client.idGenerator("orders");
        return Goal.measure(description, limitNanos, () -> 1e9 / perSecond(1, 1_000, () -> orders.next() >= 0));
    }

    private static Goal additionsOnZooKeeper() throws Exception {
        RetryNTimes atOnce = new RetryNTimes(1_000, 1);
        try (TestingServer server = new TestingServer();
                Quorate client = Quorate.open("zookeeper://" + server.getConnectString());
                CuratorFramework curator = CuratorFrameworkFactory.newClient(server.getConnectString(), atOnce)) {
            curator.start();
            DistributedAtomicLong ours = client.atomicLong("stock");
            var theirs =
                    new org.apache.curator.framework.recipes.atomic.DistributedAtomicLong(curator, "/stock", atOnce);
            return Goal.measure(
                    "additions of 8 threads on ZooKeeper, % of Curator's time",
                    20,
                    () -> 100
                            * perSecond(8, 1, () -> theirs.increment().succeeded())
                            / perSecond(8, 1, () -> ours.addAndGet(1) > 0));
        }
    }

    /**
     * Returns how often all threads together succeed in a second.
     *
     * @param batch the number of attempts between two readings of the clock
     */
    private static double perSecond(int threads, int batch, Callable<Boolean> attempt) throws Exception {
        ExecutorService executor = Executors.newFixedThreadPool(threads);
        try {
            long start = System.nanoTime();
            Callable<Long> repeating = () -> {
                long successes = 0;
                while (System.nanoTime() - start < ROUND.toNanos()) {
                    for (int i = 0; i < batch; i++) {
                        successes += attempt.call() ? 1 : 0;
                    }
                }
                return successes;
            };
            long sum = 0;
            for (Future<Long> successes : executor.invokeAll(Collections.nCopies(threads, repeating))) {
                sum += successes.get();
            }
            return sum * 1e3 / Goal.millisSince(start);
        } finally {
            executor.shutdownNow();
        }
    }
}
