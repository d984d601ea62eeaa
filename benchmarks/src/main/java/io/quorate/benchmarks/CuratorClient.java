package io.quorate.benchmarks;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;

/** Curator's locks, and writes through ZooKeeper's own client, which costs less. */
final class CuratorClient implements Client {

    private static final int TIMEOUT_MILLIS = 30_000;
    private static final int RETRY_MILLIS = 10;
    private static final int RETRIES = 10;
    private static final String PATH = "/bench";
    private static final byte[] VALUE = new byte[VALUE_SIZE];
    private static final int PER_TRANSACTION = 100;

    private final CuratorFramework curator;
    private final ZooKeeper zooKeeper;

    CuratorClient(String connectString, int number) throws Exception {
        curator = CuratorFrameworkFactory.newClient(
                connectString, TIMEOUT_MILLIS, TIMEOUT_MILLIS, new ExponentialBackoffRetry(RETRY_MILLIS, RETRIES));
        curator.start();
        curator.blockUntilConnected();
        zooKeeper = curator.getZookeeperClient().getZooKeeper();
        if (number == 0) {
            curator.create().forPath(PATH, VALUE);
        }
    }

    @Override
    public Load.Operation lock(String name, BooleanSupplier whileHeld) {
        InterProcessMutex mutex = new InterProcessMutex(curator, "/locks/" + name);
        return () -> {
            mutex.acquire();
            try {
                return whileHeld.getAsBoolean();
            } finally {
                mutex.release();
            }
        };
    }

    @Override
    public void commit() throws KeeperException, InterruptedException {
        zooKeeper.setData(PATH, VALUE, -1);
    }

    @Override
    public CompletableFuture<?> commitAsync() {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        zooKeeper.setData(
                PATH,
                VALUE,
                -1,
                (code, path, context, stat) -> {
                    if (code == 0) {
                        done.complete(true);
                    } else {
                        done.completeExceptionally(KeeperException.create(KeeperException.Code.get(code)));
                    }
                },
                null);
        return done;
    }

    @Override
    public void fill(int entries) throws KeeperException, InterruptedException {
        for (int parent = 0; parent < entries / PER_TRANSACTION; parent++) {
            List<Op> creates = new ArrayList<>();
            String path = "/parent-" + parent;
            creates.add(Op.create(path, new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
            for (int entry = 0; entry < PER_TRANSACTION; entry++) {
                creates.add(
                        Op.create(path + "/entry-" + entry, VALUE.clone(), Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
            }
            zooKeeper.multi(creates);
        }
    }

    @Override
    public void close() {
        curator.close();
    }
}
