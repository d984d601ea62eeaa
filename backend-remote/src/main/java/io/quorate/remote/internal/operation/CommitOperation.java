package io.quorate.remote.internal.operation;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.CommitResult;
import io.quorate.Guard;
import io.quorate.Op;
import io.quorate.OutcomeUnknownException;
import io.quorate.QuorateException;
import io.quorate.remote.internal.request.Replies;
import io.quorate.remote.internal.request.SessionContext;
import io.quorate.spi.kit.OperationFuture;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.OpResult;
import org.jspecify.annotations.Nullable;

/**
 * Turns a {@link Commit} into one transaction of ZooKeeper. This takes one round trip, or more if revisions or missing
 * parents must be looked up. {@link SlottedWrite} sends it, and repeats it safely. Runs on the event loop.
 *
 * <p>ZooKeeper checks versions, not revisions, and a version starts again when a node is created again. Each creation
 * therefore also writes (<i>bumps</i>) the key's <i>stripe</i>, a shared node that counts creations, and a commit
 * checks the stripes of the keys whose revisions it expects. {@code context.stripes()} caches the versions that belong
 * to a revision. The version -1 matches any.
 *
 * <p>The result completes only after the session's watches have delivered the changes of the written keys.
 */
public final class CommitOperation extends SlottedWrite {

    private final Commit commit;
    private final OperationFuture<CommitResult> result;
    private final Set<String> writes = new HashSet<>();
    private final Set<String> reads = new HashSet<>();
    private final ExpectedRevisions expected;
    private final MissingParents parents;

    public CommitOperation(SessionContext context, Commit commit) {
        super(context);
        this.commit = commit;
        this.result = new OperationFuture<>(context.eventLoop(), this::abandoned);
        this.expected = new ExpectedRevisions(context);
        this.parents = new MissingParents(context);
        commit.ops().forEach(op -> writes.add(path(op)));
        commit.guards().forEach(guard -> reads.add(context.paths().path(guard.key())));
    }

    public CompletableFuture<CommitResult> future() {
        return result;
    }

    @Override
    public Set<String> writes() {
        return writes;
    }

    @Override
    public Set<String> reads() {
        return reads;
    }

    private String path(Op op) {
        return context.paths().path(op.key());
    }

    @Override
    boolean plan(CommitPlan plan) {
        expected.begin();
        for (Guard guard : commit.guards()) {
            if (guard instanceof Guard.Unchanged unchanged) {
                expected.require(context.paths().path(unchanged.key()), unchanged.modRevision());
            }
        }
        for (Op op : commit.ops()) {
            if (expectation(op) != Op.ANY_REVISION) {
                expected.require(path(op), expectation(op));
            }
        }
        if (!expected.known(this) || !parents.known(this, commit, context.paths())) {
            return false;
        }
        expected.addChecks(plan);
        guards(plan);
        changes(plan);
        return true;
    }

    private static long expectation(Op op) {
        if (op instanceof Op.Update update) {
            return update.expectedRevision();
        }
        return op instanceof Op.Delete delete ? delete.expectedRevision() : Op.ANY_REVISION;
    }

    private int version(String path, long revision) {
        return revision == Op.ANY_REVISION ? -1 : expected.version(path, revision);
    }

    private void guards(CommitPlan plan) {
        for (int i = 0; i < commit.guards().size(); i++) {
            Guard guard = commit.guards().get(i);
            String path = context.paths().path(guard.key());
            plan.guard(
                    i, path, guard instanceof Guard.Unchanged unchanged ? version(path, unchanged.modRevision()) : -1);
        }
    }

    private void changes(CommitPlan plan) {
        MissingParents.Walk walk = parents.walk();
        for (int i = 0; i < commit.ops().size(); i++) {
            Op op = commit.ops().get(i);
            String path = path(op);
            if (op instanceof Op.Create create) {
                for (String parent : walk.missingFor(path)) {
                    plan.parent(i, parent);
                }
                plan.create(
                        i,
                        path,
                        data(create.value()),
                        create.lifetime() == Op.Lifetime.SESSION ? CreateMode.EPHEMERAL : CreateMode.PERSISTENT);
            } else if (op instanceof Op.Update update) {
                plan.update(i, path, data(update.value()), version(path, update.expectedRevision()));
            } else {
                plan.delete(i, path, version(path, expectation(op)));
                walk.deleted(path);
            }
        }
    }

    private static byte @Nullable [] data(@Nullable Bytes value) {
        return value == null ? null : value.toByteArray();
    }

    @Override
    void follow() {}

    @Override
    void succeeded(CommitPlan plan, List<OpResult> results, long revision) {
        for (int i = 0; i < results.size(); i++) {
            if (plan.part(i).purpose() == CommitPlan.Purpose.BUMP
                    && results.get(i) instanceof OpResult.SetDataResult bumped) {
                context.stripes()
                        .stripeRead(plan.part(i).index(), bumped.getStat().getVersion());
            }
        }
        for (int i = 0; i < results.size(); i++) {
            if (plan.part(i).purpose() == CommitPlan.Purpose.CHANGE) {
                remember(plan.ops().get(i).getPath(), results.get(i), revision);
            }
        }
        foundHappened(revision);
    }

    private void remember(String path, OpResult changed, long revision) {
        if (changed instanceof OpResult.CreateResult) {
            context.stripes().observed(path, revision, 0);
        } else if (changed instanceof OpResult.SetDataResult updated) {
            context.stripes().observed(path, revision, updated.getStat().getVersion());
        }
    }

    @Override
    void foundHappened(long revision) {
        context.dispatcher().done(this);
        context.watches().afterCommit(writes, revision, () -> result.settle(new CommitResult(revision)));
    }

    @Override
    void refused(CommitPlan.Part part, Code code) {
        switch (part.purpose()) {
            // AHEAD: an earlier write on the same key has not taken effect, and is sent again. STRIPE: a key of the
            // stripe was created since the look-up. Neither fails the commit.
            case AHEAD -> send();
            case STRIPE -> {
                context.stripes().forget(part.index());
                send();
            }
            case GUARD -> failNow(guardFailure(part.index(), code));
            case PARENT, CHANGE -> changeRefused(part, code);
            default -> layoutRefused(code);
        }
    }

    /** Handles a refused write to one of the adapter's own nodes, which an operator may have deleted. */
    private void layoutRefused(Code code) {
        if (code == Code.NONODE) {
            restoreLayout();
        } else {
            failNow(context.acl().failure(code, "a commit"));
        }
    }

    private QuorateException guardFailure(int index, Code code) {
        boolean isGuardFailure = code == Code.NONODE || code == Code.BADVERSION;
        return isGuardFailure
                ? CommitFailedException.guardFailed(index, commit.guards().get(index))
                : Replies.failure(
                        code, "a guard on " + commit.guards().get(index).key());
    }

    private void changeRefused(CommitPlan.Part part, Code code) {
        Op op = commit.ops().get(part.index());
        boolean parent = part.purpose() == CommitPlan.Purpose.PARENT;
        if (op instanceof Op.Create && (code == Code.NONODE || (parent && code == Code.NODEEXISTS))) {
            parents.lookUp();
            send();
            return;
        }
        failNow(changeFailure(part.index(), op, code));
    }

    private QuorateException changeFailure(int index, Op op, Code code) {
        return switch (code) {
            case NODEEXISTS -> CommitFailedException.keyExists(index, op.key());
            case NONODE -> CommitFailedException.noSuchKey(index, op.key());
            case BADVERSION -> CommitFailedException.unexpectedRevision(index, op.key(), expectation(op));
            case NOTEMPTY -> CommitFailedException.hasChildren(index, op.key());
            case NOCHILDRENFOREPHEMERALS -> CommitFailedException.parentIsOwned(index, op.key());
            default -> context.acl().failure(code, "a change of " + op.key());
        };
    }

    @Override
    void fail(QuorateException failure) {
        context.watches().afterRead(new LinkedHashSet<>(writes), () -> result.fail(failure));
    }

    @Override
    public void end(QuorateException cause) {
        result.fail(
                mayHaveHappened()
                        ? new OutcomeUnknownException(
                                "the session ended while a commit was under way; read before retrying", cause)
                        : cause);
    }
}
