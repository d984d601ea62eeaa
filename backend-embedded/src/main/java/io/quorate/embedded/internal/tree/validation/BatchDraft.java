package io.quorate.embedded.internal.tree.validation;

import io.quorate.Op;
import io.quorate.embedded.internal.tree.txn.AccessList;
import io.quorate.embedded.internal.tree.txn.LimitKind;
import io.quorate.embedded.internal.tree.txn.NodeChange;
import io.quorate.embedded.internal.tree.txn.Paths;
import io.quorate.embedded.internal.tree.txn.Request;
import io.quorate.embedded.internal.tree.txn.Result;
import io.quorate.embedded.internal.tree.txn.TreeOp;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks the operations of a ZooKeeper client's write, a {@link Request.Batch}, and adds their changes to the
 * transaction that the leader is building. Each operation sees the effects of those before it. Confined to the member's
 * thread.
 *
 * @param client what the client has proven to be
 * @param revisions the exact revisions that a Quorate client expects. It sends them in an update within the batch,
 *     because a ZooKeeper version starts again at 0 when a node is created again
 */
record BatchDraft(Draft draft, List<AccessList.Identity> client, StatedRevisions revisions) {

    BatchDraft(Draft draft, List<AccessList.Identity> client) {
        this(draft, client, new StatedRevisions());
    }

    /** Drafts all operations; returns the first failure, or {@code null}. After a failure, undo the draft. */
    @Nullable
    Result add(List<TreeOp> ops) {
        for (int i = 0; i < ops.size(); i++) {
            Result failure = add(i, ops.get(i));
            if (failure != null) {
                return failure;
            }
        }
        return draft.checkGrowth();
    }

    private @Nullable Result add(int position, TreeOp op) {
        if (op instanceof TreeOp.Create create) {
            return create(position, create);
        }
        String path = op.path();
        PendingNode node = draft.pending.node(path);
        return switch (op) {
            case TreeOp.Update update -> {
                Result failure = check(position, node, AccessList.WRITE, node, update.version());
                // If this update states the expected revisions, extractFrom keeps them for the later checks, and
                // returns the update with an empty value.
                NodeChange.Updated change = new NodeChange.Updated(path, NodeChange.dataOf(update.value()));
                yield failure != null
                        ? failure
                        : draft.update(position, revisions.extractFrom(change), Op.ANY_REVISION);
            }
            case TreeOp.Delete delete -> {
                PendingNode parent = draft.pending.node(Paths.parent(path));
                Result failure = check(position, parent, AccessList.DELETE, node, delete.version());
                yield failure != null ? failure : draft.delete(position, path, Op.ANY_REVISION);
            }
            case TreeOp.Permit permit -> permit(position, permit, node);
            default -> check(position, node, AccessList.READ, node, ((TreeOp.Check) op).version());
        };
    }

    private @Nullable Result create(int position, TreeOp.Create create) {
        PendingNode parent = draft.pending.node(Paths.parent(create.path()));
        Result failure = check(position, parent, AccessList.CREATE, parent, TreeOp.ANY_VERSION);
        if (parent == null || failure != null) {
            return failure;
        }
        String path = create.mode().isSequential() ? create.path() + Paths.sequence(parent.sequence) : create.path();
        if (draft.pending.node(path) != null) {
            return new Result.Failed(Result.Reason.KEY_EXISTS, position);
        }
        int bytes = Paths.utf8Length(path);
        if (bytes > TreeOp.MAX_PATH_BYTES || !Paths.isWalkable(path)) {
            return new Result.LimitExceeded(LimitKind.KEY_BYTES, position, TreeOp.MAX_PATH_BYTES, bytes);
        }
        // Every creation advances the parent's sequence counter, so the flag is true even for a plain name.
        NodeChange.Created created = new NodeChange.Created(
                path,
                NodeChange.dataOf(create.value()),
                create.mode().kind(),
                create.ttlMillis(),
                true,
                create.access());
        // With null, the draft creates no missing parents.
        return draft.create(position, created, null);
    }

    private @Nullable Result permit(int position, TreeOp.Permit permit, @Nullable PendingNode node) {
        Result failure = check(position, node, AccessList.ADMIN, node, TreeOp.ANY_VERSION);
        if (node == null || failure != null) {
            return failure;
        }
        return permit.version() == TreeOp.ANY_VERSION || permit.version() == node.aversion
                ? draft.permit(position, new NodeChange.Permitted(permit.path(), permit.access()), node)
                : new Result.Failed(Result.Reason.UNEXPECTED_REVISION, position);
    }

    /** Returns why an operation fails, or {@code null}. {@code guard} is the node whose access list applies. */
    private @Nullable Result check(
            int position, @Nullable PendingNode guard, int permission, @Nullable PendingNode node, int version) {
        if (guard != null && !guard.access.allows(client, permission)) {
            return new Result.Failed(Result.Reason.NOT_PERMITTED, position);
        }
        if (guard == null || node == null) {
            return new Result.Failed(Result.Reason.NO_SUCH_KEY, position);
        }
        return version == TreeOp.ANY_VERSION || (version == node.version && revisions.matchNext(node))
                ? null
                : new Result.Failed(Result.Reason.UNEXPECTED_REVISION, position);
    }
}
