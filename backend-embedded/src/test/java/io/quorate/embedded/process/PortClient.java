package io.quorate.embedded.process;

import io.quorate.linearizability.testing.VersionedStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * ZooKeeper's own client, which knows the ports of all members. It answers in the words of {@link MemberProcess}. Its
 * numbers are those of the engine: a session id and a zxid are positions in the log. Used by one thread.
 */
final class PortClient implements AutoCloseable {

    private static final int CLOSE_MILLIS = 10_000;

    private final String addresses;
    private @Nullable ZooKeeper client;

    PortClient(String addresses) {
        this.addresses = addresses;
    }

    /** Performs an operation: a get that shows the latest state, a create, or an update of any revision. */
    String answer(VersionedStore.Input input) throws InterruptedException {
        ZooKeeper open = client();
        try {
            return perform(open, input);
        } catch (KeeperException.NodeExistsException e) {
            return "refused " + open.getSessionId() + " KEY_EXISTS";
        } catch (KeeperException.NoNodeException e) {
            return input instanceof VersionedStore.Create create
                    ? withoutParent(open, "/" + create.key())
                    : input instanceof VersionedStore.Get
                            ? "absent " + open.getSessionId()
                            : "refused " + open.getSessionId() + " NO_SUCH_KEY";
        } catch (KeeperException e) {
            return "unknown " + open.getSessionId() + " " + e.code();
        }
    }

    private ZooKeeper client() {
        ZooKeeper present = client;
        if (present == null || !present.getState().isAlive()) {
            try {
                present = new ZooKeeper(addresses, (int) MemberProcess.SESSION.toMillis(), event -> {});
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
            client = present;
        }
        return present;
    }

    private static String perform(ZooKeeper open, VersionedStore.Input input)
            throws KeeperException, InterruptedException {
        Stat stat = new Stat();
        return switch (input) {
            case VersionedStore.Get get -> {
                catchUp(open);
                byte[] value = open.getData("/" + get.key(), false, stat);
                yield "found " + open.getSessionId() + " " + stat.getCzxid() + " " + stat.getMzxid() + " "
                        + new String(value, StandardCharsets.UTF_8);
            }
            case VersionedStore.Create create -> {
                open.create(
                        "/" + create.key(),
                        bytes(create.value()),
                        ZooDefs.Ids.OPEN_ACL_UNSAFE,
                        CreateMode.PERSISTENT,
                        stat);
                yield "committed " + open.getSessionId() + " " + stat.getCzxid();
            }
            case VersionedStore.Update update -> {
                Stat updated = open.setData("/" + update.key(), bytes(update.value()), -1);
                yield "committed " + open.getSessionId() + " " + updated.getMzxid();
            }
            default -> throw new IllegalArgumentException("no operation for " + input);
        };
    }

    private static byte[] bytes(@Nullable String value) {
        return String.valueOf(value).getBytes(StandardCharsets.UTF_8);
    }

    /** Waits until the member at the other end has everything that is committed now. */
    private static void catchUp(ZooKeeper open) throws KeeperException, InterruptedException {
        CompletableFuture<Integer> done = new CompletableFuture<>();
        open.sync("/", (code, path, context) -> done.complete(code), null);
        try {
            int code = done.get();
            if (code != KeeperException.Code.OK.intValue()) {
                throw KeeperException.create(KeeperException.Code.get(code));
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Creates the parents of a path, which a client of Quorate would not have to do. The operation itself has had no
     * effect.
     */
    private static String withoutParent(ZooKeeper open, String path) throws InterruptedException {
        for (int slash = path.indexOf('/', 1); slash > 0; slash = path.indexOf('/', slash + 1)) {
            try {
                open.create(path.substring(0, slash), null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.CONTAINER);
            } catch (KeeperException e) {
                // It exists, or the next operation finds out that it does not.
            }
        }
        return "failed " + open.getSessionId() + " the parent was missing";
    }

    /** Closes the session, or leaves it to its timeout if no member answers. */
    @Override
    public void close() {
        ZooKeeper open = client;
        try {
            if (open != null) {
                open.close(CLOSE_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
