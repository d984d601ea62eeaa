package io.quorate.embedded.internal.zab;

import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reconfigures the ensemble for {@link Leading}, by records in the log. It adds and removes members one at a time,
 * admits a member's new disk, and raises the version of the log format.
 *
 * <p>A list of members counts as soon as it is in a log. This is safe because a leader logs one only after a commit of
 * its own epoch, when the previous list is committed, and if the two lists differ in at most one voter.
 *
 * <p>Exactly one disk of each member counts. A member that returns with a new disk follows without a vote. The leader
 * logs an ADMISSION that names the disk. When that record is safe, the leader notifies the member, which notes the
 * admission on its disk and counts from then on.
 *
 * <p>A <i>learner</i> is a connected follower. Its {@code voter} flag says whether its disk counts, whatever its part
 * on the list is. A {@code member} parameter is a position: the member's id minus one. Confined to the thread that
 * steps the peer. The package comment has the proofs.
 */
final class MemberChanges {

    private final ZabPeer peer;
    private final MemberList initial;
    private final Learners learners;
    private final LeaderLog log;

    /** The index of the last list that this leader has logged, 0 if there is none. */
    private long lastChange;

    /** The commit index at the last tick. A member that has acknowledged it keeps up with the others. */
    private long committedBefore = Long.MAX_VALUE;

    MemberChanges(ZabPeer peer, Learners learners, LeaderLog log) {
        this.peer = peer;
        this.initial = MemberList.of(peer.config.members());
        this.learners = learners;
        this.log = log;
    }

    private MemberList members() {
        MemberList logged = log.membership().members();
        return logged.members().isEmpty() ? initial : logged;
    }

    /**
     * Returns whether a member may follow, and otherwise disconnects it.
     *
     * @param established whether this leader knows what is committed. Only then may it report to a member that it is
     *     not on the list
     */
    boolean mayFollow(int member, Message.FollowerInfo info, boolean established) {
        MembershipState membership = log.membership();
        int id = ZabPeer.idOf(member);
        if (!members().members().containsKey(id)) {
            String reason = "is not on the ensemble's list of members: "
                    + members().whyBanned(id).orElse("it was removed, or not added yet. Stop it, or add it");
            refuse(member, established && isLastComplete() ? new Message.Excluded(reason) : null, reason);
        } else if (info.format() < membership.format()) {
            String reason = "runs an earlier release, which does not know the ensemble's format " + membership.format()
                    + ": start the newer release again";
            refuse(member, new Message.Excluded(reason), reason);
        } else if (info.voter() && membership.isReplaced(id, info.disk())) {
            refuse(
                    member,
                    new Message.Replaced(
                            Objects.requireNonNull(membership.disks().get(id)), log.end()),
                    "its disk was replaced");
        } else {
            return true;
        }
        return false;
    }

    private void refuse(int member, @Nullable Message explanation, String reason) {
        if (explanation != null) {
            peer.send(member, explanation);
        }
        peer.disconnect(member, reason);
    }

    // Members.

    /** Logs the list after a requested change, or refuses the change. The ticket identifies the request. */
    void request(long ticket, MemberChange change) {
        MemberList present = members();
        MemberList next = present.after(change);
        if (next.equals(present) || !isLastComplete()) {
            // Drop the request silently, because the sender repeats it. An overlap with the last change is not the
            // sender's mistake: the leader also changes the list by itself.
            return;
        }
        String refusal = refusal(present, next, change);
        if (refusal == null) {
            append(next);
        } else {
            peer.out().changeRefused(ticket, refusal);
        }
    }

    private @Nullable String refusal(MemberList present, MemberList next, MemberChange change) {
        int id = change.member();
        Optional<String> ban = present.whyBanned(id);
        if (change.kind() == MemberChange.Kind.JOIN && ban.isPresent()) {
            return ban.get();
        }
        // While a member joins, only joining members may change (a recovery leaves several), and voters may move.
        boolean movesVoter = change.kind() == MemberChange.Kind.ADD && present.has(id, MemberList.Part.VOTER);
        for (int other : present.members().keySet()) {
            if (!movesVoter
                    && !present.has(id, MemberList.Part.JOINING)
                    && present.has(other, MemberList.Part.JOINING)) {
                return "member " + other + " is still joining: wait until it votes, or remove it first";
            }
        }
        if (change.kind() == MemberChange.Kind.ADD
                && next.voters().size() + (movesVoter ? 0 : 1) > ZabConfig.MAX_VOTERS) {
            return "an ensemble has at most " + ZabConfig.MAX_VOTERS + " members that vote: add an observer";
        }
        if (change.kind() == MemberChange.Kind.OBSERVE && present.has(id, MemberList.Part.VOTER)) {
            return "member " + id + " votes: remove it first, then add it as an observer";
        }
        if (!next.voters().contains(peer.config.self())) {
            return "member " + id + " leads, and no other member can take over";
        }
        if (!learners.areQuorum(new Quorum(next.voters()), Set.of())) {
            return "too few of the members " + next.voters() + " are up to date: this change would stop the ensemble."
                    + " Start the others first";
        }
        return null;
    }

    private boolean isLastComplete() {
        return lastChange <= peer.commitIndex();
    }

    /** Lets a joining member vote once it has everything. The leader calls this at each tick. */
    void promote() {
        MemberList present = members();
        for (Learner learner : learners.all()) {
            int id = ZabPeer.idOf(learner.member);
            if (present.has(id, MemberList.Part.JOINING)
                    && learner.isActive()
                    && learner.voter
                    && learner.acknowledged >= committedBefore
                    && isLastComplete()) {
                MemberList next = present.with(id, MemberList.Part.VOTER);
                if (learners.areQuorum(new Quorum(next.voters()), Set.of())) {
                    append(next);
                    break;
                }
            }
        }
        committedBefore = peer.commitIndex();
    }

    /**
     * Logs a list. A removed member must not get it before it is committed: if only that member had it, it would be
     * more recent than all others, and could not lead them.
     */
    private void append(MemberList next) {
        for (Learner learner : learners.all()) {
            if (!next.members().containsKey(ZabPeer.idOf(learner.member))) {
                peer.disconnect(learner.member, "is not a member any more");
                learners.remove(learner.member);
            }
        }
        log.append(RecordType.MEMBERS, next.payload(), null);
        lastChange = log.lastIndex();
    }

    // The format.

    /**
     * Logs the newest format that all members know, if it is newer than the present one. The leader calls this at each
     * tick.
     */
    void raiseFormat() {
        int common = peer.config.raisesTo();
        for (int id : members().members().keySet()) {
            Learner learner = learners.at(ZabPeer.positionOf(id));
            if (learner != null && learner.isActive()) {
                common = Math.min(common, learner.info.format());
            } else if (id != peer.config.self()) {
                return;
            }
        }
        if (common > log.membership().format()) {
            log.append(RecordType.FORMAT, MembershipState.payloadOf(common), null);
        }
    }

    // Disks.

    /** Logs the admission of a learner's disk, unless the disk counts or the leader has done so. */
    void proposeAdmission(Learner learner) {
        if (learner.isActive() && !learner.voter && learner.admission == 0) {
            AdmissionRecord admission = new AdmissionRecord(ZabPeer.idOf(learner.member), learner.info.disk());
            log.append(RecordType.ADMISSION, admission.payload(), null);
            learner.admission = log.lastIndex();
        }
    }

    /**
     * Admits a member that lost its disk when two conditions hold: everything that it may have acknowledged is safe
     * without it, and its old disk can do no harm. Both follow from the record of its admission, which the leader
     * proposed after the member returned. Other members have committed it, and it is durable on the new disk. Any
     * quorum with the old disk then contains a member that has the record. Call this only after
     * {@link #proposeAdmission} has set {@code learner.admission} to the record's index.
     */
    void admit(Learner learner) {
        if (!learner.voter
                && !learner.admissionSent
                && Math.min(learner.acknowledged, peer.commitIndex()) >= learner.admission) {
            learner.admissionSent = true;
            peer.send(learner.member, new Message.Admit(log.epoch()));
        }
    }
}
