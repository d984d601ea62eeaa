package io.quorate.embedded.internal.zab;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The role of a member that takes part in fast leader election.
 *
 * <p>Safety does not depend on the election: discovery protects the history, whichever member is elected. The algorithm
 * is the known one: members order votes by epoch, index and member id, and count them in rounds. Three changes avoid
 * the election of a member that could not lead:
 *
 * <ol>
 *   <li>A member is a candidate only while it has two-way contact with a quorum in which no log is more recent. In a
 *       chain of members, the one at the end is no candidate, however recent its log is.
 *   <li>A member votes only for a candidate with which it has two-way contact, and relies only on the candidate's own
 *       messages about it.
 *   <li>If a leader does not reach broadcast, its followers avoid it for a while.
 * </ol>
 *
 * <p>The role first lets the storage settle, because a vote refers to the log on the disk. A leader is
 * <i>established</i> once it has reached broadcast. A member is no {@code voter} from the loss of its disk until a
 * leader has admitted the new one. It {@code stands} if it is a candidate.
 *
 * <p>{@link ZabPeer} calls the role on one thread. Votes, {@code winner} and {@code successor} hold member ids; all
 * other members are positions (id minus one).
 */
final class Looking extends Role {

    /** The last notification of each member on its current connection. */
    private final Message.@Nullable Notification[] heardFrom = new Message.Notification[ZabPeer.POSITIONS];

    /** The member that the last leader named when it handed over, or 0. */
    private final int successor;

    private final long enteredAt;
    // The content of the disk and the end of its log. Both are null until the storage has settled.
    private @Nullable DurableState state;
    private StorageCompletion.@Nullable DurableIndex durable;
    // The last notification that this member sent to all others, its tick, and the number of such notifications.
    private Message.@Nullable Notification announced;
    private long announcedAt;
    private long announcements;
    // The candidate that has a quorum of votes, or -1, and the tick since which it has had one.
    private int winner = -1;
    private long winnerSince;

    Looking(ZabPeer peer, int successor) {
        super(peer, RoleName.LOOKING, Phase.ELECTION);
        this.successor = successor;
        this.enteredAt = peer.now;
    }

    @Override
    void enter() {
        peer.electionRound++;
        peer.out().settle(peer.roleNumber);
    }

    @Override
    void complete(StorageCompletion completion) {
        if (completion instanceof StorageCompletion.Settled c) {
            onSettled(c);
        } else {
            super.complete(completion);
        }
    }

    private void onSettled(StorageCompletion.Settled c) {
        state = c.state();
        durable = c.durable();
        peer.count(state.membership());
        int self = peer.config.self();
        if (state.promise().voter() && state.membership().isReplaced(self, state.disk())) {
            peer.replaced(
                    state.disk(),
                    Objects.requireNonNull(state.membership().disks().get(self)));
            return;
        }
        // A snapshot that an earlier role requested may have replaced the state after that role ended.
        if (state.history().base().index() > peer.applied()) {
            peer.restored(state.snapshot().index());
        }
        reconsider();
    }

    @Override
    void onSnapshotTaken(Event.SnapshotTaken e) {
        if (state != null) {
            state = new DurableState(
                    state.promise(),
                    state.history().compactedTo(e.base()),
                    e.snapshot(),
                    state.disk(),
                    state.membership());
        }
    }

    @Override
    void tick() {
        reconsider();
    }

    @Override
    void onConnectionUp(int member) {
        if (announced != null) {
            peer.send(member, announced);
        }
        reconsider();
    }

    @Override
    void onConnectionDown(int member) {
        heardFrom[member] = null;
        reconsider();
    }

    @Override
    void onFollowerInfo(int sender, Message.FollowerInfo m) {
        // The sender has already elected this member. Leading accepts the request if this member wins.
        peer.waiting[sender] = m;
    }

    @Override
    void onNotification(int sender, Message.Notification m) {
        heardFrom[sender] = m;
        boolean behind = m.role() == RoleName.LOOKING && m.round() < peer.electionRound;
        if (m.role() == RoleName.LOOKING && m.round() > peer.electionRound) {
            peer.electionRound = m.round();
        }
        long before = announcements;
        reconsider();
        // A sender in an earlier round needs this member's round, unless reconsider() has just sent it to all.
        if (behind && announcements == before && announced != null && peer.isCurrent(this)) {
            peer.send(sender, announced);
        }
    }

    /** Votes, and joins or becomes a leader if the known notifications allow it. */
    private void reconsider() {
        DurableState known = state;
        StorageCompletion.DurableIndex end = durable;
        if (known == null || end == null) {
            return;
        }
        LogPoint last = known.history().end();
        Vote own = new Vote(last.epoch(), last.index(), peer.config.self());
        boolean voter = known.promise().voter();
        int established = establishedLeader();
        if (established >= 0 && peer.standsAside && heardFrom[established].established()) {
            // This member was asked not to follow an established leader. It keeps sending its state, so that it notices
            // if that changes.
            announce(own, own, voter, false);
            return;
        }
        int elected = established >= 0 ? established : election(own, voter);
        // The oracle is the identity, except in simulations that overrule the election.
        int leader = ZabPeer.positionOf(peer.oracle.applyAsInt(ZabPeer.idOf(elected)));
        if (leader == peer.self && peer.quorum().includes(leader) && voter) {
            peer.transition(new Leading(peer, known, end));
        } else if (leader >= 0 && leader != peer.self) {
            peer.transition(new Following(peer, leader, known, end));
        }
    }

    // Joining an existing leader.

    /**
     * Returns another member that says that it leads, and is established or supported by a quorum; -1 if there is none.
     */
    private int establishedLeader() {
        for (Message.Notification word : heardFrom) {
            if (word != null && word.role() != RoleName.LOOKING) {
                int leader = ZabPeer.positionOf(word.vote().member());
                if (leader >= 0 && leader != peer.self && isBelieved(leader)) {
                    return leader;
                }
            }
        }
        return -1;
    }

    /**
     * Returns whether a member says that it leads, and is established or named by a quorum. The votes of the others are
     * not enough, because that leader may have crashed.
     */
    private boolean isBelieved(int leader) {
        if (!claimsToLead(leader) || !isBacked(leader)) {
            return false;
        }
        if (heardFrom[leader].established()) {
            return true;
        }
        int naming = ownVote();
        for (int member = 0; member < heardFrom.length; member++) {
            Message.Notification other = heardFrom[member];
            if (other != null
                    && peer.quorum().includes(member)
                    && peer.hasHeardOf(member)
                    && other.role() != RoleName.LOOKING
                    && other.vote().member() == ZabPeer.idOf(leader)) {
                naming++;
            }
        }
        return !peer.isAvoided(leader) && peer.quorum().isReachedBy(naming);
    }

    /** Returns 1 if this member counts according to its own log, and otherwise 0. */
    private int ownVote() {
        return peer.quorum().includes(peer.self) ? 1 : 0;
    }

    // Electing a new leader.

    /** Votes, and returns the winner, or -1. */
    private int election(Vote own, boolean voter) {
        boolean stands = voter && isInContactWithQuorum(own);
        Vote best = bestVote(own, stands);
        announce(own, best, voter, stands);
        if (claimsToLead(ZabPeer.positionOf(best.member()))) {
            // It has counted its votes, so this member need not do it again.
            return ZabPeer.positionOf(best.member());
        }
        boolean named = best.member() != own.member() || stands;
        int votes = votesFor(best, voter);
        if (!named || !peer.quorum().isReachedBy(votes)) {
            winner = -1;
            return -1;
        }
        if (winner != best.member()) {
            winner = best.member();
            winnerSince = peer.now;
        }
        // Wait a moment for a better vote, unless all have voted or the last leader has named the winner.
        boolean unanimous = votes == peer.quorum().members || isSuccessor(best);
        boolean waited = peer.now - winnerSince >= peer.config.finalizeTicks();
        return unanimous || waited ? ZabPeer.positionOf(winner) : -1;
    }

    private boolean claimsToLead(int member) {
        Message.Notification word = heardFrom[member];
        return word != null && word.role() == RoleName.LEADING;
    }

    /** Returns whether this member may be a candidate, by the first rule of the class comment. */
    private boolean isInContactWithQuorum(Vote own) {
        if (!peer.quorum().includes(peer.self)) {
            return false;
        }
        int behind = 1;
        for (int member = 0; member < heardFrom.length; member++) {
            Message.Notification word = heardFrom[member];
            if (word != null
                    && peer.quorum().includes(member)
                    && word.voter()
                    && isBacked(member)
                    // A member may already have decided for this one, if its log has another list of members.
                    && (word.role() == RoleName.LOOKING
                            ? !isMoreRecent(word, own)
                            : word.vote().member() == own.member())) {
                behind++;
            }
        }
        return peer.quorum().isReachedBy(behind);
    }

    private static boolean isMoreRecent(Message.Notification word, Vote own) {
        return word.epoch() != own.epoch() ? word.epoch() > own.epoch() : word.index() > own.index();
    }

    /** Returns whether this member has two-way contact with another one. */
    private boolean isBacked(int member) {
        Message.Notification word = heardFrom[member];
        boolean hearsThisMember = word != null && (word.heard() & (1L << peer.self)) != 0;
        return peer.hasHeardOf(member) && hearsThisMember;
    }

    private Vote bestVote(Vote own, boolean stands) {
        Vote best = stands ? own : null;
        for (int member = 0; member < heardFrom.length; member++) {
            Message.Notification word = heardFrom[member];
            if (word == null || !word.candidate() || !isBacked(member) || peer.isAvoided(member)) {
                continue;
            }
            Vote vote = new Vote(word.epoch(), word.index(), ZabPeer.idOf(member));
            if (best == null || isPreferred(vote, best)) {
                best = vote;
            }
        }
        return best == null ? own : best;
    }

    /** Returns whether a vote beats the best so far. Among equal logs, the last leader's successor wins. */
    private boolean isPreferred(Vote vote, Vote best) {
        if (vote.hasSameLogAs(best) && isSuccessor(vote) != isSuccessor(best)) {
            return isSuccessor(vote);
        }
        return vote.isBetterThan(best);
    }

    private boolean isSuccessor(Vote vote) {
        return vote.member() == successor && peer.now - enteredAt <= peer.config.electionTicks();
    }

    /**
     * Returns the number of votes for a candidate in this round, including those of members that already follow or
     * lead.
     */
    private int votesFor(Vote candidate, boolean voter) {
        int votes = voter ? ownVote() : 0;
        for (int member = 0; member < heardFrom.length; member++) {
            Message.Notification word = heardFrom[member];
            if (word != null
                    && peer.quorum().includes(member)
                    && peer.hasHeardOf(member)
                    && word.voter()
                    && word.round() == peer.electionRound
                    && word.vote().member() == candidate.member()) {
                votes++;
            }
        }
        return votes;
    }

    /** Sends this member's vote to all others if it has changed, or if it is time to repeat it. */
    private void announce(Vote own, Vote best, boolean voter, boolean stands) {
        Message.Notification word = new Message.Notification(
                RoleName.LOOKING,
                peer.electionRound,
                best,
                own.epoch(),
                own.index(),
                peer.heard(),
                voter,
                stands,
                false);
        if (word.repeats(announced) && peer.now - announcedAt < peer.config.heartbeatTicks()) {
            return;
        }
        announced = word;
        announcedAt = peer.now;
        announcements++;
        for (int member = 0; member < heardFrom.length; member++) {
            peer.send(member, word);
        }
    }
}
