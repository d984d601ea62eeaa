package io.quorate.embedded.internal.tree.validation;

import io.quorate.embedded.internal.tree.txn.LimitKind;
import io.quorate.embedded.internal.tree.txn.NodeKind;
import io.quorate.embedded.internal.tree.txn.Result;
import io.quorate.embedded.internal.tree.txn.TreeLimits;
import org.jspecify.annotations.Nullable;

/**
 * Counts the data that one transaction adds, and refuses it before the state is completely full. <i>Data</i> is each
 * node that is neither owned by a session nor a container.
 *
 * <p>A client needs room to remove data: a consumer creates a ticket, and replaces a task by a slightly larger version.
 * So new data stops first, then small changes, then small replacements. Only tickets, other nodes of sessions, and
 * their containers can use the whole limit.
 */
final class Growth {

    /** The most bytes of data that a small change or replacement adds. */
    private static final int SMALL_BYTES = 512;

    // How many 64ths of a limit each kind of transaction must leave free.
    private static final int PARTS = 64;
    private static final int FREE_AFTER_NEW_DATA = 4;
    private static final int FREE_AFTER_SMALL_CHANGE = 3;
    private static final int FREE_AFTER_REPLACEMENT = 1;

    private int nodes;
    private long bytes;
    private boolean deletesData;
    private boolean createsOwned;

    /** The position of the last operation that added data, which a refusal names. */
    private int lastGrowing;

    void created(int position, NodeKind kind, int size) {
        createsOwned |= kind == NodeKind.EPHEMERAL;
        if (isData(kind)) {
            nodes++;
            bytes += size;
            lastGrowing = position;
        }
    }

    void resized(int position, NodeKind kind, int more) {
        if (isData(kind)) {
            bytes += more;
            lastGrowing = more > 0 ? position : lastGrowing;
        }
    }

    void deleted(NodeKind kind, int size) {
        if (isData(kind)) {
            deletesData = true;
            nodes--;
            bytes -= size;
        }
    }

    /** Returns the refusal if the state after the whole transaction has too little room, or else {@code null}. */
    @Nullable
    Result check(PendingState after, TreeLimits limits) {
        long mostNodes = usable(limits.nodes(), freeParts());
        if (nodes > 0 && after.nodeCount > mostNodes) {
            return new Result.LimitExceeded(LimitKind.NODES, lastGrowing, mostNodes, after.nodeCount);
        }
        long mostBytes = usable(limits.totalBytes(), freeParts());
        return bytes > 0 && after.totalBytes > mostBytes
                ? new Result.LimitExceeded(LimitKind.TOTAL_BYTES, lastGrowing, mostBytes, after.totalBytes)
                : null;
    }

    /** Returns whether the transaction adds data, other than by a small replacement. */
    boolean addsData() {
        return (nodes > 0 || bytes > 0) && freeParts() != FREE_AFTER_REPLACEMENT;
    }

    /** Returns whether a state is below the limits for new data. */
    static boolean hasRoomForData(PendingState state, TreeLimits limits) {
        return state.nodeCount < usable(limits.nodes(), FREE_AFTER_NEW_DATA)
                && state.totalBytes < usable(limits.totalBytes(), FREE_AFTER_NEW_DATA);
    }

    private static long usable(long limit, int freeParts) {
        return limit - limit / PARTS * freeParts;
    }

    private int freeParts() {
        if (bytes > SMALL_BYTES) {
            return FREE_AFTER_NEW_DATA;
        }
        if (deletesData) {
            return FREE_AFTER_REPLACEMENT;
        }
        // A node of a session may need new parents.
        return nodes == 0 || createsOwned ? FREE_AFTER_SMALL_CHANGE : FREE_AFTER_NEW_DATA;
    }

    private static boolean isData(NodeKind kind) {
        return kind != NodeKind.EPHEMERAL && kind != NodeKind.CONTAINER;
    }
}
