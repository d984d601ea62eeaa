package io.quorate.embedded.internal.tree.validation;

import io.quorate.embedded.internal.tree.Znode;
import io.quorate.embedded.internal.tree.txn.LimitKind;
import io.quorate.embedded.internal.tree.txn.NodeChange;
import io.quorate.embedded.internal.tree.txn.NodeKind;
import io.quorate.embedded.internal.tree.txn.Paths;
import io.quorate.embedded.internal.tree.txn.Result;
import io.quorate.embedded.internal.tree.txn.TreeLimits;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A transaction that the leader is building: its changes, and their effect on the pending state.
 *
 * <p>A change takes effect in the pending state at once, where the next one sees it. If the request fails, the leader
 * {@linkplain #undo undoes} the draft; otherwise it {@linkplain PendingState#add adds} the draft to the pending state.
 *
 * <p>The <i>pending state</i> is the applied state plus all proposals. A <i>shadow</i> is a node's changed copy in it.
 * A method that returns a {@link Result} returns {@code null} on success, and {@code position} is the number of the
 * operation that a failure names. Confined to the member's thread.
 */
final class Draft {

    /** An ephemeral node that a session gains or loses. */
    record Ownership(long session, String path, boolean gained) {}

    /** A changed node with its earlier shadow, if it had one. */
    record Shadowed(String path, @Nullable PendingNode before) {}

    final PendingState pending;
    private final TreeLimits limits;
    final long index;
    final @Nullable PendingSession session;
    final List<Shadowed> shadowed = new ArrayList<>(2);
    final List<NodeChange> changes = new ArrayList<>(2);
    final List<Ownership> ownerships = new ArrayList<>(0);
    final Growth growth = new Growth();
    private final long nodesBefore;
    private final long bytesBefore;
    /** The longest allowed value. The validator raises it for a ZooKeeper client's batch. */
    int maxDataBytes;
    // This draft's change to the session's ephemeral nodes and their path bytes. PendingState.add updates the session
    // later.
    private int ephemeralDelta;
    private long ephemeralByteDelta;

    /** Begins a transaction of a session, or of none if {@code session} is null. */
    Draft(PendingState pending, TreeLimits limits, long index, @Nullable PendingSession session) {
        this.pending = pending;
        this.limits = limits;
        this.maxDataBytes = limits.dataBytes();
        this.index = index;
        this.session = session;
        this.nodesBefore = pending.nodeCount;
        this.bytesBefore = pending.totalBytes;
    }

    /** Puts a copy of a node into the pending state, and returns it to be changed. */
    private PendingNode change(String path, PendingNode node) {
        return put(path, new PendingNode(index, node));
    }

    private PendingNode put(String path, PendingNode node) {
        shadowed.add(new Shadowed(path, pending.shadow(path, node)));
        return node;
    }

    /** Takes all changes back, the last one first. */
    void undo() {
        for (int i = shadowed.size() - 1; i >= 0; i--) {
            pending.shadow(shadowed.get(i).path(), shadowed.get(i).before());
        }
        shadowed.clear();
        changes.clear();
        ownerships.clear();
        pending.nodeCount = nodesBefore;
        pending.totalBytes = bytesBefore;
    }

    /**
     * Creates a node after its missing parents, whose kind is {@code parents}; if that is null, the parent must exist.
     *
     * @return the reason for a failure, or {@code null}
     */
    @Nullable
    Result create(int position, NodeChange.Created created, @Nullable NodeKind parents) {
        Result tooLarge = checkData(position, created.data());
        if (tooLarge != null) {
            return tooLarge;
        }
        String path = created.path();
        if (pending.node(path) != null) {
            return new Result.Failed(Result.Reason.KEY_EXISTS, position);
        }
        String parentPath = Paths.parent(path);
        PendingNode parent = pending.node(parentPath);
        if (parent == null) {
            if (parents == null) {
                return new Result.Failed(Result.Reason.NO_SUCH_KEY, position);
            }
            // The recursion ends after at most 31 levels, at a node that exists.
            Result failure = create(position, new NodeChange.Created(parentPath, null, parents, 0, true), parents);
            if (failure != null) {
                return failure;
            }
            parent = pending.node(parentPath);
        }
        if (parent == null || parent.kind == NodeKind.EPHEMERAL) {
            return new Result.Failed(Result.Reason.SESSION_OWNED_HAS_NO_CHILDREN, position);
        }
        return add(position, created, parentPath, parent);
    }

    private @Nullable Result add(int position, NodeChange.Created created, String parentPath, PendingNode parent) {
        String path = created.path();
        int size = Znode.sizeInBytes(created.kind(), path, created.data(), created.access());
        Result tooMany = checkRoom(position, parent, size);
        if (tooMany != null) {
            return tooMany;
        }
        long owner = 0;
        if (created.kind() == NodeKind.EPHEMERAL && session != null) {
            Result tooManyOwned = gain(position, path, session);
            if (tooManyOwned != null) {
                return tooManyOwned;
            }
            owner = session.id;
        }
        PendingNode above = change(parentPath, parent);
        above.children++;
        above.sequence += created.sequential() ? 1 : 0;
        put(path, new PendingNode(index, created.kind(), owner, size, created.access()));
        pending.nodeCount++;
        pending.totalBytes += size;
        growth.created(position, created.kind(), size);
        changes.add(created);
        return null;
    }

    /** Returns the refusal if all changes together add more data than fits, or else {@code null}. */
    @Nullable
    Result checkGrowth() {
        return growth.check(pending, limits);
    }

    /** Returns by how many bytes the changes let the state grow; negative if it shrinks. */
    long addedBytes() {
        return pending.totalBytes - bytesBefore;
    }

    private @Nullable Result checkRoom(int position, PendingNode parent, int size) {
        if (parent.children >= limits.children()) {
            return new Result.LimitExceeded(LimitKind.CHILDREN, position, limits.children(), parent.children + 1L);
        }
        long count = pending.nodeCount + 1;
        if (count > limits.nodes()) {
            return new Result.LimitExceeded(LimitKind.NODES, position, limits.nodes(), count);
        }
        return checkBytes(position, size);
    }

    private @Nullable Result checkBytes(int position, int more) {
        long bytes = pending.totalBytes + more;
        return more > 0 && bytes > limits.totalBytes()
                ? new Result.LimitExceeded(LimitKind.TOTAL_BYTES, position, limits.totalBytes(), bytes)
                : null;
    }

    private @Nullable Result gain(int position, String path, PendingSession owner) {
        int count = owner.ephemerals + ephemeralDelta + 1;
        if (count > limits.ephemerals()) {
            return new Result.LimitExceeded(LimitKind.EPHEMERALS, position, limits.ephemerals(), count);
        }
        int pathBytes = Paths.utf8Length(path);
        long bytes = owner.ephemeralPathBytes + ephemeralByteDelta + pathBytes;
        // The transaction that closes the session names all these paths, and its size is limited.
        if (bytes > limits.ephemeralPathBytes()) {
            return new Result.LimitExceeded(
                    LimitKind.EPHEMERAL_PATH_BYTES, position, limits.ephemeralPathBytes(), bytes);
        }
        ephemeralDelta++;
        ephemeralByteDelta += pathBytes;
        ownerships.add(new Ownership(owner.id, path, true));
        return null;
    }

    /** Replaces the value of a node at the expected revision. A negative revision matches any. */
    @Nullable
    Result update(int position, NodeChange.Updated updated, long expectedRevision) {
        PendingNode node = pending.node(updated.path());
        Result failure = checkRevision(position, node, expectedRevision);
        if (node == null || failure != null) {
            return failure;
        }
        Result tooLarge = checkData(position, updated.data());
        if (tooLarge != null) {
            return tooLarge;
        }
        String path = updated.path();
        int size = Znode.sizeInBytes(node.kind, path, updated.data(), node.access);
        int more = size - node.sizeInBytes;
        Result tooMany = checkBytes(position, more);
        if (tooMany == null) {
            PendingNode after = change(path, node);
            after.mzxid = index;
            after.version = Znode.nextVersion(node.version);
            after.sizeInBytes = size;
            pending.totalBytes += more;
            growth.resized(position, node.kind, more);
            changes.add(updated);
        }
        return tooMany;
    }

    /** Replaces the access list of a node that exists. */
    @Nullable
    Result permit(int position, NodeChange.Permitted permitted, PendingNode node) {
        int more = permitted.access().sizeInBytes() - node.access.sizeInBytes();
        Result tooMany = checkBytes(position, more);
        if (tooMany == null) {
            PendingNode after = change(permitted.path(), node);
            after.access = permitted.access();
            after.aversion = Znode.nextVersion(node.aversion);
            after.sizeInBytes += more;
            pending.totalBytes += more;
            growth.resized(position, node.kind, more);
            changes.add(permitted);
        }
        return tooMany;
    }

    /** Deletes a node at the expected revision. A negative revision matches any. */
    @Nullable
    Result delete(int position, String path, long expectedRevision) {
        PendingNode node = pending.node(path);
        Result failure = checkRevision(position, node, expectedRevision);
        if (node == null || failure != null) {
            return failure;
        }
        if (node.children > 0) {
            return new Result.Failed(Result.Reason.NOT_EMPTY, position);
        }
        String parentPath = Paths.parent(path);
        PendingNode parent = pending.node(parentPath);
        if (parent != null) {
            change(parentPath, parent).children--;
        }
        change(path, node).exists = false;
        if (node.kind == NodeKind.EPHEMERAL) {
            lose(node.owner, path);
        }
        pending.nodeCount--;
        pending.totalBytes -= node.sizeInBytes;
        growth.deleted(node.kind, node.sizeInBytes);
        changes.add(new NodeChange.Deleted(path));
        return null;
    }

    private void lose(long owner, String path) {
        ownerships.add(new Ownership(owner, path, false));
        if (session != null && session.id == owner) {
            ephemeralDelta--;
            ephemeralByteDelta -= Paths.utf8Length(path);
        }
    }

    private static @Nullable Result checkRevision(int position, @Nullable PendingNode node, long expectedRevision) {
        if (node == null) {
            return new Result.Failed(Result.Reason.NO_SUCH_KEY, position);
        }
        return expectedRevision >= 0 && expectedRevision != node.mzxid
                ? new Result.Failed(Result.Reason.UNEXPECTED_REVISION, position)
                : null;
    }

    private @Nullable Result checkData(int position, byte @Nullable [] data) {
        return data == null || data.length <= maxDataBytes
                ? null
                : new Result.LimitExceeded(LimitKind.DATA_BYTES, position, maxDataBytes, data.length);
    }
}
