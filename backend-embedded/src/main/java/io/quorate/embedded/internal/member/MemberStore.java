package io.quorate.embedded.internal.member;

import io.quorate.embedded.internal.tree.StateMachine;
import io.quorate.embedded.internal.zab.DurableState;
import io.quorate.embedded.internal.zab.EpochPromise;
import io.quorate.embedded.internal.zab.Event;
import io.quorate.embedded.internal.zab.LogPoint;
import io.quorate.embedded.internal.zab.LogRecord;
import io.quorate.embedded.internal.zab.MembershipState;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Stores the log, the snapshots and the promised epoch of a member, on a disk or in memory. The member opens it at its
 * start and closes it at its end.
 *
 * <p>A {@code roleNumber} identifies the protocol's present role. The completion repeats it, so that the protocol can
 * ignore completions from an earlier role.
 *
 * <p>The member's thread calls {@link #open} first and {@link #close} last. Operations take effect in the order of the
 * calls, and report to the {@link Listener}; no call blocks. One that finds no room waits for some, and those behind it
 * wait with it. None is ever dropped unless the storage fails, which it reports once, or is closed while it waits for
 * room.
 */
public interface MemberStore {

    /**
     * The data that a member starts with.
     *
     * @param state the promised epoch and a summary of the log
     * @param machine the state that the snapshot holds, an empty one if there is none
     * @param records all records after the snapshot
     * @param damage which files were found damaged and set aside; an operator should inspect them, also after the
     *     member votes again
     */
    record Recovered(DurableState state, StateMachine machine, List<LogRecord> records, Optional<String> damage) {}

    /**
     * A snapshot that another member has sent.
     *
     * @param digest the digest of the state that it holds
     * @param membership the members and their admitted disks at that point
     */
    record Received(LogPoint point, long digest, MembershipState membership, List<byte[]> content) {}

    /**
     * Consecutive chunks of a snapshot.
     *
     * @param next the position of the next part
     */
    record SnapshotPart(List<byte[]> chunks, long next, boolean isLast) {}

    /** Receives the results of the operations, on any thread. */
    interface Listener {

        /** The storage is open and was read. */
        void recovered(Recovered recovered);

        /** An operation has ended. The protocol must get this completion. */
        void completed(Event completion);

        /** The storage has failed; nothing else completes any more. */
        void failed(Throwable cause);

        /** The part of a snapshot from {@link MemberStore#addToSnapshot} is written. */
        void snapshotPartWritten();

        /** The store could not keep a snapshot, and has discarded it. Nothing else has changed. */
        void snapshotAbandoned();

        /** The storage is released. */
        void closed();
    }

    /** Opens and recovers; ends with {@link Listener#recovered} or {@link Listener#failed}. */
    void open(Listener listener);

    /** Reports the state of the storage once all earlier operations are complete. */
    void settle(long roleNumber);

    /** Appends records and makes them durable. */
    void append(long roleNumber, List<LogRecord> records);

    /** Removes the records after an index. */
    void truncate(long roleNumber, long lastIndex);

    /** Durably stores the newest epoch that the member has accepted. */
    void persistPromise(long roleNumber, EpochPromise promise);

    /** Replaces everything by a received snapshot. */
    void install(long roleNumber, Received snapshot);

    /**
     * Writes a part of a snapshot of the member's own state; ends with {@link Listener#snapshotPartWritten} or
     * {@link Listener#snapshotAbandoned}. Wait for that before you pass the next part. Pass no more parts of a snapshot
     * that was abandoned, or that began before an {@link #install}.
     */
    void addToSnapshot(LogPoint point, long digest, List<byte[]> part);

    /**
     * Writes the last or only part of such a snapshot, keeps the snapshot, and drops the records up to
     * {@code baseIndex}, which is not before the last snapshot.
     */
    void keepSnapshot(LogPoint point, long digest, long baseIndex, List<byte[]> lastPart);

    /**
     * Reads a part of a snapshot, or finds that it is not kept any more; {@code reader} runs on any thread.
     *
     * @param position 0, or {@link SnapshotPart#next} of the previous part
     * @param maxBytes about how much it may read from a disk
     */
    void readSnapshot(LogPoint point, long position, long maxBytes, Consumer<Optional<SnapshotPart>> reader);

    /**
     * Reads the first records with indexes in {@code [from, to]}, or finds that it lacks some by now; {@code reader}
     * runs on any thread.
     *
     * @param maxBytes about how much it may read from a disk; the result has at least one record
     */
    void readRecords(long from, long to, long maxBytes, Consumer<Optional<List<LogRecord>>> reader);

    /**
     * Asks the store to keep the snapshots from an index on and the records after it, which are being sent, unless its
     * disk space is low. {@link Long#MAX_VALUE} ends the request.
     */
    default void retainFrom(long index) {}

    /**
     * Returns the index from which a snapshot would free disk space that the store needs, or {@link Long#MAX_VALUE};
     * any thread, at once.
     */
    default long snapshotWantedAt() {
        return Long.MAX_VALUE;
    }

    /** Returns the health of the storage. Any thread may call this, and it does not block. */
    default StoreHealth health() {
        return StoreHealth.GOOD;
    }

    /** Marks the stored data as invalid. The member ignores it at the next start. */
    default void invalidate(String reason) {}

    /** Completes the pending operations, releases the storage, and calls {@link Listener#closed}. */
    void close();
}
