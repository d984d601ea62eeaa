package io.quorate.embedded.internal.tree.validation;

import static java.util.Objects.requireNonNull;

import io.quorate.embedded.internal.tree.Znode;
import io.quorate.embedded.internal.tree.txn.NodeChange;
import io.quorate.embedded.internal.tree.txn.NodeKind;
import io.quorate.embedded.internal.tree.txn.Result;
import io.quorate.embedded.internal.tree.txn.TreeLimits;
import io.quorate.embedded.internal.tree.txn.ZooKeeperBackendNodes;
import java.util.HashMap;
import java.util.Map;

/**
 * Lets one kind of client exceed its limit by the few bytes that it needs to remove data.
 *
 * <p>The room that {@link Growth} keeps is gone if a smaller heap lowers the limit, or if the members' own clients fill
 * the part that port clients may use. So the leader still accepts small tickets and replacements, and counts their
 * bytes until the clients free as many. A new leader counts from zero.
 *
 * <p>The validator has one instance for the members' own clients, and one for ZooKeeper (<i>port</i>) clients. After a
 * refusal it asks {@link #appliesTo}, drafts again without the limit, and asks {@link #admit}. It reports its proposals
 * to {@link #proposed}. Confined to the member's thread.
 */
final class CleanupAllowance {

    /** The clients may exceed their limit by this fraction (1/n) of the state's limit. */
    private static final int PARTS = 128;

    /** The most bytes that one transaction may add. */
    private static final int STEP_BYTES = 4 << 10;

    /** The usual size of a ticket, which converts the limit of nodes into bytes. */
    private static final long TICKET_BYTES = 512;

    /** Sessions that own so many nodes get only half, so that they cannot lock out a new client. */
    private static final int MANY_OWNED = 4;

    /** The sizes of the counted containers by path. The leader deletes them, so no client frees their bytes. */
    private final Map<String, Integer> containers = new HashMap<>();

    /** The bytes that were admitted beyond the limit, and not freed yet. */
    private long usedBytes;

    /** Returns whether a session may try a refused request again with a higher limit. */
    boolean appliesTo(Result result, PendingSession session, TreeLimits limits) {
        return result instanceof Result.LimitExceeded exceeded
                && exceeded.limit().isOfWholeState()
                && left(session, limits) >= STEP_BYTES;
    }

    private long left(PendingSession session, TreeLimits limits) {
        long stateBytes = Math.min(limits.totalBytes(), limits.nodes() * TICKET_BYTES);
        return stateBytes / PARTS / (session.ephemerals < MANY_OWNED ? 1 : 2) - usedBytes;
    }

    /** Counts a transaction that exceeds the limit, or returns false if the leader must refuse it. */
    boolean admit(Draft draft, TreeLimits limits) {
        boolean isNeeded = (draft.addedBytes() <= STEP_BYTES && !draft.growth.addsData())
                || draft.changes.stream().allMatch(CleanupAllowance::createsAdapterNode);
        if (!isNeeded || draft.addedBytes() > left(requireNonNull(draft.session), limits)) {
            return false;
        }
        usedBytes += Math.max(0, draft.addedBytes());
        for (NodeChange change : draft.changes) {
            if (change instanceof NodeChange.Created node && node.kind() == NodeKind.CONTAINER) {
                containers.put(node.path(), Znode.sizeInBytes(node.kind(), node.path(), node.data(), node.access()));
            }
        }
        return true;
    }

    /** Returns whether a change creates a node that Quorate's {@code zookeeper://} client needs before it can write. */
    private static boolean createsAdapterNode(NodeChange change) {
        return change instanceof NodeChange.Created && ZooKeeperBackendNodes.contains(change.path());
    }

    /**
     * Subtracts the bytes that a transaction frees.
     *
     * @param isOfTheseClients whether this kind of client has sent it
     * @param limits those of this kind of client
     */
    void proposed(Draft draft, boolean isOfTheseClients, TreeLimits limits) {
        if (usedBytes == 0 && containers.isEmpty()) {
            return;
        }
        long containerBytes = 0;
        for (NodeChange change : draft.changes) {
            Integer size = change instanceof NodeChange.Deleted ? containers.remove(change.path()) : null;
            containerBytes += size == null ? 0 : size;
        }
        // These clients are credited with all that they free. Other transactions only count by the containers above.
        usedBytes -= isOfTheseClients ? Math.max(0, -draft.addedBytes()) : containerBytes;
        if (usedBytes <= 0 || Growth.hasRoomForData(draft.pending, limits)) {
            usedBytes = 0;
            containers.clear();
        }
    }
}
