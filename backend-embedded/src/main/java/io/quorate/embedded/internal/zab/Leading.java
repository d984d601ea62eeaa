package io.quorate.embedded.internal.zab;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The role of a member that leads one ZAB epoch, or tries to.
 *
 * <p>A leader passes through discovery, synchronization and broadcast once. If it loses its quorum, the role ends. It
 * reads no clock, but counts ticks.
 *
 * <p>This class decides when each step happens. {@link Learners} has the followers and their quorums, {@link LeaderLog}
 * the log, {@link QuorumRounds} the pending reads, and {@link MemberChanges} the members and disks that count.
 *
 * <p>{@link ZabPeer} calls it during its steps, on one thread. A <i>learner</i> is a connected follower. A
 * {@code sender} or {@code member} is a position (id minus one). {@code peer.look} ends this role.
 *
 * <p>The argument of {@code peer.look} is the id of the preferred next leader, or 0. A <i>round</i> is a numbered
 * heartbeat by which a quorum confirms, for pending reads, that this member still leads. A learner that lost its disk
 * is no <i>voter</i>, and counts in no quorum, until the leader has logged its <i>admission</i>. {@code learners.send}
 * reaches all learners at the given stage or later: CONNECTED, EPOCH_ACKED, SYNCHRONIZING, ACTIVE.
 */
final class Leading extends Role {

    /*
     * The phases, with the steps of the ZAB paper (Junqueira, Reed, Serafini: "Zab: High-performance broadcast for
     * primary-backup systems", DSN 2011, section IV).
     *
     * Discovery. Step l.1.1: the leader waits for the FOLLOWERINFO of a quorum, which includes itself, and chooses an epoch
     * later than any that these members accepted. It makes its own promise durable before it sends LEADERINFO, so that it
     * never offers an epoch twice. Step l.1.2: it waits for the ACKEPOCH of a quorum that counts for it and is not more
     * recent. In the paper, the leader adopts the most recent history of any quorum. This leader waits for members that are
     * not more recent than itself, and gives up when they cannot form a quorum. The next election will most likely choose
     * the more recent member.
     *
     * Synchronization. Step l.2.1: the leader appends NEWLEADER to its log, which makes the epoch part of the history, and
     * sends each follower the records that it lacks. Step l.2.2: when a quorum, including the leader, has acknowledged, the
     * epoch is established, and the leader sends UPTODATE (COMMIT-LD).
     *
     * Broadcast. Steps l.3.1 and l.3.2: the leader sends proposals and commits. Acknowledgements are cumulative. Step l.3.3: a
     * follower that joins later passes through discovery and synchronization alone. Unlike in the paper, the leader also
     * acknowledges its own copy, so that a follower can commit without another round trip.
     */

    private final Learners learners;
    private final LeaderLog log;
    private final MemberChanges changes;
    private final QuorumRounds rounds;

    /** The end of this member's log when it was elected. */
    private final LogPoint electedWith;

    /** The newest epoch that this member had accepted before it was elected. */
    private final long acceptedEpoch;

    private final int maxUncommitted;

    /** The chosen epoch, or 0. The leader offers it when its promise is durable. */
    private long chosenEpoch;

    private boolean promised;
    /** The index of this epoch's NEWLEADER record; 0 during discovery. */
    private long newLeaderIndex;

    private long announcedCommit;

    /** The last index that this leader has acknowledged to a follower, which may have committed it since. */
    private long announcedDurable;

    /** The tick at which the role began, or at which the last part of a transfer left for a voter. */
    private long progressAt;

    private long heartbeatAt;
    /** The last tick at which a quorum followed. */
    private long quorumAt;
    /** The tick at which a hand-over to another member began; {@link Long#MAX_VALUE} if none is in progress. */
    private long handingOverSince = Long.MAX_VALUE;

    /** The ids of the members that should not take over in the present hand-over. */
    private Set<Integer> unsuited = Set.of();

    Leading(ZabPeer peer, DurableState state, StorageCompletion.DurableIndex durable) {
        super(peer, RoleName.LEADING, Phase.DISCOVERY);
        this.learners = new Learners(peer);
        this.log = new LeaderLog(peer, state, durable);
        this.changes = new MemberChanges(peer, learners, log);
        this.rounds = new QuorumRounds(peer, learners);
        this.progressAt = peer.now;
        this.electedWith = log.end();
        this.acceptedEpoch = state.promise().epoch();
        this.maxUncommitted = peer.config.maxUncommitted();
    }

    @Override
    long epoch() {
        return promised ? chosenEpoch : 0;
    }

    @Override
    int leader() {
        return peer.config.self();
    }

    /** Returns the index of the next proposal, or 0 if this member does not accept proposals now. */
    long nextIndex() {
        return takesProposals() ? log.lastIndex() + 1 : 0;
    }

    private boolean takesProposals() {
        return phase == Phase.BROADCAST
                && handingOverSince == Long.MAX_VALUE
                && log.lastIndex() - peer.commitIndex() < maxUncommitted;
    }

    @Override
    void enter() {
        // These members asked to follow during the election. The epoch is not established yet, hence false.
        for (int member = 0; member < ZabPeer.POSITIONS; member++) {
            Message.FollowerInfo info = peer.waiting[member];
            if (info != null && changes.mayFollow(member, info, false)) {
                learners.add(member, info);
            }
        }
        chooseEpoch();
    }

    @Override
    void leave() {
        for (Learner learner : learners.all()) {
            peer.disconnect(learner.member, "no longer leads");
        }
    }

    @Override
    void onConnectionDown(int member) {
        learners.remove(member);
    }

    // Time.

    @Override
    void tick() {
        dropSilentLearners();
        if (mustStepDown()) {
            peer.startElection(0);
            return;
        }
        if (peer.now - heartbeatAt >= peer.config.heartbeatTicks()) {
            heartbeatAt = peer.now;
            learners.send(Learner.Stage.CONNECTED, new Message.Ping(epoch(), rounds.current()));
        }
        for (Learner learner : learners.all()) {
            if (takesProposals()) {
                changes.proposeAdmission(learner);
            }
        }
        if (takesProposals()) {
            changes.promote();
            changes.raiseFormat();
        }
        // A member whose ACKEPOCH was awaited may have been dropped above, which can decide the discovery.
        considerSynchronization();
    }

    private void dropSilentLearners() {
        for (Learner learner : learners.all()) {
            if (!peer.hasHeardOf(learner.member)) {
                peer.disconnect(learner.member, "silent");
                learners.remove(learner.member);
            }
        }
    }

    private boolean mustStepDown() {
        long now = peer.now;
        if (phase != Phase.BROADCAST) {
            return now - progressAt > peer.config.syncTicks();
        }
        if (learners.areQuorum(peer.quorum(), Set.of())) {
            quorumAt = now;
        }
        if (now - quorumAt > peer.config.electionTicks()) {
            return true;
        }
        // A single member keeps leading even if its storage does not respond, because reads still work.
        return peer.quorum().members > 1 && now - log.storageBusySince() > peer.config.stallTicks();
    }

    boolean isFollowedWithout(Set<Integer> ids) {
        return phase == Phase.BROADCAST && learners.areQuorum(peer.quorum(), ids);
    }

    Map<Integer, Long> behind() {
        Map<Integer, Long> behind = new TreeMap<>();
        for (Learner learner : learners.all()) {
            behind.put(ZabPeer.idOf(learner.member), log.lastIndex() - learner.acknowledged);
        }
        return behind;
    }

    Set<Integer> synced() {
        Set<Integer> synced = new TreeSet<>();
        for (Learner learner : learners.all()) {
            if (learner.isActive()) {
                synced.add(ZabPeer.idOf(learner.member));
            }
        }
        return synced;
    }

    @Override
    void onNotification(int sender, Message.Notification m) {
        answer(sender, m, electedWith, true);
    }

    @Override
    void receive(int sender, Message message) {
        switch (message) {
            case Message.Ack m -> onAck(sender, m);
            case Message.Pong m -> onPong(sender, m);
            case Message.AckEpoch m -> onAckEpoch(sender, m);
            case Message.Admitted m -> onAdmitted(sender, m);
            default -> super.receive(sender, message);
        }
    }

    @Override
    void complete(StorageCompletion completion) {
        if (completion instanceof StorageCompletion.Appended c) {
            log.written(c.durable());
            considerCommit();
        } else if (completion instanceof StorageCompletion.PromisePersisted) {
            onPromisePersisted();
        } else {
            super.complete(completion);
        }
    }

    // Discovery.

    @Override
    void onFollowerInfo(int sender, Message.FollowerInfo m) {
        if (learners.at(sender) != null) {
            refuse(sender, m, "already follows");
            return;
        }
        if (!changes.mayFollow(sender, m, phase == Phase.BROADCAST)) {
            return;
        }
        Learner learner = learners.add(sender, m);
        if (promised) {
            offerEpoch(learner);
        } else {
            chooseEpoch();
        }
    }

    private void chooseEpoch() {
        if (chosenEpoch != 0 || !learners.mayBecomeQuorum()) {
            return;
        }
        long largest = acceptedEpoch;
        for (Learner learner : learners.all()) {
            largest = Math.max(largest, learner.info.acceptedEpoch());
        }
        chosenEpoch = largest + 1;
        EpochPromise promise = new EpochPromise(chosenEpoch, peer.config.self(), peer.config.incarnation(), true);
        peer.out().persistPromise(peer.roleNumber, promise);
    }

    private void onPromisePersisted() {
        promised = true;
        peer.announceRole();
        for (Learner learner : learners.all()) {
            if (peer.isCurrent(this)) {
                offerEpoch(learner);
            }
        }
        if (peer.isCurrent(this)) {
            considerSynchronization();
        }
    }

    private void offerEpoch(Learner learner) {
        // A member that has promised a later epoch can never follow this one. A new election chooses a later epoch.
        if (chosenEpoch < learner.info.acceptedEpoch()) {
            peer.startElection(0);
        } else {
            peer.send(learner.member, new Message.LeaderInfo(chosenEpoch, peer.config.incarnation()));
        }
    }

    private void onAckEpoch(int sender, Message.AckEpoch m) {
        Learner learner = learners.at(sender);
        if (learner == null || learner.stage != Learner.Stage.CONNECTED || m.epoch() != epoch()) {
            refuse(sender, m, "out of order");
            return;
        }
        learner.stage = Learner.Stage.EPOCH_ACKED;
        learner.history = m.history();
        learner.countedForEpoch = m.counted();
        if (phase != Phase.DISCOVERY) {
            synchronize(learner);
        } else {
            considerSynchronization();
        }
    }

    /** Begins to synchronize if a quorum is not more recent than this member; gives up if that is impossible. */
    private void considerSynchronization() {
        if (phase != Phase.DISCOVERY || !promised) {
            return;
        }
        // The leader counts itself.
        int counted = 1;
        int awaited = 0;
        boolean someAreAhead = false;
        for (Learner learner : learners.all()) {
            if (!peer.quorum().includes(learner.member)) {
                continue;
            }
            if (learner.stage == Learner.Stage.CONNECTED) {
                awaited += learner.voter ? 1 : 0;
            } else if (learner.countedForEpoch) {
                boolean moreRecent = learner.history.end().isAfter(electedWith);
                someAreAhead |= moreRecent;
                counted += moreRecent ? 0 : 1;
            }
        }
        if (peer.quorum().isReachedBy(counted)) {
            beginSynchronization();
        } else if (someAreAhead && !peer.quorum().isReachedBy(counted + awaited)) {
            peer.startElection(0);
        }
    }

    // Synchronization.

    private void beginSynchronization() {
        enterPhase(Phase.SYNCHRONIZATION);
        InvariantViolation.require(
                log.lastIndex() >= peer.commitIndex(),
                "PrimaryIntegrity: the history of the new leader lacks committed records");
        byte[] identity = ByteBuffer.allocate(Integer.BYTES + Long.BYTES)
                .putInt(peer.config.self())
                .putLong(peer.config.incarnation())
                .array();
        newLeaderIndex = log.beginEpoch(chosenEpoch, identity);
        for (Learner learner : learners.all()) {
            if (learner.stage == Learner.Stage.EPOCH_ACKED) {
                synchronize(learner);
            }
        }
    }

    /** Sends a learner the records that it lacks. From now on it receives every proposal, so that there is no gap. */
    private void synchronize(Learner learner) {
        // Send the pending records first. Otherwise this learner would get them both in its stream and as a proposal.
        flush();
        if (log.sendTo(learner)) {
            learner.stage = Learner.Stage.SYNCHRONIZING;
        } else {
            peer.protocolError(learner.member, "its log contradicts this one: " + learner.history);
        }
    }

    @Override
    void onTransferProgress(int member) {
        if (peer.quorum().includes(member)) {
            progressAt = peer.now;
        }
    }

    @Override
    void onSnapshotTaken(Event.SnapshotTaken e) {
        log.compacted(e);
    }

    // Broadcast.

    void propose(byte[] payload, Object content) {
        log.append(RecordType.TXN, payload, content);
    }

    boolean hasProposals() {
        return log.hasUnsent();
    }

    private void onAck(int sender, Message.Ack m) {
        Learner learner = learners.at(sender);
        if (learner == null || learner.stage.compareTo(Learner.Stage.SYNCHRONIZING) < 0 || m.epoch() != epoch()) {
            refuse(sender, m, "out of order");
            return;
        }
        if (m.index() > log.lastIndex() || m.index() < newLeaderIndex || m.index() < learner.acknowledged) {
            refuse(sender, m, "the index is out of range");
            return;
        }
        boolean joins = phase == Phase.BROADCAST && !learner.isActive();
        learner.acknowledged = m.index();
        learner.stage = Learner.Stage.ACTIVE;
        considerCommit();
        if (joins) {
            peer.send(sender, new Message.UpToDate(chosenEpoch, peer.commitIndex()));
        }
    }

    private void considerCommit() {
        long agreed = learners.durableAtQuorum(log.durableIndex());
        // Copies of a record of an older epoch do not commit it, because a later leader may still replace it.
        if (agreed > peer.commitIndex() && agreed >= newLeaderIndex) {
            peer.committed(agreed);
            if (phase == Phase.SYNCHRONIZATION) {
                establish();
            }
        }
        if (phase == Phase.BROADCAST) {
            peer.applyThrough(log.writtenIndex());
            for (Learner learner : learners.all()) {
                if (learner.admission > 0) {
                    changes.admit(learner);
                }
            }
        }
    }

    private void establish() {
        enterPhase(Phase.BROADCAST);
        quorumAt = peer.now;
        announcedCommit = peer.commitIndex();
        learners.send(Learner.Stage.ACTIVE, new Message.UpToDate(chosenEpoch, announcedCommit));
    }

    private void onAdmitted(int sender, Message.Admitted m) {
        Learner learner = learners.at(sender);
        if (learner == null || !learner.admissionSent || m.epoch() != epoch()) {
            refuse(sender, m, "out of order");
            return;
        }
        learner.voter = true;
        considerCommit();
    }

    /** Hands over first if this member is to be removed. The next leader gets the request again. */
    @Override
    void changeMembers(Event.ChangeMembers e) {
        boolean leaves = e.change().removes() && e.change().member() == peer.config.self();
        if (!takesProposals()) {
            return;
        }
        // While clients write, no follower has all records. The hand-over waits until one does.
        if (leaves && mostRecentFollower(peer.commitIndex()) >= 0) {
            handOver(Set.of());
        } else {
            changes.request(e.ticket(), e.change());
        }
    }

    // Quorum rounds.

    @Override
    void beginRound(long ticket) {
        if (phase == Phase.BROADCAST) {
            rounds.request(ticket, readIndex());
        }
    }

    /** Returns the last index that any member may have committed in this epoch. */
    long readIndex() {
        return Math.max(peer.commitIndex(), announcedDurable);
    }

    private void onPong(int sender, Message.Pong m) {
        Learner learner = learners.at(sender);
        if (learner != null && learner.isActive() && m.epoch() == epoch() && m.round() > learner.heardRound) {
            learner.heardRound = m.round();
            rounds.confirm();
        }
    }

    // Handing over.

    @Override
    void handOver(Set<Integer> without) {
        if (phase != Phase.BROADCAST) {
            peer.out().handedOver(0);
            peer.startElection(0);
            return;
        }
        handingOverSince = Math.min(handingOverSince, peer.now);
        unsuited = without;
    }

    /** Hands over once all proposals are applied. Without a successor in time, this member keeps leading. */
    void considerHandOver() {
        if (handingOverSince == Long.MAX_VALUE) {
            return;
        }
        int successor = peer.applied() == log.lastIndex() ? mostRecentFollower(log.lastIndex()) : -1;
        if (successor >= 0) {
            int id = ZabPeer.idOf(successor);
            learners.send(Learner.Stage.ACTIVE, new Message.HandOver(chosenEpoch, id));
            peer.out().handedOver(id);
            peer.startElection(id);
        } else if (peer.quorum().members == 1
                || !learners.mayBecomeQuorum()
                || peer.now - handingOverSince > peer.config.electionTicks()) {
            handingOverSince = Long.MAX_VALUE;
            unsuited = Set.of();
            peer.out().handedOver(0);
        }
    }

    /** Returns the active voter with all records up to an index and the largest id, or -1. */
    private int mostRecentFollower(long index) {
        int follower = -1;
        for (Learner learner : learners.all()) {
            boolean holdsAll = learner.isActive() && learner.acknowledged >= index;
            boolean mayLead = learner.voter
                    && peer.quorum().includes(learner.member)
                    && !unsuited.contains(ZabPeer.idOf(learner.member));
            follower = holdsAll && mayLead ? learner.member : follower;
        }
        return follower;
    }

    // The end of a step.

    @Override
    void flush() {
        long committed = phase == Phase.BROADCAST ? peer.commitIndex() : 0;
        boolean newCommit = committed > announcedCommit;
        announcedCommit = Math.max(announcedCommit, committed);
        boolean newRound = rounds.begin();
        if (log.hasUnsent()) {
            // A learner that has received the stream gets each proposal, acknowledged or not. So none has a gap.
            Message proposal = new Message.Propose(chosenEpoch, log.write(), committed, rounds.current());
            learners.send(Learner.Stage.SYNCHRONIZING, proposal);
        } else {
            if (newCommit) {
                learners.sendCommit(new Message.Commit(chosenEpoch, committed));
            }
            if (newRound) {
                learners.send(Learner.Stage.ACTIVE, new Message.Ping(chosenEpoch, rounds.current()));
            }
        }
        if (newRound) {
            rounds.confirm();
        }
        acknowledge();
    }

    /** Acknowledges the records that are on this member's disk and still wait for a follower's. */
    private void acknowledge() {
        long durable = log.durableIndex();
        if (phase == Phase.BROADCAST
                && durable > readIndex()
                && learners.sendAck(new Message.Ack(chosenEpoch, durable))) {
            announcedDurable = durable;
        }
    }
}
