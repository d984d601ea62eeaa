package io.quorate.embedded.sim;

import io.quorate.mutation.testing.Mutation;
import java.util.List;

/**
 * Mistakes in the sources of the protocol. Other systems have made them, or could make them. Random schedules must
 * detect them.
 */
enum ProtocolBug {
    /** Two quorums may have no common member. */
    QUORUM_TOO_SMALL("Quorum.java", "size = members / 2 + 1;", "size = members / 2;"),
    /** A member processes messages from an old connection. */
    CONNECTION_UNCHECKED(
            Source.PEER, "if (e.connection() == connections[member]) {", "if (connections[member] != 0) {"),
    /** Completions for an earlier role affect the current one. */
    ROLE_NUMBER_UNCHECKED(Source.PEER, "if (e.roleNumber() == roleNumber) {", "if (true) {"),
    /** A member that lost its disk counts as if it had acknowledged nothing. */
    AMNESIAC_COUNTS(
            Source.LOOKING,
            "boolean voter = known.promise().voter();",
            "boolean voter = true;",
            Source.LEARNERS,
            "voters += learner.voter && peer",
            "voters += peer",
            Source.LEARNERS,
            "return learner.isActive() && learner.voter &&",
            "return learner.isActive() &&",
            Source.FOLLOWING,
            "promised && promise.voter()",
            "promised"),
    /** A replaced disk still counts. */
    REPLACED_DISK_COUNTS(
            Source.LOOKING,
            "if (state.promise().voter() && state.membership().isReplaced(self, state.disk())) {",
            "if (false) {",
            Source.CHANGES,
            "} else if (info.voter() && membership.isReplaced(id, info.disk())) {",
            "} else if (false) {"),
    /** Members vote for a candidate that cannot hear them. */
    ONE_WAY_CONTACT_SUFFICES(
            Source.LOOKING, "return peer.hasHeardOf(member) && hearsThisMember;", "return peer.hasHeardOf(member);"),
    /** A member is a candidate although no quorum can follow it. */
    STANDS_WITHOUT_QUORUM(Source.LOOKING, "voter && isInContactWithQuorum(own)", "voter"),
    /** A new leader reuses the last epoch. */
    EPOCH_REUSED(Source.LEADING, "chosenEpoch = largest + 1;", "chosenEpoch = Math.max(1, largest);"),
    /** A member accepts an older epoch than the promised one. */
    OLDER_EPOCH_ACCEPTED(
            Source.LEADING,
            "if (chosenEpoch < learner.info.acceptedEpoch()) {",
            "if (false) {",
            Source.FOLLOWING,
            "if (m.epoch() < promise.epoch()) {",
            "if (false) {",
            Source.FOLLOWING,
            "acknowledgeEpoch(promise.wasMadeTo(leader(), m.incarnation()));",
            "acknowledgeEpoch(true);"),
    /** A member counts for two leaders in one epoch. */
    EPOCH_PROMISED_TWICE(
            Source.FOLLOWING,
            "acknowledgeEpoch(promise.wasMadeTo(leader(), m.incarnation()));",
            "acknowledgeEpoch(true);"),
    /** A leader continues although a follower in its quorum is more recent. */
    NO_ABDICATION(Source.LEADING, "learner.history.end().isAfter(electedWith)", "false"),
    /** A leader compares only the index of a follower, not the epoch. */
    ABDICATION_BY_INDEX(
            Source.LEADING,
            "learner.history.end().isAfter(electedWith)",
            "learner.history.end().index() > electedWith.index()"),
    /** Only the index determines the common part of two logs (ZOOKEEPER-1156, 2846). */
    COMMON_POINT_BY_INDEX(
            Source.LOG,
            "SyncPlan plan = SyncPlan.between(outline.endingAt(end), snapshot, learner.history);",
            "History leader = outline.endingAt(end); SyncPlan right = SyncPlan.between(leader, snapshot, learner.history);"
                    + " long last = learner.history.end().index();"
                    + " long common = Math.min(leader.lastIndexOf(leader.stretches() - 1), last);"
                    + " SyncPlan plan = right.kind() == SyncPlan.Kind.SNAP ? right"
                    + " : new SyncPlan(common == last ? SyncPlan.Kind.DIFF : SyncPlan.Kind.TRUNC, common);",
            Source.FOLLOWING,
            "&& record.prevHash() == end.hash() && record.epoch() >= end.epoch()",
            "",
            Source.FOLLOWING,
            "m.lastIndex() != end.index() || m.hash() != end.hash()",
            "m.lastIndex() != end.index()"),
    /** A follower removes its records back to the start of the last common epoch, which is too much. */
    CUT_TOO_FAR(
            Source.LOG,
            "SyncPlan plan = SyncPlan.between(outline.endingAt(end), snapshot, learner.history);",
            "History leader = outline.endingAt(end); SyncPlan right = SyncPlan.between(leader, snapshot, learner.history);"
                    + " long start = leader.startOf(0).index();"
                    + " SyncPlan plan = right.kind() == SyncPlan.Kind.TRUNC && right.after() > start"
                    + " ? new SyncPlan(SyncPlan.Kind.TRUNC, start) : right;",
            Source.FOLLOWING,
            "m.index() >= floor",
            "true",
            Source.FOLLOWING,
            "m.point().index() >= peer.applied()",
            "true"),
    /** A follower accepts a gap in its log. */
    GAP_ACCEPTED(
            Source.FOLLOWING,
            "record.index() == end.index() + 1 && record.prevHash() == end.hash() && record.epoch() >= end.epoch() &&",
            "",
            Source.LEADING,
            "learners.send(Learner.Stage.SYNCHRONIZING, proposal);",
            "learners.send(Learner.Stage.ACTIVE, proposal);"),
    /** A learner receives no proposals between the end of the stream and its acknowledgement. */
    NOT_FORWARDED_WHILE_SYNCHRONIZING(
            Source.LEADING,
            "learners.send(Learner.Stage.SYNCHRONIZING, proposal);",
            "learners.send(Learner.Stage.ACTIVE, proposal);"),
    /** UPTODATE has the index that the follower acknowledged, instead of the commit index. */
    COMMIT_OF_JOINER_FROM_ITS_ACK(
            Source.LEADING,
            "new Message.UpToDate(chosenEpoch, peer.commitIndex())",
            "new Message.UpToDate(chosenEpoch, learner.acknowledged)"),
    /** A follower acknowledges before the whole synchronization stream is durable. */
    ACK_BEFORE_SYNC_END(Source.FOLLOWING, "syncEnd >= 0 && durable.index() >= syncEnd", "syncEnd >= 0"),
    /** Copies of a record of an older epoch commit it. */
    OLDER_EPOCH_COUNTED(Source.LEADING, "&& agreed >= newLeaderIndex", ""),
    /** A leader accepts transactions before its epoch is established. */
    PROPOSALS_BEFORE_ESTABLISHED(
            Source.LEADING,
            "return phase == Phase.BROADCAST && handingOverSince",
            "return phase != Phase.DISCOVERY && handingOverSince"),
    /** A member applies a record before it is committed. */
    APPLIED_BEFORE_COMMITTED(Source.PEER, "long through = Math.min(commitIndex, written);", "long through = written;"),
    /** A follower commits what the leader has acknowledged, before its own copy is durable. */
    FOLLOWER_COMMITS_WITHOUT_ITS_COPY(
            Source.FOLLOWING, "Math.min(leaderAcknowledged, acknowledged)", "leaderAcknowledged"),
    /** A leader acknowledges records before its own copy is durable. */
    LEADER_ACKNOWLEDGES_WITHOUT_ITS_COPY(
            Source.LEADING, "long durable = log.durableIndex();", "long durable = log.writtenIndex();"),
    /** A follower commits with the leader alone, although a quorum needs more members. */
    TWO_ARE_ALWAYS_A_QUORUM(Source.LEARNERS, "peer.quorum().isReachedBy(2) && ", ""),
    /** An observer, or a member that lost its disk, commits with the leader alone. */
    ANY_FOLLOWER_COMMITS(
            Source.LEARNERS,
            "isReachedBy(2) && isActiveVoter(learner, peer.quorum())",
            "isReachedBy(2) && learner.isActive()"),
    /** A read misses a write that a follower has committed before the leader. */
    READ_MISSES_COMMIT_OF_FOLLOWER(
            Source.LEADING, "rounds.request(ticket, readIndex());", "rounds.request(ticket, peer.commitIndex());"),
    /** A leader logs a list of members before the last one is committed. */
    SECOND_CHANGE_BEFORE_THE_FIRST_IS_COMMITTED(
            Source.CHANGES, "return lastChange <= peer.commitIndex();", "return true;"),
    /** A leader counts the former members until the next election. */
    FORMER_LIST_COUNTS(Source.LOG, "peer.count(membership);", ""),
    /** A member votes according to the list that it knew before its log was truncated. */
    TRUNCATED_LIST_COUNTS(Source.LOOKING, "peer.count(state.membership());", ""),
    /** A member counts while it is joining, or after it was removed. */
    ANY_FOLLOWER_COUNTS(
            Source.LEARNERS,
            "learner.isActive() && learner.voter && quorum.includes(learner.member);",
            "learner.isActive() && learner.voter;"),
    /** A removed member gets the record of its removal, and becomes more recent than those that could lead. */
    REMOVED_MEMBER_STAYS(
            Source.CHANGES, "if (!next.members().containsKey(ZabPeer.idOf(learner.member))) {", "if (false) {"),
    /** A leader raises the format while a member is away, which may return with an earlier release. */
    FORMAT_OF_THE_PRESENT(Source.CHANGES, "} else if (id != peer.config.self()) { return; }", "}"),
    /** A member of an earlier release gets records that it does not know. */
    EARLIER_RELEASE_FOLLOWS(Source.CHANGES, "} else if (info.format() < membership.format()) {", "} else if (false) {"),
    /** A leader continues without a quorum. */
    SEAT_KEPT_WITHOUT_QUORUM(Source.LEADING, "if (now - quorumAt > peer.config.electionTicks()) {", "if (false) {");

    private static final class Source {
        static final String PEER = "ZabPeer.java";
        static final String LOOKING = "Looking.java";
        static final String FOLLOWING = "Following.java";
        static final String LEADING = "Leading.java";
        static final String LEARNERS = "Learners.java";
        static final String LOG = "LeaderLog.java";
        static final String CHANGES = "MemberChanges.java";
    }

    @SuppressWarnings("ImmutableEnumChecker") // The list never changes.
    final List<Mutation> mutations;

    /** Creates a mistake with one or several changes. Each has a source, the right code, and the wrong code. */
    ProtocolBug(String... changes) {
        this.mutations = Mutation.in("backend-embedded/src/main/java/io/quorate/embedded/internal/zab/", changes);
    }
}
