package io.quorate.embedded.internal.zab;

import java.util.Set;

/**
 * An input of the protocol: a tick, a message, a change of a connection, a request, or a result of the storage. The
 * member collects events, and passes them to {@link ZabPeer} for one step.
 */
public interface Event {

    /** One tick of the member's clock has passed. */
    record Tick() implements Event {}

    /**
     * A connection to a member is open, and its handshake is complete. It replaces an older connection to that member.
     *
     * @param connection the id of the connection; never 0, and unique as long as this member runs
     */
    record ConnectionUp(int member, long connection) implements Event {}

    /** A connection is closed. No more messages arrive on it. */
    record ConnectionDown(int member, long connection) implements Event {}

    /** A message from a member arrived on a connection. */
    record Received(int member, long connection, Message message) implements Event {}

    /**
     * The leader asks for proof that no other leader was established before now.
     *
     * @param ticket identifies the request in {@link Effects#roundConfirmed}
     */
    record BeginRound(long ticket) implements Event {}

    /**
     * The leader should change the members. A member that cannot make changes now ignores this.
     *
     * @param ticket identifies the request in {@link Effects#changeRefused}
     */
    record ChangeMembers(long ticket, MemberChange change) implements Event {}

    /**
     * If this member leads, it should hand over to its most recent follower.
     *
     * @param unsuited the ids of members that should not take over
     */
    record HandOver(Set<Integer> unsuited) implements Event {

        /** Lets any voter take over. */
        public HandOver() {
            this(Set.of());
        }
    }

    /**
     * Another part of a snapshot or a history has left for a member, or a part of a snapshot has arrived from it. The
     * timeout of the synchronization begins again.
     */
    record TransferProgress(int member) implements Event {}

    /**
     * The member stands aside, or stops doing so. While it stands aside, it does not follow an established leader. If
     * the others lose their leader, the member helps to elect a new one, and follows it until the next event of this
     * kind.
     */
    record StandAside(boolean aside) implements Event {}

    /**
     * The member has a new durable snapshot of its applied state, and may have removed old records.
     *
     * @param snapshot the point of the snapshot
     * @param base the point after which the log now begins
     */
    record SnapshotTaken(LogPoint snapshot, LogPoint base) implements Event {}

    /** The storage has failed, so the content of the disk is unknown. */
    record StorageFailed(String reason) implements Event {}
}
