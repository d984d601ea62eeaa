package io.quorate.embedded.internal.zookeeper;

import io.quorate.embedded.internal.tree.ChangedNode;
import io.quorate.embedded.internal.tree.Stat;
import io.quorate.embedded.internal.tree.txn.AccessList;
import io.quorate.embedded.internal.tree.txn.MalformedDataException;
import io.quorate.embedded.internal.tree.txn.NodeChange;
import io.quorate.embedded.internal.zookeeper.WatchTable.Mode;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/**
 * Keeps the watches of the ZooKeeper clients of one member. It fires them when a transaction is applied, and handles
 * the requests that set, check and remove them. Confined to the ensemble's loop.
 *
 * <p>{@link WatchEventBudget} counts the work for events. Its {@code enforce} closes the clients that cause too much,
 * which removes their watches, so a client may end in the middle of a loop.
 */
final class PortWatches {

    // The event types of ZooKeeper's protocol.
    private static final int CREATED = 1;
    private static final int DELETED = 2;
    private static final int CHANGED = 3;
    private static final int CHILDREN_CHANGED = 4;

    /** The transaction of an event that makes up for one that the client has missed. */
    private static final long NO_ZXID = -1;

    private final WatchTable data = new WatchTable();
    private final WatchTable children = new WatchTable();
    private final WatchEventBudget eventBudget;

    PortWatches(WatchEventBudget eventBudget) {
        this.eventBudget = eventBudget;
    }

    void watchData(String path, ClientConnection client) {
        watchOnce(data, path, client);
    }

    void watchChildren(String path, ClientConnection client) {
        watchOnce(children, path, client);
    }

    /**
     * Ignores a path outside the client's subtrees, because the end of the watch would show that the node has changed.
     */
    private static void watchOnce(WatchTable table, String path, ClientConnection client) {
        if (client.identities().subtrees().shows(path)) {
            table.add(path, client, Mode.ONCE);
        }
    }

    void removeAll(ClientConnection client) {
        data.removeAll(client);
        children.removeAll(client);
    }

    /** Returns how many paths are watched, summed over the clients and the two kinds. */
    int size() {
        return data.size() + children.size();
    }

    List<WatchTable> tables() {
        return List.of(data, children);
    }

    /** Returns how many different paths are watched. */
    int paths() {
        return countUnion(data.paths(), children.paths());
    }

    /** Returns how many clients have a watch. */
    int clients() {
        return countUnion(data.clients(), children.clients());
    }

    private static <T> int countUnion(Set<T> first, Set<T> second) {
        return first.size()
                + (int) second.stream().filter(each -> !first.contains(each)).count();
    }

    // ---- changes

    /**
     * Notifies the clients that watch what a transaction has changed, in the order of its changes.
     *
     * @param nodes the node of each change, at the same index. Its access lists decide which clients get the event
     */
    void fire(long zxid, List<NodeChange> changes, List<ChangedNode> nodes) {
        for (int i = 0; i < nodes.size(); i++) {
            NodeChange change = changes.get(i);
            Consumer<ClientConnection> visited = client -> eventBudget.countVisit(client, change.path());
            if (change instanceof NodeChange.Updated) {
                send(
                        data.fire(change.path(), visited),
                        CHANGED,
                        change.path(),
                        zxid,
                        nodes.get(i).access());
            } else if (!(change instanceof NodeChange.Permitted)) {
                fire(change, nodes.get(i), zxid, visited);
            }
            eventBudget.enforce();
        }
    }

    private void fire(NodeChange change, ChangedNode node, long zxid, Consumer<ClientConnection> visited) {
        String path = change.path();
        boolean created = change instanceof NodeChange.Created;
        Set<ClientConnection> concerned = data.fire(path, visited);
        if (!created) {
            concerned.addAll(children.fire(path, visited));
        }
        send(concerned, created ? CREATED : DELETED, path, zxid, node.access());
        int slash = path.lastIndexOf('/');
        String parent = slash == 0 ? "/" : path.substring(0, slash);
        Set<ClientConnection> watchersOfParent = children.fire(
                parent, visited, client -> client.identities().subtrees().shows(path));
        send(watchersOfParent, CHILDREN_CHANGED, parent, zxid, node.parentAccess());
    }

    /** Notifies those clients that may read the node. */
    private void send(Set<ClientConnection> clients, int type, String path, long zxid, AccessList access) {
        for (ClientConnection client : clients) {
            if (!client.hasEnded()) {
                eventBudget.countCheck(client, access);
                send(client, type, path, zxid, access);
                eventBudget.enforce();
            }
        }
    }

    private static void send(ClientConnection client, int type, String path, long zxid, AccessList access) {
        if (client.identities().mayRead(path, access)) {
            client.sendEvent(type, path, zxid);
        }
    }

    // ---- requests

    /**
     * Sets the watches again that a client had at another member, or sends the events that it has missed.
     *
     * @param withPersistent whether the request also names persistent watches
     */
    int set(RecordInput input, boolean withPersistent, ClientConnection client, ClientTreeView tree) {
        // The client's last index, then the paths of its watches on data, on missing nodes, and on children.
        long seen = input.int64();
        for (String path : input.texts()) {
            if (!sendMissed(client, tree, path, seen, Stat::mzxid, CHANGED)) {
                watchData(path, client);
            }
        }
        for (String path : input.texts()) {
            if (tree.stat(path).isPresent()) {
                send(client, CREATED, path, NO_ZXID, tree.access(path));
            } else {
                watchData(path, client);
            }
        }
        for (String path : input.texts()) {
            if (!sendMissed(client, tree, path, seen, Stat::pzxid, CHILDREN_CHANGED)) {
                watchChildren(path, client);
            }
        }
        if (withPersistent) {
            input.texts().forEach(path -> addPersistent(path, client));
            input.texts().forEach(path -> data.add(path, client, Mode.RECURSIVE));
        }
        return ErrorCode.OK;
    }

    private static boolean sendMissed(
            ClientConnection client,
            ClientTreeView tree,
            String path,
            long seen,
            ToLongFunction<Stat> index,
            int type) {
        Stat stat = tree.stat(path).orElse(null);
        boolean missed = stat == null || index.applyAsLong(stat) > seen;
        if (missed) {
            send(client, stat == null ? DELETED : type, path, NO_ZXID, tree.access(path));
        }
        return missed;
    }

    private void addPersistent(String path, ClientConnection client) {
        data.add(path, client, Mode.PERSISTENT);
        children.add(path, client, Mode.PERSISTENT);
    }

    /** Handles addWatch. ZooKeeper's modes are 0 persistent and 1 recursive. */
    int add(RecordInput input, RecordOutput output, ClientConnection client) {
        String path = input.text();
        int mode = input.int32();
        if (!client.identities().subtrees().shows(path)) {
            return ErrorCode.NO_AUTH;
        }
        if (mode == 0) {
            addPersistent(path, client);
        } else if (mode == 1) {
            data.add(path, client, Mode.RECURSIVE);
        } else {
            throw new MalformedDataException("no watch has the mode " + mode);
        }
        output.int32(ErrorCode.OK);
        return ErrorCode.OK;
    }

    /** Handles checkWatches. ZooKeeper's types are 1 children, 2 data, 3 any, 4 persistent and 5 recursive. */
    int check(RecordInput input, ClientConnection client) {
        String path = input.text();
        int type = input.int32();
        boolean found = switch (type) {
            case 1 -> children.contains(path, client, Mode.ONCE);
            case 2 -> data.contains(path, client, Mode.ONCE);
            case 3 -> children.contains(path, client) || data.contains(path, client);
            case 4 -> data.contains(path, client, Mode.PERSISTENT);
            case 5 -> data.contains(path, client, Mode.RECURSIVE);
            default -> throw new MalformedDataException("no watch has the type " + type);
        };
        return found ? ErrorCode.OK : ErrorCode.NO_WATCHER;
    }

    /** Handles removeWatches, with the types of {@link #check}. A persistent watch is in both tables. */
    int remove(RecordInput input, ClientConnection client) {
        String path = input.text();
        int type = input.int32();
        boolean ofChildren = switch (type) {
            case 1 -> children.remove(path, client, Mode.ONCE);
            case 3 -> children.remove(path, client);
            case 4 -> children.remove(path, client, Mode.PERSISTENT);
            case 2, 5 -> false;
            default -> throw new MalformedDataException("no watch has the type " + type);
        };
        boolean ofData = switch (type) {
            case 2 -> data.remove(path, client, Mode.ONCE);
            case 3 -> data.remove(path, client);
            case 4 -> data.remove(path, client, Mode.PERSISTENT);
            case 5 -> data.remove(path, client, Mode.RECURSIVE);
            default -> false;
        };
        return ofChildren || ofData ? ErrorCode.OK : ErrorCode.NO_WATCHER;
    }
}
