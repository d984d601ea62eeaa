package io.quorate.embedded.internal.zab;

import java.util.Set;

/**
 * The base class of the ZAB roles: looking, following and leading. {@link ZabPeer} passes each event to its present
 * role. An {@code int} that names a sender or a member is its position, which is its id minus one.
 *
 * <p>Each role handles the messages and completions that it expects. An unexpected message breaks the protocol, so the
 * member closes the connection. After an unexpected completion, it halts. This class itself is the role of a halted
 * member, which gets no more events.
 *
 * <p>All calls come from the thread that steps the peer: {@link #enter} first, then the events, with {@link #flush} at
 * the end of each step and before {@link #leave}. A handler that starts a transition has ended its own role, and should
 * check {@link ZabPeer#isCurrent} before it continues.
 */
sealed class Role permits Looking, Following, Leading {

    final ZabPeer peer;
    final RoleName name;
    Phase phase;

    Role(ZabPeer peer, RoleName name, Phase phase) {
        this.peer = peer;
        this.name = name;
        this.phase = phase;
    }

    /** Returns the epoch in which this role takes part, or 0. */
    long epoch() {
        return 0;
    }

    /** Returns the leader that this role knows, or 0. */
    int leader() {
        return 0;
    }

    /** Called once, when the role begins. */
    void enter() {}

    /** Called once, when the role ends. It closes its connections. */
    void leave() {}

    void tick() {}

    void onConnectionUp(int member) {}

    void onConnectionDown(int member) {}

    /** Sends and stores the results of this step. */
    void flush() {}

    void beginRound(long ticket) {}

    void changeMembers(Event.ChangeMembers e) {}

    void handOver(Set<Integer> unsuited) {}

    void onTransferProgress(int member) {}

    void onSnapshotTaken(Event.SnapshotTaken e) {}

    /** Handles a message. The sender is a position in the member list. */
    void receive(int sender, Message message) {
        if (message instanceof Message.Notification m) {
            onNotification(sender, m);
        } else if (message instanceof Message.FollowerInfo m) {
            onFollowerInfo(sender, m);
        } else {
            refuse(sender, message, "unexpected");
        }
    }

    void onNotification(int sender, Message.Notification m) {}

    /**
     * Answers a member that is looking.
     *
     * @param electedWith the end of the log with which this member was elected, or the genesis if it does not lead
     * @param voter whether this member counts in quorums
     */
    final void answer(int sender, Message.Notification m, LogPoint electedWith, boolean voter) {
        if (m.role() == RoleName.LOOKING) {
            boolean leads = name == RoleName.LEADING;
            peer.send(
                    sender,
                    new Message.Notification(
                            name,
                            peer.electionRound,
                            new Vote(epoch(), 0, leader()),
                            electedWith.epoch(),
                            electedWith.index(),
                            peer.heard(),
                            voter,
                            leads,
                            leads && phase == Phase.BROADCAST));
        }
    }

    void onFollowerInfo(int sender, Message.FollowerInfo m) {
        peer.disconnect(sender, "does not lead");
    }

    /** Handles the completion of a storage operation that this role requested. */
    void complete(StorageCompletion completion) {
        throw new InvariantViolation(name + " did not request the storage operation that completed: "
                + completion.getClass().getSimpleName());
    }

    /** Closes the connection to the sender of a message that breaks the protocol. */
    final void refuse(int sender, Message m, String reason) {
        peer.protocolError(sender, name + "/" + phase + " got " + m + ": " + reason);
    }

    final void enterPhase(Phase next) {
        phase = next;
        peer.announceRole();
    }
}
