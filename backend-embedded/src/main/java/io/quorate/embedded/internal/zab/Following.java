package io.quorate.embedded.internal.zab;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The role of a member that follows a leader, or tries to.
 *
 * <p>In discovery, it sends its last accepted epoch, makes the leader's epoch durable, and reports its history. In
 * synchronization, it changes its log as the leader requests, and acknowledges when all of it is durable. In broadcast,
 * it logs, acknowledges and applies. Everything that it acknowledges or reports results from a completion of the
 * storage.
 *
 * <p>{@link ZabPeer} calls it during its steps, on one thread. {@code leader} and {@code sender} are positions (id
 * minus one). {@code peer.look} ends this role, and starts an election. A <i>round</i> is a numbered heartbeat by which
 * the leader confirms that it still leads.
 *
 * <p>A <i>voter</i> counts in quorums. A member that lost its disk follows without a vote, until the leader sends ADMIT
 * and the member has made that durable. {@code peer.roleNumber} identifies this role in requests to the storage. The
 * argument of {@code peer.look} is the id of the preferred next leader, or 0.
 */
final class Following extends Role {

    private final int leader;
    private final DurableState state;

    /** The tick at which the role began, or at which the last part of a snapshot or a history arrived. */
    private long progressAt;

    /** The tick of the last answer to a heartbeat. */
    private long pongAt;

    /** The epoch that the leader has offered; 0 until then. */
    private long epoch;

    private EpochPromise promise;

    /** The end of the log, including records that are not yet durable. */
    private LogPoint end;

    private StorageCompletion.DurableIndex durable;

    /** The last index of the synchronization stream; -1 until NEWLEADER has confirmed the end of the log. */
    private long syncEnd = -1;

    /** The last index that this member has acknowledged; -1 before the first. */
    private long acknowledged = -1;

    /** The last index that the leader has acknowledged. This member's copy completes a quorum for it. */
    private long leaderAcknowledged;

    /** Messages that wait until the storage has truncated the log or installed a snapshot; otherwise null. */
    private @Nullable ArrayDeque<Message> held;

    /** The records of this step, which {@link #flush} passes to the storage. */
    private final ArrayDeque<LogRecord> unlogged = new ArrayDeque<>();

    /** The last round that this member answered while it was up to date. Every proposal names the newest round. */
    private long answeredRound;

    /** The round that {@link #flush} must answer, or 0. */
    private long unansweredRound;

    Following(ZabPeer peer, int leader, DurableState state, StorageCompletion.DurableIndex durable) {
        super(peer, RoleName.FOLLOWING, Phase.DISCOVERY);
        this.leader = leader;
        this.state = state;
        this.durable = durable;
        this.promise = state.promise();
        this.progressAt = peer.now;
        this.pongAt = peer.now;
        this.end = state.history().end();
    }

    @Override
    long epoch() {
        return epoch;
    }

    @Override
    int leader() {
        return ZabPeer.idOf(leader);
    }

    @Override
    void enter() {
        // These members asked to follow this one during the election.
        for (int member = 0; member < ZabPeer.POSITIONS; member++) {
            if (peer.waiting[member] != null) {
                peer.disconnect(member, "does not lead");
            }
        }
        sendFollowerInfo();
    }

    private void sendFollowerInfo() {
        peer.send(
                leader, new Message.FollowerInfo(promise.epoch(), promise.voter(), state.disk(), peer.config.format()));
    }

    @Override
    void leave() {
        peer.disconnect(leader, "no longer follows");
    }

    @Override
    void tick() {
        boolean silent = peer.now - Math.max(peer.heardAt[leader], progressAt) > peer.config.electionTicks();
        boolean joins = phase != Phase.BROADCAST;
        if (silent || (joins && peer.now - progressAt > peer.config.syncTicks())) {
            if (joins) {
                peer.avoid(leader);
            }
            peer.startElection(0);
        }
    }

    @Override
    void receive(int sender, Message message) {
        switch (message) {
            case Message.Propose m -> onPropose(sender, m);
            case Message.Commit m -> onCommit(sender, m);
            case Message.Ack m -> onAck(sender, m);
            case Message.Ping m -> onPing(sender, m);
            case Message.LeaderInfo m -> onLeaderInfo(sender, m);
            case Message.Replaced m -> onReplaced(sender, m);
            case Message.Excluded m -> onExcluded(sender, m);
            case Message.Diff m -> onDiff(sender, m);
            case Message.Truncate m -> onTruncate(sender, m);
            case Message.Snapshot m -> onSnapshot(sender, m);
            case Message.NewLeader m -> onNewLeader(sender, m);
            case Message.UpToDate m -> onUpToDate(sender, m);
            case Message.Admit m -> onAdmit(sender, m);
            case Message.HandOver m -> onHandOver(sender, m);
            default -> super.receive(sender, message);
        }
    }

    @Override
    void complete(StorageCompletion completion) {
        switch (completion) {
            case StorageCompletion.Appended c -> {
                durable = c.durable();
                if (durable.index() > end.index()) {
                    throw new InvariantViolation("GaplessHistory: more is durable than was logged");
                }
                acknowledge();
            }
            case StorageCompletion.PromisePersisted c -> onPromisePersisted(c);
            case StorageCompletion.Truncated c -> {
                durable = c.durable();
                end = c.end();
                releaseHeld();
            }
            case StorageCompletion.SnapshotInstalled c -> {
                durable = c.durable();
                end = c.point();
                peer.restored(c.point().index());
                releaseHeld();
            }
            default -> super.complete(completion);
        }
    }

    @Override
    void onNotification(int sender, Message.Notification m) {
        answer(sender, m, LogPoint.GENESIS, promise.voter());
        boolean declines = m.role() == RoleName.LOOKING && m.vote().member() != leader();
        if (sender == leader && declines && epoch == 0) {
            peer.startElection(0);
        }
    }

    @Override
    void onConnectionUp(int member) {
        if (member == leader) {
            // Before the leader has offered an epoch, nothing is lost with the old connection.
            if (epoch == 0) {
                sendFollowerInfo();
            } else {
                peer.startElection(0);
            }
        }
    }

    @Override
    void onConnectionDown(int member) {
        if (member == leader) {
            peer.startElection(0);
        }
    }

    /**
     * Returns whether a message comes from the leader in its epoch and in an expected phase, and refuses it otherwise.
     */
    private boolean isFromLeader(int sender, Message m, long messageEpoch, Phase... expected) {
        boolean inPhase = false;
        for (Phase p : expected) {
            inPhase |= p == phase;
        }
        if (sender != leader || messageEpoch != epoch || !inPhase) {
            refuse(
                    sender,
                    m,
                    "not from the leader " + leader() + " of epoch " + epoch + ", or unexpected in this phase");
            return false;
        }
        return true;
    }

    // Discovery.

    /** The ensemble has admitted another disk for this member, so this one may lack records. The member halts. */
    private void onReplaced(int sender, Message.Replaced m) {
        if (sender != leader || epoch != 0 || !promise.voter()) {
            refuse(sender, m, "not from the leader " + leader() + ", or unexpected in this phase");
            return;
        }
        if (state.history().end().isAfter(m.end())) {
            // This log is more recent than the leader's, and may admit this disk. So do not halt.
            peer.startElection(0);
        } else {
            peer.replaced(state.disk(), m.disk());
        }
    }

    private void onExcluded(int sender, Message.Excluded m) {
        if (sender != leader || epoch != 0) {
            refuse(sender, m, "not from the leader " + leader() + ", or unexpected in this phase");
            return;
        }
        peer.out().excluded(m.reason());
        peer.startElection(0);
    }

    private void onLeaderInfo(int sender, Message.LeaderInfo m) {
        if (sender != leader || epoch != 0) {
            refuse(sender, m, "not from the leader " + leader() + ", or repeated");
            return;
        }
        if (m.epoch() < promise.epoch()) {
            peer.startElection(0);
            return;
        }
        epoch = m.epoch();
        if (epoch > promise.epoch()) {
            EpochPromise next = new EpochPromise(epoch, leader(), m.incarnation(), promise.voter());
            peer.out().persistPromise(peer.roleNumber, next);
        } else {
            acknowledgeEpoch(promise.wasMadeTo(leader(), m.incarnation()));
        }
    }

    private void onPromisePersisted(StorageCompletion.PromisePersisted c) {
        promise = c.promise();
        if (phase == Phase.DISCOVERY) {
            acknowledgeEpoch(true);
        } else {
            // After discovery, only onAdmit stores a promise.
            peer.send(leader, new Message.Admitted(epoch));
        }
    }

    /** Accepts the epoch. A member counts for one leader in each epoch, and for none while it lacks its data. */
    private void acknowledgeEpoch(boolean promised) {
        InvariantViolation.require(
                state.history().end().epoch() <= epoch,
                "EpochsOnDisk: the epoch of the log is later than the accepted one");
        peer.send(leader, new Message.AckEpoch(epoch, promised && promise.voter(), state.history()));
    }

    // Synchronization.

    private void onDiff(int sender, Message.Diff m) {
        if (isFromLeader(sender, m, m.epoch(), Phase.DISCOVERY)) {
            if (m.index() != end.index()) {
                refuse(sender, m, "the log ends at " + end.index());
            } else {
                enterPhase(Phase.SYNCHRONIZATION);
            }
        }
    }

    private void onTruncate(int sender, Message.Truncate m) {
        if (!isFromLeader(sender, m, m.epoch(), Phase.DISCOVERY)) {
            return;
        }
        // Committed records in this log, and those in the snapshot, must stay.
        long floor = Math.max(
                Math.min(peer.commitIndex(), end.index()), state.snapshot().index());
        InvariantViolation.require(
                m.index() >= floor,
                "the leader asks to remove committed records: TRUNC to " + m.index() + ", committed " + floor);
        held = new ArrayDeque<>();
        enterPhase(Phase.SYNCHRONIZATION);
        peer.out().truncate(peer.roleNumber, m.index());
    }

    private void onSnapshot(int sender, Message.Snapshot m) {
        if (!isFromLeader(sender, m, m.epoch(), Phase.DISCOVERY)) {
            return;
        }
        InvariantViolation.require(
                m.point().index() >= peer.applied(),
                "the leader asks to undo applied records: SNAP at " + m.point() + ", applied " + peer.applied());
        held = new ArrayDeque<>();
        enterPhase(Phase.SYNCHRONIZATION);
        peer.out().installSnapshot(peer.roleNumber, m.point());
    }

    @Override
    void onTransferProgress(int member) {
        if (member != leader) {
            return;
        }
        progressAt = peer.now;
        // On a slow network, the leader's heartbeats wait behind the transfer. It must not take this member for silent.
        if (peer.now - pongAt > peer.config.heartbeatTicks()) {
            // Round 0 is only a sign of life, and confirms no read.
            pong(epoch, 0);
        }
    }

    private void pong(long ofEpoch, long round) {
        pongAt = peer.now;
        peer.send(leader, new Message.Pong(ofEpoch, round));
    }

    private void releaseHeld() {
        ArrayDeque<Message> messages = Objects.requireNonNull(held);
        held = null;
        while (!messages.isEmpty() && peer.isCurrent(this)) {
            receive(leader, messages.remove());
        }
    }

    private void onNewLeader(int sender, Message.NewLeader m) {
        if (!isFromLeader(sender, m, m.epoch(), Phase.SYNCHRONIZATION)) {
            return;
        }
        if (held != null) {
            held.add(m);
            return;
        }
        if (m.lastIndex() != end.index() || m.hash() != end.hash()) {
            refuse(sender, m, "the log ends at " + end.index() + " with another hash or index");
            return;
        }
        InvariantViolation.require(
                end.epoch() == epoch, "the synchronized log does not end in the epoch of its leader");
        syncEnd = m.lastIndex();
        acknowledge();
    }

    // Broadcast.

    private void onPropose(int sender, Message.Propose m) {
        if (!isFromLeader(sender, m, m.epoch(), Phase.SYNCHRONIZATION, Phase.BROADCAST)) {
            return;
        }
        if (held != null) {
            held.add(m);
            return;
        }
        if (syncEnd < 0) {
            onTransferProgress(sender);
        }
        for (LogRecord record : m.records()) {
            if (record.index() <= end.index()) {
                continue;
            }
            if (!isNext(record)) {
                refuse(sender, m, "does not continue the log, which ends at (" + end.epoch() + "," + end.index() + ")");
                return;
            }
            unlogged.add(record);
            end = record.point();
        }
        if (m.round() > answeredRound) {
            unansweredRound = m.round();
        }
        if (phase == Phase.BROADCAST) {
            learnCommit(m.commitIndex());
        }
    }

    /**
     * Returns whether a record continues the log: with the next index, the right hash, and an epoch between the last
     * one and the leader's.
     */
    private boolean isNext(LogRecord record) {
        return record.index() == end.index() + 1
                && record.prevHash() == end.hash()
                && record.epoch() >= end.epoch()
                && record.epoch() <= epoch;
    }

    private void acknowledge() {
        // The first acknowledgement covers the whole synchronization stream.
        boolean complete = syncEnd >= 0 && durable.index() >= syncEnd;
        if (complete && durable.index() > acknowledged) {
            acknowledged = durable.index();
            peer.send(leader, new Message.Ack(epoch, durable.index()));
        }
    }

    private void onUpToDate(int sender, Message.UpToDate m) {
        if (isFromLeader(sender, m, m.epoch(), Phase.SYNCHRONIZATION)) {
            if (acknowledged < 0) {
                refuse(sender, m, "this member has not acknowledged the stream");
                return;
            }
            enterPhase(Phase.BROADCAST);
            learnCommit(m.commitIndex());
        }
    }

    private void onCommit(int sender, Message.Commit m) {
        if (isFromLeader(sender, m, m.epoch(), Phase.BROADCAST)) {
            learnCommit(m.index());
        }
    }

    private void onAck(int sender, Message.Ack m) {
        if (!isFromLeader(sender, m, m.epoch(), Phase.BROADCAST)) {
            return;
        }
        if (m.index() > end.index() || m.index() < leaderAcknowledged) {
            refuse(sender, m, "the index is out of range");
        } else {
            leaderAcknowledged = m.index();
        }
    }

    private void learnCommit(long index) {
        if (index > end.index()) {
            peer.protocolError(leader, "commit " + index + " is after the end of the log at " + end.index());
        } else {
            peer.committed(index);
        }
    }

    private void onPing(int sender, Message.Ping m) {
        // A leader also sends heartbeats before it has chosen an epoch. Those have epoch 0.
        if (isFromLeader(sender, m, m.epoch() == 0 ? epoch : m.epoch(), Phase.values())) {
            pong(m.epoch(), m.round());
        }
    }

    private void onAdmit(int sender, Message.Admit m) {
        if (isFromLeader(sender, m, m.epoch(), Phase.BROADCAST)) {
            EpochPromise asVoter = new EpochPromise(promise.epoch(), promise.leader(), promise.incarnation(), true);
            peer.out().persistPromise(peer.roleNumber, asVoter);
        }
    }

    private void onHandOver(int sender, Message.HandOver m) {
        if (isFromLeader(sender, m, m.epoch(), Phase.BROADCAST)) {
            peer.startElection(m.successor());
        }
    }

    @Override
    void flush() {
        if (!unlogged.isEmpty()) {
            peer.out().append(peer.roleNumber, List.copyOf(unlogged));
            unlogged.clear();
        }
        if (phase == Phase.BROADCAST) {
            // The leader acknowledges only to a follower that forms a quorum with it, so two copies commit a record.
            peer.committed(Math.min(leaderAcknowledged, acknowledged));
            peer.applyThrough(end.index());
        }
        if (unansweredRound > 0) {
            pong(epoch, unansweredRound);
            // The leader may not count an answer during synchronization, so the round is answered again later.
            answeredRound = phase == Phase.BROADCAST ? unansweredRound : 0;
            unansweredRound = 0;
        }
    }
}
