package io.quorate.embedded.internal.tree;

import io.quorate.embedded.internal.tree.txn.NodeChange;
import io.quorate.embedded.internal.tree.txn.Paths;
import io.quorate.spi.TicketName;
import io.quorate.spi.Watch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The watches of the sessions that this member serves. They are not part of the replicated state.
 *
 * <p>A change finds its watches by its path and those of the nodes above. The time depends on the depth of the path and
 * on the number of notified watches, but not on the total number of watches. Use the registry on the thread of the
 * state machine.
 */
public final class WatchRegistry {

    /** The watches with the same path and scope. */
    private static final class Group {
        final Set<RegisteredWatch> watchers = new LinkedHashSet<>();

        /** The changes for these watches in the current transaction. */
        final List<NodeChange> changes = new ArrayList<>();
    }

    private final Map<String, Group> entries = new HashMap<>();
    private final Map<String, Group> subtrees = new HashMap<>();
    private final Map<String, Group> queues = new HashMap<>();
    private final Map<Long, Set<RegisteredWatch>> sessions = new HashMap<>();
    private final List<Group> concerned = new ArrayList<>();
    private int size;

    /** Returns the number of watches. */
    public int size() {
        return size;
    }

    /** Adds a watch, which receives each transaction that is {@linkplain #dispatch dispatched} afterwards. */
    public void add(RegisteredWatch watcher) {
        sessions.computeIfAbsent(watcher.session(), id -> new LinkedHashSet<>()).add(watcher);
        groups(watcher.scope())
                .computeIfAbsent(watcher.key().toString(), path -> new Group())
                .watchers
                .add(watcher);
        size++;
    }

    /** Removes a watch, if it is registered. */
    public void remove(RegisteredWatch watcher) {
        sessions.computeIfPresent(watcher.session(), (session, own) -> {
            if (own.remove(watcher)) {
                detach(watcher);
            }
            return own.isEmpty() ? null : own;
        });
    }

    /** Removes all watches of a session. */
    public void removeSession(long session) {
        Set<RegisteredWatch> own = sessions.remove(session);
        if (own != null) {
            own.forEach(this::detach);
        }
    }

    private void detach(RegisteredWatch watcher) {
        size--;
        groups(watcher.scope()).computeIfPresent(watcher.key().toString(), (path, group) -> {
            group.watchers.remove(watcher);
            return group.watchers.isEmpty() ? null : group;
        });
    }

    /** Notifies each watch once of a transaction just applied. Listeners must not add or remove watches. */
    public void dispatch(long index, List<NodeChange> changes) {
        if (size == 0) {
            return;
        }
        for (NodeChange change : changes) {
            // These sessions see neither access lists nor nodes whose paths are no valid keys.
            if (Paths.mayBeKey(change.path()) && !(change instanceof NodeChange.Permitted)) {
                collect(change);
            }
        }
        for (Group group : concerned) {
            List<NodeChange> batch = List.copyOf(group.changes);
            group.changes.clear();
            for (RegisteredWatch watcher : group.watchers) {
                watcher.listener().accept(batch, index);
            }
        }
        concerned.clear();
    }

    private Map<String, Group> groups(Watch.Scope scope) {
        return switch (scope) {
            case ENTRY -> entries;
            case SUBTREE -> subtrees;
            case QUEUE -> queues;
        };
    }

    private void collect(NodeChange change) {
        String path = change.path();
        if (!subtrees.isEmpty()) {
            for (int end = 0; end >= 0; end = path.indexOf('/', end + 1)) {
                note(end == 0 ? Paths.ROOT : path.substring(0, end), subtrees, change);
            }
        }
        if (!Paths.isRoot(path)) {
            if (!queues.isEmpty() && TicketName.isReserved(Paths.name(path))) {
                note(Paths.parent(path), queues, change);
            }
            note(path, subtrees, change);
            note(path, entries, change);
        }
    }

    private void note(String path, Map<String, Group> groups, NodeChange change) {
        Group group = groups.get(path);
        if (group != null) {
            if (group.changes.isEmpty()) {
                concerned.add(group);
            }
            group.changes.add(change);
        }
    }
}
