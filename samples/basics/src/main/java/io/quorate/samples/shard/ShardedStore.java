package io.quorate.samples.shard;

import io.quorate.Quorate;
import io.quorate.samples.support.SampleServer;
import io.quorate.samples.support.Timeline;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A store of shopping carts in several processes, each of which serves some of its shards. A client finds the right one
 * for each customer, while a process is killed, another one joins, and one is shut down.
 */
public final class ShardedStore {

    private static final int CUSTOMERS = 150;

    private final Timeline timeline = new Timeline();

    private ShardedStore() {}

    /**
     * Runs the story.
     *
     * @param args the URI of a ZooKeeper server, such as {@code zookeeper://localhost:2181/samples}, or nothing to
     *     start one here
     */
    public static void main(String[] args) throws Exception {
        Path directory = Files.createTempDirectory("quorate-store");
        try (SampleServer server = SampleServer.of(args)) {
            new ShardedStore().run(server, directory);
        } finally {
            SampleServer.deleteAtExit(directory);
        }
    }

    private void run(SampleServer server, Path directory) throws Exception {
        try (StoreProcess ana = StoreProcess.start("ana", server, directory);
                StoreProcess ben = StoreProcess.start("ben", server, directory);
                StoreProcess cleo = StoreProcess.start("cleo", server, directory);
                Quorate quorate = Quorate.builder().ownerName("client").open(server.uri());
                StoreClient store = new StoreClient(quorate)) {
            List.of(ana, ben, cleo).forEach(this::introduce);
            timeline.tell("client", "sees %s", store.awaitInstances(3));
            fill(store, 0, 50);
            ana.kill();
            timeline.tell("story", "kills ana with SIGKILL");
            fill(store, 50, 100);
            timeline.tell("client", "sees %s", store.awaitInstances(2));
            try (StoreProcess dora = StoreProcess.start("dora", server, directory)) {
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
