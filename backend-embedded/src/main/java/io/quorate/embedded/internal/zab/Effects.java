package io.quorate.embedded.internal.zab;

import java.util.List;

/**
 * The actions that a step of {@link ZabPeer} requests from its environment.
 *
 * <p>The peer calls these methods during the step, on the same thread. They must not call the peer, and must not block:
 * queue everything that takes time. The sends on one connection, including {@link #sendHistory} and
 * {@link #sendSnapshot}, keep the order of the calls, and so do the storage operations. Sends and storage operations
 * need no common order: if a message must not leave before an fsync, the peer sends it only after the completion of
 * that fsync.
 *
 * <p>A {@code roleNumber} identifies the peer's present role. Each completion must repeat it, so that the peer can
 * ignore those of earlier roles.
 */
public interface Effects {

    /** Sends a message. If the connection is closed, the message is lost. */
    void send(long connection, Message message);

    /**
     * Sends the durable records with indexes in {@code [from, to]} as one or several {@link Message.Propose} of the
     * given epoch, with commit index and round 0.
     */
    void sendHistory(long connection, long epoch, long from, long to);

    /** Sends the content of the snapshot at a point, and then {@link Message.Snapshot} of the given epoch. */
    void sendSnapshot(long connection, long epoch, LogPoint point);

    /** Reports that a member broke the protocol. The peer closes its connection next. */
    default void protocolBroken(int member, String reason) {}

    /** Closes a connection after everything sent on it. {@link Event.ConnectionDown} is optional. */
    void close(long connection, String reason);

    /**
     * Completes all earlier storage operations, and then reports the content of the disk by
     * {@link StorageCompletion.Settled}.
     */
    void settle(long roleNumber);

    /**
     * Writes records at the end of the log, forces them to disk, and reports {@link StorageCompletion.Appended}. One
     * fsync and one completion may cover several calls.
     *
     * @param records consecutive and at least one; the list does not change
     */
    void append(long roleNumber, List<LogRecord> records);

    /**
     * Removes the records after an index durably, and reports {@link StorageCompletion.Truncated}. No record that is
     * appended later may become durable earlier.
     */
    void truncate(long roleNumber, long lastIndex);

    /**
     * Atomically replaces the log, the snapshot and the state by the snapshot whose content preceded the last
     * {@link Message.Snapshot}, and reports {@link StorageCompletion.SnapshotInstalled}.
     */
    void installSnapshot(long roleNumber, LogPoint point);

    /** Makes a promise durable, and reports {@link StorageCompletion.PromisePersisted}. */
    void persistPromise(long roleNumber, EpochPromise promise);

    /**
     * Applies the records from {@code applied + 1} to {@code through} to the state machine. They are committed, and the
     * storage has received them. The peer passes each index once and in order.
     */
    void apply(long applied, long through);

    /**
     * Reports why the leader did not make the change of an {@link Event.ChangeMembers}. There is no report of a
     * success: the change is complete when the committed {@link MemberList} has its result.
     */
    default void changeRefused(long ticket, String reason) {}

    /**
     * Reports that the leader refuses this member until an operator acts. The reason continues a sentence that begins
     * with the member.
     */
    default void excluded(String reason) {}

    /**
     * Reports that a quorum answered a round that began after the {@link Event.BeginRound}. So no other leader was
     * established at that time. If the leader's role ends earlier, there is no report.
     *
     * @param readIndex the {@linkplain ZabPeer#readIndex read index} at the time of the event; a read that reflects it
     *     is linearizable
     */
    void roundConfirmed(long ticket, long readIndex);

    /**
     * Reports a new role, or a new phase of the role. The outcome of earlier proposals that were not applied is
     * unknown.
     *
     * @param leader the followed member; this member if it leads, 0 if it has no leader
     */
    void roleChanged(RoleName role, Phase phase, long epoch, int leader);

    /** Reports that the member gave up leading in favour of another one, or 0 if no other member could take over. */
    void handedOver(int successor);

    /**
     * Reports that the member has stopped for good. The caller closes its connections. The outcome of pending requests
     * is unknown. The peer ignores all later events.
     */
    void halt(String reason);
}
