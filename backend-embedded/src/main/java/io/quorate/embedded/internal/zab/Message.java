package io.quorate.embedded.internal.zab;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A message between the protocol cores of two members. The names are those of ZooKeeper, followed by those of the
 * paper.
 *
 * <p>Every message except {@link Notification}, {@link FollowerInfo}, {@link Replaced} and {@link Excluded} belongs to
 * the epoch that it contains. The messages on one connection arrive in order, or not at all.
 */
public sealed interface Message {

    /**
     * Election: the role and vote of the sender.
     *
     * @param round the sender's election round
     * @param vote the member for which the sender votes, or its leader if it is not looking
     * @param epoch the epoch of the last record in the sender's durable log; of a leader, at the time of its election
     * @param index the index of that record
     * @param heard the members from which the sender has heard recently, one bit for each position in the member list
     * @param voter whether the sender counts in quorums
     * @param candidate whether the sender could lead, because it has two-way contact with a quorum in which no log is
     *     more recent
     * @param established whether the sender leads in the broadcast phase
     */
    record Notification(
            RoleName role,
            long round,
            Vote vote,
            long epoch,
            long index,
            long heard,
            boolean voter,
            boolean candidate,
            boolean established)
            implements Message {

        /**
         * Returns whether a looking member has said the same before. It does not use the record's {@code equals}, which
         * the JDK generates at the first call. That would take a tenth of the first start in a process.
         */
        boolean repeats(@Nullable Notification other) {
            return other != null
                    && round == other.round
                    && vote.hasSameLogAs(other.vote)
                    && vote.member() == other.vote.member()
                    && heard == other.heard
                    && candidate == other.candidate;
        }
    }

    /**
     * FOLLOWERINFO (CEPOCH): the sender wants to follow.
     *
     * @param acceptedEpoch the newest epoch that the sender accepted
     * @param voter whether the sender counts in quorums
     * @param disk the number of the sender's disk
     * @param format the newest format that the sender knows
     */
    record FollowerInfo(long acceptedEpoch, boolean voter, long disk, int format) implements Message {}

    /**
     * REPLACED: the receiver was admitted with another disk, so its current disk must not count any more.
     *
     * @param disk the number of the admitted disk
     * @param end the end of the sender's log. If the receiver's log is longer, it may contain a later admission of its
     *     disk.
     */
    record Replaced(long disk, LogPoint end) implements Message {}

    /**
     * EXCLUDED: the receiver cannot follow before an operator does something.
     *
     * @param reason the rest of a sentence whose subject is the receiver
     */
    record Excluded(String reason) implements Message {}

    /** LEADERINFO (NEWEPOCH): the sender offers the epoch that it leads, with its own incarnation. */
    record LeaderInfo(long epoch, long incarnation) implements Message {}

    /**
     * ACKEPOCH (ACK-E): the sender has accepted the epoch, and reports its durable history.
     *
     * @param counted whether the sender counts for this leader: it is a voter, and promised the epoch to no other
     *     leader
     */
    record AckEpoch(long epoch, boolean counted, History history) implements Message {}

    /** DIFF: the receiver keeps its whole log, which ends at {@code index}. The next records continue it. */
    record Diff(long epoch, long index) implements Message {}

    /** TRUNC: the receiver removes its records after {@code index}. The next records continue the rest. */
    record Truncate(long epoch, long index) implements Message {}

    /**
     * SNAP: a snapshot replaces the receiver's log, and the next records continue it. The content of the snapshot
     * arrived before this message, outside the protocol core.
     */
    record Snapshot(long epoch, LogPoint point) implements Message {}

    /**
     * PROPOSAL (PROPOSE): records to log, during synchronization and broadcast.
     *
     * @param records consecutive and at least one; the list does not change
     * @param commitIndex the last committed index that the leader knows; 0 during synchronization
     * @param round the last quorum round, or 0 if the receiver need not answer
     */
    record Propose(long epoch, List<LogRecord> records, long commitIndex, long round) implements Message {

        /** Names the first and the last record only. */
        @Override
        public String toString() {
            return "Propose[epoch=" + epoch + ", " + records.get(0) + ".." + records.get(records.size() - 1)
                    + ", commitIndex=" + commitIndex + ", round=" + round + "]";
        }
    }

    /**
     * NEWLEADER (NEWLEADER): the end of the synchronization stream. The receiver's log must now end with this index and
     * hash.
     */
    record NewLeader(long epoch, long lastIndex, long hash) implements Message {}

    /**
     * ACK: all records up to {@code index} are on the sender's disk. A follower's first one is the paper's ACK-LD.
     *
     * <p>A leader sends it only to a follower that forms a quorum with it. That follower commits each of these records
     * as soon as it has its own durable copy.
     */
    record Ack(long epoch, long index) implements Message {}

    /**
     * UPTODATE (COMMIT-LD): the receiver's history is part of an established epoch, and committed up to
     * {@code commitIndex}.
     */
    record UpToDate(long epoch, long commitIndex) implements Message {}

    /** COMMIT: all records up to {@code index} are committed. */
    record Commit(long epoch, long index) implements Message {}

    /** PING: the leader is alive. It names the last quorum round. The epoch is 0 before the leader has chosen one. */
    record Ping(long epoch, long round) implements Message {}

    /**
     * PONG: the sender still follows, and had accepted no newer epoch when it received the round of the PING or
     * PROPOSAL.
     */
    record Pong(long epoch, long round) implements Message {}

    /** ADMIT: the receiver lost its disk, but now has everything that it may have acknowledged. It may count again. */
    record Admit(long epoch) implements Message {}

    /** ADMITTED: the sender has noted on its disk that it counts again. */
    record Admitted(long epoch) implements Message {}

    /** HANDOVER: the leader stops leading. The successor should lead next, because its log is as recent as any. */
    record HandOver(long epoch, int successor) implements Message {}
}
