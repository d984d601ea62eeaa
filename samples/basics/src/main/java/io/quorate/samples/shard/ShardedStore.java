package io.quorate.samples.shard;

import io.quorate.Quorate;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.embedded.ZooKeeperPort;
import io.quorate.samples.support.Timeline;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * A store of shopping carts in several processes, each of which serves some of its shards. A client finds the right one
 * for each customer, while a process is killed, another one joins, and one is shut down.
 */
public final class ShardedStore {

    private static final int CUSTOMERS = 150;

    private final Timeline timeline = new Timeline();

    private ShardedStore() {}

    /** Runs the story on a quorum in this process, which the instances reach through its ZooKeeper port. */
    public static void main(String[] args) throws Exception {
        Path directory = Files.createTempDirectory("quorate-store");
        try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.inMemory(1).start();
                ZooKeeperPort port = ensemble.openZooKeeperPort()) {
            new ShardedStore().run("zookeeper://" + port.connectString() + "/samples?connectionTimeout=60s", directory);
        } finally {
            try (Stream<Path> paths = Files.walk(directory)) {
                // The files that are named last are deleted first.
                paths.sorted().forEach(path -> path.toFile().deleteOnExit());
            }
        }
    }

    private void run(String uri, Path directory) throws Exception {
        try (StoreProcess ana = StoreProcess.start("ana", uri, directory);
                StoreProcess ben = StoreProcess.start("ben", uri, directory);
                StoreProcess cleo = StoreProcess.start("cleo", uri, directory);
                Quorate quorate = Quorate.builder().ownerName("client").open(uri);
                StoreClient store = new StoreClient(quorate)) {
            List.of(ana, ben, cleo).forEach(this::introduce);
            timeline.tell("client", "sees %s", store.awaitInstances(3));
            fill(store, 0, 50);
            ana.kill();
            timeline.tell("story", "kills ana with SIGKILL");
            fill(store, 50, 100);
            timeline.tell("client", "sees %s", store.awaitInstances(2));
            try (StoreProcess dora = StoreProcess.start("dora", uri, directory)) {
                introduce(dora);
                timeline.tell("client", "sees %s", store.awaitInstances(3));
                ben.shutDown();
                timeline.tell("ben", "has handed over its shards");
                fill(store, 100, CUSTOMERS);
                timeline.tell("client", "sees %s", store.awaitInstances(2));
                check(store);
            }
        }
    }

    private void introduce(StoreProcess process) {
        timeline.tell(process.name(), "is process %d", process.pid());
    }

    private void fill(StoreClient store, int from, int to) throws InterruptedException {
        for (int i = from; i < to; i++) {
            store.put("customer-" + i, i + " apples");
        }
        timeline.tell("client", "has filled the carts of %d customers", to);
    }

    private void check(StoreClient store) throws InterruptedException {
        for (int i = 0; i < CUSTOMERS; i++) {
            String cart = store.get("customer-" + i);
            if (!cart.equals(i + " apples")) {
                throw new IllegalStateException(
                        "customer " + i + " should have " + i + " apples, but has '" + cart + "'");
            }
        }
        timeline.tell("store", "has all %d carts: nothing was lost", CUSTOMERS);
    }
}
