package io.quorate.embedded.internal.transport;

import io.quorate.embedded.internal.tree.txn.Request;
import io.quorate.embedded.internal.tree.txn.Result;
import io.quorate.embedded.internal.zab.LogPoint;
import io.quorate.embedded.internal.zab.LogRecord;
import io.quorate.embedded.internal.zab.MemberChange;
import io.quorate.embedded.internal.zab.MemberList;
import io.quorate.embedded.internal.zab.Message;
import java.util.List;

/** A message from one member to another. Immutable, so members of one process share the object. */
public sealed interface PeerMessage {

    /** The approximate heap size of a message or a record without its content. */
    long OVERHEAD_BYTES = 64;

    /**
     * Returns whether the message may overtake a snapshot, a history that the store still reads, and the messages after
     * them. It is short, and its meaning does not depend on its position.
     *
     * <p>This holds for pings, pongs, notifications and each {@link Report}. A ping names the epoch, which the receiver
     * knows from LEADERINFO, and the last round, but no record. Only proposals, COMMIT and UPTODATE report commits, and
     * they overtake nothing, so a member never learns of a commit before the record. An early pong only says that its
     * sender still follows. It does not count in a round, because a member that waits for its history has acknowledged
     * nothing in this epoch. A notification belongs to an election, and neither end of such a connection takes part in
     * one.
     */
    default boolean isUrgent() {
        return this instanceof Protocol protocol
                && (protocol.message() instanceof Message.Ping
                        || protocol.message() instanceof Message.Pong
                        || protocol.message() instanceof Message.Notification);
    }

    /** Returns the approximate heap size of the message in bytes. */
    default long weight() {
        return switch (this) {
            case Protocol protocol ->
                protocol.message() instanceof Message.Propose propose ? weight(propose.records()) : OVERHEAD_BYTES;
            case Submit submit -> submit.operation().weight();
            case Control control -> control.request().weight();
            case SnapshotChunk chunk -> OVERHEAD_BYTES + chunk.bytes().length;
            case RoundConfirmed confirmed ->
                OVERHEAD_BYTES + 24L * confirmed.gone().size();
            case AskRound ask -> OVERHEAD_BYTES + 24L * ask.sessions().size();
            case Report report -> OVERHEAD_BYTES + report.text().length();
            default -> OVERHEAD_BYTES;
        };
    }

    /** Returns the approximate heap size of a proposal with these records. */
    static long weight(List<LogRecord> records) {
        long weight = OVERHEAD_BYTES;
        for (LogRecord record : records) {
            weight += OVERHEAD_BYTES + record.payload().length;
        }
        return weight;
    }

    /** A message of the ZAB protocol. */
    record Protocol(Message message) implements PeerMessage {}

    /** The next piece of a snapshot's content. The array is shared, so do not modify it. */
    @SuppressWarnings("ArrayRecordComponent") // Chunks are never compared.
    record SnapshotChunk(byte[] bytes) implements PeerMessage {}

    /**
     * Follows the last chunk of a snapshot, with the number and the size of all chunks. The protocol's message about it
     * is next.
     */
    record SnapshotEnd(LogPoint point, int chunks, long bytes) implements PeerMessage {}

    /** A request to the leader. */
    sealed interface ToLeader extends PeerMessage {}

    /** To the leader: an operation of a session that the sender serves. */
    record Submit(Request.Operation operation) implements ToLeader {}

    /** To the leader: a request without an operation number. The sender chooses the id. */
    record Control(long id, Request request) implements ToLeader {}

    /**
     * To the leader: asks for a <i>round</i>, a heartbeat by which a quorum confirms that it still leads. These
     * sessions are alive, and pending reads ask for the index that they must reflect. The sender chooses the id, which
     * {@link ReadAt} and {@link RoundConfirmed} repeat.
     */
    record AskRound(long id, List<Long> sessions) implements ToLeader {

        /** Copies the list. */
        public AskRound {
            sessions = List.copyOf(sessions);
        }
    }

    /**
     * From the leader, at once: the reads of this round must reflect the state at this index. All later writes of the
     * receiver get larger indexes.
     */
    record ReadAt(long id, long index) implements PeerMessage {}

    /**
     * From the leader: a quorum has confirmed its leadership after the request arrived.
     *
     * @param gone the sessions of the request that have ended or are about to, and are therefore not confirmed
     */
    record RoundConfirmed(long id, List<Long> gone) implements PeerMessage {

        /** Copies the list. */
        public RoundConfirmed {
            gone = List.copyOf(gone);
        }
    }

    /** From the leader: the stored answer of an operation. It is valid when {@code index} is applied. */
    record Answered(long session, long operation, long index, Result result) implements PeerMessage {}

    /** From the leader: the request became a transaction, proposed at this index. */
    record ControlProposed(long id, long index) implements PeerMessage {}

    /** From the leader: the request needs no transaction. The answer is valid when {@code index} is applied. */
    record ControlAnswered(long id, long index, Result result) implements PeerMessage {}

    /**
     * To the leader: the free space of the sender. It is sent when the member begins to follow, and at each tick while
     * its disk is almost full.
     *
     * @param diskLow whether the disk is almost full
     * @param stateBytes the size of the state that fits into the heap
     */
    record Room(boolean diskLow, long stateBytes) implements ToLeader {}

    /**
     * From the leader: the receiver's disk is almost full, and enough other members have space, so it should stop
     * following until it has room again.
     */
    record StandAside() implements PeerMessage {}

    /** From the leader at each tick: the ensemble has no space for new data. */
    record StorageFull() implements PeerMessage {}

    /** From the leader: the member with the smallest heap, and the size of the state that it can hold. */
    record StateRoom(int member, long bytes) implements PeerMessage {}

    /**
     * To the leader: change the members of the ensemble. The sender chooses the id. There is no answer to a success.
     */
    record ChangeMembers(long id, MemberChange change) implements ToLeader {}

    /** From the leader: it did not change the members. */
    record ChangeRefused(long id, String reason) implements PeerMessage {}

    /**
     * To any member: the members according to the sender's state at an index. A receiver that was away while they
     * changed may need this to find the leader.
     */
    record KnownMembers(long index, MemberList members) implements PeerMessage {}

    /**
     * To any member over TCP: the sender's status, for monitoring. The transport keeps the last one, and does not pass
     * it on.
     */
    record Report(String text) implements PeerMessage {

        @Override
        public boolean isUrgent() {
            return true;
        }
    }

    /** To the leader: the digest of the sender's state after a record. */
    record StateDigest(long index, long digest) implements ToLeader {}

    /**
     * From the leader: the receiver's state after a record is wrong.
     *
     * @param digest the right digest
     * @param certain whether a quorum has this digest, and not only the leader
     */
    record Diverged(long index, long digest, boolean certain) implements PeerMessage {}
}
