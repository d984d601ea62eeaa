package io.quorate.embedded.internal.tree.validation;

import io.quorate.embedded.internal.tree.SessionRecord;
import io.quorate.embedded.internal.tree.StateMachine;
import io.quorate.embedded.internal.tree.Znode;
import io.quorate.embedded.internal.tree.txn.NodeKind;
import io.quorate.embedded.internal.tree.txn.Paths;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The changes that all proposals of this leadership make to the applied state.
 *
 * <p>Each changed node or session shadows the applied one until the proposal is applied. No other object knows of the
 * proposals, so dropping this one forgets them all. The leader validates each request against this view. Confined to
 * the member's thread.
 */
final class PendingState {

    /** A proposed transaction, with the nodes and sessions whose shadows it has set. */
    record Proposal(long index, List<Draft.Shadowed> nodes, List<PendingSession> sessions) {}

    private final StateMachine state;
    private final Map<String, PendingNode> nodes = new HashMap<>();
    private final Map<Long, PendingSession> sessions = new HashMap<>();

    /** The proposals that were unapplied at the last call of {@link #forgetUpTo}. */
    final ArrayDeque<Proposal> proposals = new ArrayDeque<>();

    long nodeCount;
    long totalBytes;
    int sessionCount;

    PendingState(StateMachine state) {
        this.state = state;
        this.nodeCount = state.nodes();
        this.totalBytes = state.totalBytes();
        this.sessionCount = state.sessionRecords().size();
    }

    /** Returns the shadow of a node, which may be a deleted one, or {@code null} if it has none. */
    @Nullable
    PendingNode shadow(String path) {
        return nodes.get(path);
    }

    /** Replaces the shadow of a node, or removes it, and returns the previous one. {@code null} stands for none. */
    @Nullable
    PendingNode shadow(String path, @Nullable PendingNode node) {
        return node == null ? nodes.remove(path) : nodes.put(path, node);
    }

    /** Returns a node, or {@code null} if it does not exist. */
    @Nullable
    PendingNode node(String path) {
        PendingNode shadow = nodes.isEmpty() ? null : nodes.get(path);
        if (shadow != null) {
            return shadow.exists ? shadow : null;
        }
        Znode node = state.node(path);
        return node == null ? null : new PendingNode(node, node.stat());
    }

    /** Returns a session that is open or about to be closed, or {@code null}. */
    @Nullable
    PendingSession session(long id) {
        PendingSession pending = sessions.get(id);
        if (pending != null) {
            return pending;
        }
        SessionRecord record = state.sessionRecord(id);
        return record == null ? null : new PendingSession(record);
    }

    /** Adds a draft to the pending state, on which the leader judges the next request. */
    void add(Draft draft) {
        Proposal proposal = new Proposal(draft.index, draft.shadowed, new ArrayList<>(1));
        if (draft.session != null) {
            change(draft.session, proposal);
        }
        for (Draft.Ownership change : draft.ownerships) {
            PendingSession owner = session(change.session());
            if (owner != null) {
                own(owner, change);
                change(owner, proposal);
            }
        }
        proposals.addLast(proposal);
    }

    /** Makes a session a shadow, and notes in its {@code index} the last proposal that changed it. */
    private void change(PendingSession session, Proposal by) {
        if (session.index != by.index()) {
            session.index = by.index();
            sessions.put(session.id, session);
            by.sessions().add(session);
        }
    }

    private static void own(PendingSession owner, Draft.Ownership change) {
        int sign = change.gained() ? 1 : -1;
        owner.ephemerals += sign;
        owner.ephemeralPathBytes += (long) sign * Paths.utf8Length(change.path());
        if (change.gained()) {
            owner.created.add(change.path());
        } else {
            owner.created.remove(change.path());
        }
    }

    /** Drops the shadows of applied proposals. */
    void forgetUpTo(long applied) {
        while (!proposals.isEmpty() && proposals.getFirst().index() <= applied) {
            Proposal first = proposals.removeFirst();
            for (Draft.Shadowed node : first.nodes()) {
                forget(node.path(), first.index());
            }
            for (PendingSession session : first.sessions()) {
                session.forgetUpTo(applied);
                if (session.index == first.index()) {
                    sessions.remove(session.id);
                }
            }
        }
    }

    private void forget(String path, long index) {
        PendingNode shadow = nodes.get(path);
        // A later proposal has changed the node again, and its shadow must stay.
        if (shadow == null || shadow.index != index) {
            return;
        }
        nodes.remove(path);
        // The owner's "created" lists only ephemeral nodes that are not applied yet, and this one now is.
        if (shadow.exists && shadow.kind == NodeKind.EPHEMERAL) {
            PendingSession owner = sessions.get(shadow.owner);
            if (owner != null) {
                owner.created.remove(path);
            }
        }
    }
}
