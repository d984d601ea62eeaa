package io.quorate.embedded.internal.zab;

import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A leader's log, to which only the leader appends.
 *
 * <p>At the end of each step, the new records go to the storage and to the followers (<i>learners</i>). They are
 * durable later. Until then, the storage cannot return them, so this class keeps them for learners that join in the
 * meantime. Confined to the thread that steps the {@link ZabPeer}.
 */
final class LeaderLog {

    private final ZabPeer peer;

    /** The outline of the log, without its current end. */
    private History outline;

    private LogPoint end;
    /** The point of the newest snapshot, which a learner gets if the log cannot bring it up to date. */
    private LogPoint snapshot;

    private MembershipState membership;
    private StorageCompletion.DurableIndex durable;

    /** Records of the current step. */
    private final ArrayDeque<LogRecord> unsent = new ArrayDeque<>();

    private final ArrayDeque<LogRecord> undurable = new ArrayDeque<>();
    private long storageBusySince = Long.MAX_VALUE;

    LeaderLog(ZabPeer peer, DurableState state, StorageCompletion.DurableIndex durable) {
        this.peer = peer;
        this.outline = state.history();
        this.end = outline.end();
        this.snapshot = state.snapshot();
        this.membership = state.membership();
        this.durable = durable;
    }

    /** Returns the epoch of the last record. */
    long epoch() {
        return end.epoch();
    }

    long lastIndex() {
        return end.index();
    }

    LogPoint end() {
        return end;
    }

    /** Returns the members and disks that count, including changes that are not yet durable or committed. */
    MembershipState membership() {
        return membership;
    }

    /** Returns the last index on this member's disk. */
    long durableIndex() {
        return durable.index();
    }

    /** Returns the last index that this member's storage has received. */
    long writtenIndex() {
        return end.index() - unsent.size();
    }

    /** Returns the tick of the last progress of a busy storage, or {@link Long#MAX_VALUE} if it is idle. */
    long storageBusySince() {
        return storageBusySince;
    }

    /** Begins an epoch with its NEWLEADER record, and returns the index of that record. */
    long beginEpoch(long newEpoch, byte[] leader) {
        InvariantViolation.require(
                newEpoch > epoch(), "GlobalPrimaryOrder: the new epoch is not later than the epoch of the log");
        append(newEpoch, RecordType.NEWLEADER, leader, null);
        outline = outline.startingEpoch(end);
        return end.index();
    }

    /** Appends a record in the current epoch. {@code content} is the decoded payload, if the caller has it. */
    void append(RecordType type, byte[] payload, @Nullable Object content) {
        append(epoch(), type, payload, content);
    }

    private void append(long epoch, RecordType type, byte[] payload, @Nullable Object content) {
        LogRecord record = new LogRecord(epoch, end.index() + 1, end.hash(), type, payload, content);
        unsent.add(record);
        undurable.add(record);
        end = record.point();
        if (type != RecordType.TXN) {
            membership = membership.after(record);
            // From now on, the peer's quorums consist of the voters in this membership.
            peer.count(membership);
        }
        storageBusySince = Math.min(storageBusySince, peer.now);
    }

    boolean hasUnsent() {
        return !unsent.isEmpty();
    }

    /** Passes the records of this step to the storage, and returns them for the learners. */
    List<LogRecord> write() {
        List<LogRecord> batch = List.copyOf(unsent);
        unsent.clear();
        peer.out().append(peer.roleNumber, batch);
        return batch;
    }

    void written(StorageCompletion.DurableIndex through) {
        durable = through;
        if (durable.index() > end.index()) {
            throw new InvariantViolation("GaplessHistory: more is durable than was logged");
        }
        while (!undurable.isEmpty() && undurable.element().index() <= durable.index()) {
            undurable.remove();
        }
        storageBusySince = undurable.isEmpty() ? Long.MAX_VALUE : peer.now;
    }

    /**
     * Sends a learner the records that it lacks and the end of the log. The storage sends the durable ones, and this
     * class the others. Call {@link #write} first.
     *
     * @return {@code false} if the two logs contradict each other; then nothing was sent
     */
    boolean sendTo(Learner learner) {
        SyncPlan plan = SyncPlan.between(outline.endingAt(end), snapshot, learner.history);
        long connection = peer.connections[learner.member];
        switch (plan.kind()) {
            case DIFF -> peer.send(learner.member, new Message.Diff(epoch(), plan.after()));
            case TRUNC -> peer.send(learner.member, new Message.Truncate(epoch(), plan.after()));
            case SNAP -> peer.out().sendSnapshot(connection, epoch(), snapshot);
            case DIVERGED -> {
                return false;
            }
        }
        if (plan.after() < durable.index()) {
            peer.out().sendHistory(connection, epoch(), plan.after() + 1, durable.index());
        }
        if (!undurable.isEmpty()) {
            // During synchronization, a proposal carries no commit index and no heartbeat round.
            peer.send(learner.member, new Message.Propose(epoch(), List.copyOf(undurable), 0, 0));
        }
        peer.send(learner.member, new Message.NewLeader(epoch(), end.index(), end.hash()));
        return true;
    }

    void compacted(Event.SnapshotTaken e) {
        outline = outline.endingAt(end).compactedTo(e.base());
        snapshot = e.snapshot();
    }
}
