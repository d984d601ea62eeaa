package io.quorate.embedded.internal.tree.validation;

import static io.quorate.internal.Printable.printable;

import io.quorate.Commit;
import io.quorate.Guard;
import io.quorate.Key;
import io.quorate.Op;
import io.quorate.embedded.internal.tree.SessionRecord;
import io.quorate.embedded.internal.tree.SessionView;
import io.quorate.embedded.internal.tree.StateMachine;
import io.quorate.embedded.internal.tree.Znode;
import io.quorate.embedded.internal.tree.codec.TxnCodec;
import io.quorate.embedded.internal.tree.txn.LimitKind;
import io.quorate.embedded.internal.tree.txn.NodeChange;
import io.quorate.embedded.internal.tree.txn.NodeKind;
import io.quorate.embedded.internal.tree.txn.Paths;
import io.quorate.embedded.internal.tree.txn.Request;
import io.quorate.embedded.internal.tree.txn.Result;
import io.quorate.embedded.internal.tree.txn.TreeLimits;
import io.quorate.embedded.internal.tree.txn.Txn;
import io.quorate.embedded.internal.tree.txn.ValidationResult;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Turns requests into transactions on the leader.
 *
 * <p>It judges a request on the state after all earlier proposals, most of which are not applied yet. Create a
 * validator when a leadership begins and the whole log has been applied. Propose each transaction at the index that it
 * was made for. Drop the validator, and with it all memory of proposals, when the leadership ends or a proposal fails.
 *
 * <p>Use it on the thread of the state machine, which it reads and never changes.
 *
 * <p>The verdict is a {@link Txn} to propose, or an answer without one. An answer names the index that must be applied
 * before the leader sends it, or 0. The members' own clients send numbered operations; ZooKeeper (<i>port</i>) clients
 * send unnumbered batches. <i>Reaping</i> removes empty containers and expired nodes.
 */
public final class Validator {

    /** The number of deletions after which a reaping ends. */
    private static final int MAX_REAPED = 2_000;

    /** The bytes of paths after which a reaping ends. One more node with all its parents still fits the transaction. */
    private static final int MAX_REAPED_BYTES = 1 << 20;

    private final StateMachine state;
    private final TreeLimits configured;
    private TreeLimits limits;
    private TreeLimits portLimits;
    // ZooKeeper (port) clients get lower limits, so that room remains for the members' own clients.
    private final Reserve reserve = new Reserve();
    // Each lets one kind of client exceed a full state by the few bytes that it needs to remove data.
    private final CleanupAllowance cleanupAllowance = new CleanupAllowance();
    private final CleanupAllowance portCleanupAllowance = new CleanupAllowance();
    private long roomBytes = Long.MAX_VALUE;
    final PendingState pending;
    private final TxnCodec codec = new TxnCodec();

    /**
     * The sessions by password. A client that repeats its request because the answer was lost opens no second session.
     */
    private final Map<ByteBuffer, Long> sessions = new HashMap<>();

    /** For each session of a ZooKeeper client, the only connection whose requests are accepted. */
    private final Map<Long, Long> connections = new HashMap<>();

    private long unusedBeforeMillis = Long.MIN_VALUE;

    /** The index of the last proposal; at first, the applied index. */
    private long lastIndex;

    /** Creates a validator for a leadership that begins with the current state. */
    public Validator(StateMachine state, TreeLimits limits) {
        this.state = state;
        this.configured = limits;
        this.limits = limits;
        this.portLimits = Reserve.leftOf(limits);
        this.pending = new PendingState(state);
        this.lastIndex = state.appliedIndex();
        for (SessionRecord session : state.sessionRecords()) {
            sessions.put(ByteBuffer.wrap(session.opening.password()), session.id);
            reserve.opened(session.opening.ownerName());
        }
    }

    /**
     * Judges a request.
     *
     * @param index the index at which the leader will propose the transaction, if there is one
     * @param nowMillis the wall clock, for creation times and times to live
     * @throws IllegalArgumentException if the index has been proposed or applied
     */
    public ValidationResult validate(Request request, long index, long nowMillis) {
        if (index <= lastIndex || index <= state.appliedIndex()) {
            throw new IllegalArgumentException("index " + index + " was used before: " + lastIndex
                    + " was the last proposal, " + state.appliedIndex() + " is applied");
        }
        pending.forgetUpTo(state.appliedIndex());
        ValidationResult verdict = evaluate(request, index, nowMillis);
        if (verdict instanceof Txn) {
            lastIndex = index;
        }
        return verdict;
    }

    /** Limits the state to the number of bytes that the smallest member can hold. Affects later requests. */
    public void limitTo(long bytes) {
        if (bytes != roomBytes) {
            roomBytes = bytes;
            limits = configured.within(bytes);
            portLimits = Reserve.leftOf(limits);
        }
    }

    private ValidationResult evaluate(Request request, long index, long nowMillis) {
        if (!(request instanceof Request.OfSession ofSession)) {
            return request instanceof Request.OpenSession open
                    ? evaluateOpenSession(open, index, nowMillis)
                    : evaluateReap((Request.Reap) request, index, nowMillis);
        }
        PendingSession session = pending.session(ofSession.session());
        if (session == null || session.closedAt != 0) {
            return new ValidationResult.Answer(session == null ? 0 : session.closedAt, new Result.SessionGone());
        }
        if (request instanceof Request.Operation operation) {
            return evaluateOperation(operation, session, index, nowMillis);
        }
        return request instanceof Request.CloseSession close
                ? evaluateCloseSession(close, session, index, nowMillis)
                : evaluateUnnumbered((Request.Unnumbered) request, session, index, nowMillis);
    }

    private void add(Draft draft) {
        pending.add(draft);
        boolean isOfPort = draft.session != null && SessionView.isOfPort(draft.session.opening.ownerName());
        cleanupAllowance.proposed(draft, draft.session != null && !isOfPort, limits);
        portCleanupAllowance.proposed(draft, isOfPort, portLimits);
    }

    // ---- sessions

    private ValidationResult evaluateOpenSession(Request.OpenSession open, long index, long nowMillis) {
        ByteBuffer password = ByteBuffer.wrap(open.password());
        Long opened = sessions.get(password);
        if (opened != null) {
            return new ValidationResult.Answer(opened, Result.Done.INSTANCE);
        }
        int count = pending.sessionCount + 1;
        int most = reserve.sessionsFor(open.ownerName(), limits.sessions());
        if (count > most) {
            return refused(new Result.LimitExceeded(LimitKind.SESSIONS, 0, most, count));
        }
        Txn.OpenSession opening =
                new Txn.OpenSession(open.password(), open.timeoutMillis(), open.ownerName(), nowMillis);
        pending.add(new Draft(pending, limits, index, new PendingSession(index, opening)));
        pending.sessionCount++;
        reserve.opened(open.ownerName());
        sessions.put(password, index);
        return opening;
    }

    private ValidationResult evaluateCloseSession(
            Request.CloseSession close, PendingSession session, long index, long nowMillis) {
        Draft draft = new Draft(pending, limits, index, session);
        for (String path : ownedBy(session)) {
            require(draft.delete(0, path, Op.ANY_REVISION));
        }
        session.closedAt = index;
        sessions.remove(ByteBuffer.wrap(session.opening.password()), session.id);
        connections.remove(session.id);
        add(draft);
        pending.sessionCount--;
        reserve.closed(session.opening.ownerName());
        return new Txn.CloseSession(session.id, close.expired(), nowMillis, draft.changes);
    }

    /** Returns the paths of the nodes that a session owns after all proposals. */
    private Set<String> ownedBy(PendingSession session) {
        Set<String> paths = new LinkedHashSet<>();
        SessionRecord applied = state.sessionRecord(session.id);
        if (applied != null) {
            for (String path : applied.ephemeralPaths()) {
                PendingNode shadow = pending.shadow(path);
                if (shadow == null
                        || (shadow.exists && shadow.kind == NodeKind.EPHEMERAL && shadow.owner == session.id)) {
                    paths.add(path);
                }
            }
        }
        paths.addAll(session.created);
        return paths;
    }

    // ---- operations of a session

    private ValidationResult evaluateOperation(
            Request.Operation request, PendingSession session, long index, long nowMillis) {
        long operation = request.operation();
        if (operation <= session.lastOperation) {
            return answerRetry(session, operation);
        }
        long next = session.lastOperation + 1;
        if (operation != next) {
            return refused(new Result.OutOfOrder(next));
        }
        long acknowledged = Math.max(session.acknowledged, Math.min(request.acknowledged(), session.lastOperation));
        if (next - acknowledged > limits.results()) {
            return refused(new Result.LimitExceeded(LimitKind.RESULTS, 0, limits.results(), next - acknowledged));
        }
        return propose(request, session, acknowledged, index, nowMillis);
    }

    private ValidationResult answerRetry(PendingSession session, long operation) {
        if (operation <= session.acknowledged) {
            return refused(new Result.Forgotten());
        }
        return session.answer(operation)
                .or(() -> state.answer(session.id, operation))
                .orElseThrow();
    }

    private ValidationResult propose(
            Request.Operation request, PendingSession session, long acknowledged, long index, long nowMillis) {
        long operation = request.operation();
        Draft draft = new Draft(pending, limits, index, session);
        Result result = draft(request, draft);
        if (cleanupAllowance.appliesTo(result, session, limits)) {
            draft.undo();
            draft = new Draft(pending, limits.withAnyRoom(), index, session);
            Result again = draft(request, draft);
            // Without the limit, the request may fail for a reason of its own. The client then gets that failure.
            if (again instanceof Result.Failed || (isSuccess(again) && cleanupAllowance.admit(draft, limits))) {
                result = again;
            }
        }
        Txn.Write write = new Txn.Write(session.id, operation, acknowledged, nowMillis, draft.changes, result);
        int size = isSuccess(result) && mayExceed(write) ? codec.encode(write).length : 0;
        if (size > limits.txnBytes()) {
            result = new Result.LimitExceeded(LimitKind.TXN_BYTES, 0, limits.txnBytes(), size);
        }
        if (!isSuccess(result)) {
            draft.undo();
            // A retry must get the same failure, even if the operation would succeed by then.
            write = new Txn.Write(session.id, operation, acknowledged, nowMillis, List.of(), result);
        }
        session.record(index, operation, acknowledged, result);
        add(draft);
        return write;
    }

    private Result draft(Request.Operation request, Draft draft) {
        if (request instanceof Request.Refused refused) {
            return refused.why();
        }
        if (request instanceof Request.Write write) {
            return draftCommit(write.commit(), draft);
        }
        if (request instanceof Request.Enqueue enqueue) {
            return draftEnqueue(enqueue, draft);
        }
        return draftDequeue((Request.Dequeue) request, draft);
    }

    private Result draftCommit(Commit commit, Draft draft) {
        int size = commit.guards().size() + commit.ops().size();
        if (size > limits.commitSize()) {
            return new Result.LimitExceeded(LimitKind.COMMIT_SIZE, 0, limits.commitSize(), size);
        }
        for (int i = 0; i < commit.guards().size(); i++) {
            if (!holds(commit.guards().get(i))) {
                return new Result.Failed(Result.Reason.GUARD_FAILED, i);
            }
        }
        for (int i = 0; i < commit.ops().size(); i++) {
            Result failure = draftOp(i, commit.ops().get(i), draft);
            if (failure != null) {
                return failure;
            }
        }
        Result full = draft.checkGrowth();
        return full != null ? full : Result.Done.INSTANCE;
    }

    private boolean holds(Guard guard) {
        PendingNode node = pending.node(guard.key().toString());
        // The key of a ticket is never used again, so its existence proves that its owner holds it.
        return node != null && !(guard instanceof Guard.Unchanged unchanged && node.mzxid != unchanged.modRevision());
    }

    private @Nullable Result draftOp(int position, Op op, Draft draft) {
        String path = op.key().toString();
        if (op instanceof Op.Update update) {
            return draft.update(
                    position,
                    new NodeChange.Updated(path, NodeChange.dataOf(update.value())),
                    update.expectedRevision());
        }
        if (op instanceof Op.Delete delete) {
            return draft.delete(position, path, delete.expectedRevision());
        }
        Op.Create create = (Op.Create) op;
        NodeKind kind = create.lifetime() == Op.Lifetime.SESSION ? NodeKind.EPHEMERAL : NodeKind.PERSISTENT;
        NodeChange.Created created = new NodeChange.Created(path, NodeChange.dataOf(create.value()), kind, 0, true);
        return draft.create(position, created, NodeKind.PERSISTENT);
    }

    private Result draftEnqueue(Request.Enqueue enqueue, Draft draft) {
        int tickets = enqueue.queues().size();
        if (tickets > limits.commitSize()) {
            return new Result.LimitExceeded(LimitKind.COMMIT_SIZE, 0, limits.commitSize(), tickets);
        }
        byte[] data = NodeChange.dataOf(enqueue.value());
        long bytes = data == null ? 0 : (long) data.length * tickets;
        if (bytes > limits.txnBytes()) {
            // Check this before encoding a copy of the value for each ticket.
            return new Result.LimitExceeded(LimitKind.TXN_BYTES, 0, limits.txnBytes(), bytes);
        }
        List<String> paths = new ArrayList<>(tickets);
        for (int i = 0; i < tickets; i++) {
            String queue = enqueue.queues().get(i).toString();
            PendingNode parent = pending.node(queue);
            String name = Paths.ticket(enqueue.label(), enqueue.id(), parent == null ? 0 : parent.sequence);
            String path = Paths.child(queue, name);
            NodeChange.Created ticket = new NodeChange.Created(path, data, NodeKind.EPHEMERAL, 0, true);
            Result unnameable = checkPath(i, path);
            Result failure = unnameable != null ? unnameable : draft.create(i, ticket, NodeKind.CONTAINER);
            if (failure != null) {
                return failure;
            }
            paths.add(path);
        }
        return new Result.Created(paths);
    }

    private static @Nullable Result checkPath(int position, String path) {
        int bytes = Paths.utf8Length(path);
        if (bytes > Key.MAX_BYTES) {
            return new Result.LimitExceeded(LimitKind.KEY_BYTES, position, Key.MAX_BYTES, bytes);
        }
        int segment = Paths.utf8Length(Paths.name(path));
        if (segment > Key.MAX_SEGMENT_BYTES) {
            return new Result.LimitExceeded(LimitKind.SEGMENT_BYTES, position, Key.MAX_SEGMENT_BYTES, segment);
        }
        int depth = Paths.depth(path);
        return depth > Key.MAX_DEPTH
                ? new Result.LimitExceeded(LimitKind.KEY_DEPTH, position, Key.MAX_DEPTH, depth)
                : null;
    }

    private Result draftDequeue(Request.Dequeue dequeue, Draft draft) {
        String path = dequeue.ticket().toString();
        PendingNode node = pending.node(path);
        if (node == null || node.kind != NodeKind.EPHEMERAL) {
            return new Result.Dequeued(false);
        }
        require(draft.delete(0, path, Op.ANY_REVISION));
        return new Result.Dequeued(true);
    }

    // ---- batches of sessions that do not number them

    private ValidationResult evaluateUnnumbered(
            Request.Unnumbered request, PendingSession session, long index, long nowMillis) {
        if (request instanceof Request.Claim claim) {
            connections.put(session.id, claim.connection());
            return new ValidationResult.Answer(state.appliedIndex(), Result.Done.INSTANCE);
        }
        // A new leader knows of no claim, so it accepts the first connection that it hears from.
        Long heard = connections.putIfAbsent(session.id, request.connection());
        if (heard != null && heard != request.connection()) {
            return refused(new Result.Moved());
        }
        return evaluateBatch((Request.Batch) request, session, index, nowMillis);
    }

    /**
     * A batch that changes nothing needs no transaction. Its answer is true once all proposals are applied on which it
     * was judged.
     */
    private ValidationResult evaluateBatch(Request.Batch batch, PendingSession session, long index, long nowMillis) {
        Draft draft = new Draft(pending, portLimits, index, session);
        Result failure = draftBatch(batch, draft);
        if (failure != null && portCleanupAllowance.appliesTo(failure, session, limits)) {
            draft.undo();
            draft = new Draft(pending, portLimits.withAnyRoom(), index, session);
            Result again = draftBatch(batch, draft);
            if (again instanceof Result.Failed || (again == null && portCleanupAllowance.admit(draft, limits))) {
                failure = again;
            }
        }
        // The leader numbers the operation. No client will ask for its result again.
        long operation = session.lastOperation + 1;
        Txn.Write write =
                new Txn.Write(session.id, operation, operation - 1, nowMillis, draft.changes, Result.Done.INSTANCE);
        int size = failure == null && mayExceed(write) ? codec.encode(write).length : 0;
        if (size > limits.txnBytes()) {
            failure = new Result.LimitExceeded(LimitKind.TXN_BYTES, 0, limits.txnBytes(), size);
        }
        if (failure != null) {
            draft.undo();
        }
        if (draft.changes.isEmpty()) {
            return new ValidationResult.Answer(lastIndex, failure == null ? Result.Done.INSTANCE : failure);
        }
        session.record(index, operation, operation - 1, Result.Done.INSTANCE);
        add(draft);
        return write;
    }

    private static @Nullable Result draftBatch(Request.Batch batch, Draft draft) {
        // ZooKeeper clients expect ZooKeeper's limit on values, which is above that of the members' own clients.
        draft.maxDataBytes = TreeLimits.HARD_DATA_BYTES;
        return new BatchDraft(draft, batch.client()).add(batch.ops());
    }

    // ---- reaping

    /**
     * Lets a {@link Request.Reap} also remove the containers that never had a child and were last modified before a
     * time.
     */
    public void allowReapingUnusedBefore(long millis) {
        unusedBeforeMillis = millis;
    }

    private ValidationResult evaluateReap(Request.Reap reap, long index, long nowMillis) {
        Draft draft = new Draft(pending, limits, index, null);
        long bytes = 0;
        for (String path : reap.paths()) {
            int before = draft.changes.size();
            if (before >= MAX_REAPED || bytes >= MAX_REAPED_BYTES) {
                break;
            }
            if (pending.node(path) != null && isReapable(path, nowMillis)) {
                reap(path, draft);
                bytes += (long) (draft.changes.size() - before) * Paths.utf8Length(path);
            }
        }
        if (draft.changes.isEmpty()) {
            return new ValidationResult.Nothing();
        }
        add(draft);
        return new Txn.Reap(nowMillis, draft.changes);
    }

    /** Deletes a node, and with it each parent that is a container and had no other child. */
    private void reap(String path, Draft draft) {
        String parentPath = Paths.parent(path);
        Znode parent = state.node(parentPath);
        boolean isLast = parent != null
                && parent.stat().kind() == NodeKind.CONTAINER
                && parent.childCount() == 1
                && pending.shadow(parentPath) == null;
        require(draft.delete(0, path, Op.ANY_REVISION));
        if (isLast) {
            reap(parentPath, draft);
        }
    }

    /** Returns whether the state allows to reap a node, and no proposal has changed it since. */
    private boolean isReapable(String path, long nowMillis) {
        Znode node = state.node(path);
        if (node == null || pending.shadow(path) != null) {
            return false;
        }
        return node.isSpentContainer()
                || (node.isUnusedContainer() && node.stat().mtime() < unusedBeforeMillis)
                || node.hasOutlived(nowMillis);
    }

    private static ValidationResult refused(Result result) {
        return new ValidationResult.Answer(0, result);
    }

    private static boolean isSuccess(Result result) {
        return result instanceof Result.Done || result instanceof Result.Created || result instanceof Result.Dequeued;
    }

    /** Returns whether a transaction may be too large, by an upper estimate that avoids encoding it. */
    private boolean mayExceed(Txn.Write write) {
        // Generous allowances: for the fixed fields, for three bytes of UTF-8 per character, and for each change.
        long bytes = 4096;
        for (NodeChange change : write.changes()) {
            bytes += 3L * change.path().length() + 32;
            if (change instanceof NodeChange.Created created) {
                bytes += (created.data() == null ? 0 : created.data().length)
                        + 3L * created.access().sizeInBytes();
            } else if (change instanceof NodeChange.Permitted permitted) {
                bytes += 3L * permitted.access().sizeInBytes();
            } else if (change instanceof NodeChange.Updated updated && updated.data() != null) {
                bytes += updated.data().length;
            }
        }
        return bytes > limits.txnBytes();
    }

    private static void require(@Nullable Result failure) {
        if (failure != null) {
            throw new IllegalStateException(printable("a deletion failed unexpectedly: " + failure));
        }
    }
}
