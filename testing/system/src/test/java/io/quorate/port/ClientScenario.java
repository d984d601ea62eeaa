package io.quorate.port;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;

/**
 * Does what programs do with ZooKeeper's own client, and returns what they see. It uses only methods that all versions
 * of the client have, because the test loads this class with each of them.
 */
public final class ClientScenario implements Function<String, List<String>> {

    private static final int ALL = 31;
    private static final int SECONDS = 60;

    private final BlockingQueue<WatchedEvent> events = new LinkedBlockingQueue<>();
    private final List<String> seen = new ArrayList<>();

    @Override
    public List<String> apply(String connectString) {
        try {
            ZooKeeper client = new ZooKeeper(connectString, 1_000 * SECONDS, events::add);
            try {
                awaitEvent();
                run(client);
            } finally {
                client.close();
            }
            return seen;
        } catch (Exception e) {
            throw new IllegalStateException("the client failed after " + seen, e);
        }
    }

    private WatchedEvent awaitEvent() throws InterruptedException {
        WatchedEvent event = events.poll(SECONDS, TimeUnit.SECONDS);
        if (event == null || event.getState() != KeeperState.SyncConnected) {
            throw new IllegalStateException("the client has received " + event);
        }
        return event;
    }

    private void run(ZooKeeper client) throws KeeperException, InterruptedException {
        List<ACL> open = access("world", "anyone");
        seen.add(client.create("/a", bytes("1"), open, CreateMode.PERSISTENT));
        seen.add(client.create("/a/n-", bytes("2"), open, CreateMode.EPHEMERAL_SEQUENTIAL));
        seen.add("children " + client.getChildren("/a", true));
        client.delete("/a/n-0000000000", 0);
        seen.add(awaitEvent().getType() + " of /a");
        seen.add("version " + client.setData("/a", bytes("3"), 0).getVersion());
        seen.add(new String(client.getData("/a", false, null), StandardCharsets.UTF_8));
        client.addAuthInfo("digest", bytes("ann:secret"));
        seen.add(client.create("/own", null, access("auth", ""), CreateMode.PERSISTENT));
        seen.add(client.transaction()
                        .check("/own", 0)
                        .delete("/own", 0)
                        .delete("/a", 1)
                        .commit()
                        .size()
                + " results");
        seen.add("exists " + (client.exists("/a", false) != null));
    }

    private static List<ACL> access(String scheme, String id) {
        // The client asks whether the list contains null, which an immutable one does not like.
        return Collections.singletonList(new ACL(ALL, new Id(scheme, id)));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
