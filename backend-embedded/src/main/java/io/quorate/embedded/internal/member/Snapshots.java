package io.quorate.embedded.internal.member;

import io.quorate.embedded.internal.log.disk.FreeSpace;
import io.quorate.embedded.internal.tree.SnapshotWriter;
import io.quorate.embedded.internal.tree.StateMachine;
import io.quorate.embedded.internal.zab.Event;
import io.quorate.embedded.internal.zab.LogPoint;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a member takes a snapshot of its own state, and serializes it in small pieces between other work. The
 * pieces go to the store in parts of 2 MiB. A member with a disk therefore needs heap only for one part, and for the
 * nodes that change while the store writes it.
 *
 * <p>The member calls {@link #step} as background work. The store answers each part by {@link #partWritten},
 * {@link #taken} or {@link #abandoned}, and writing pauses until then. Confined to the member's thread.
 */
final class Snapshots {

    private static final int CHUNK_BYTES = 256 * 1024;

    /** The chunks go to the store as one part once they reach this size. */
    static final int PART_BYTES = 8 * CHUNK_BYTES;

    /**
     * How much of a snapshot is written at a time. It takes a few microseconds, which may delay a write of a client.
     */
    private static final int PIECE_BYTES = 1024;

    /**
     * How many times the bytes of the log a large state may have before a snapshot is due. The estimate of a state
     * counts its objects, too.
     */
    private static final int STATE_PER_LOG_BYTES = 2;

    /** The log keeps at least this fraction (1/n) of the records between the last two snapshots. */
    private static final int PARTS_OF_LONG_LOG = 4;

    /** The heap of a record in the log without its payload: the object, an array header, and a slot in the list. */
    private static final int RECORD_BYTES = 88;

    /** The estimated heap of a decoded transaction, without its copy of the payload. */
    private static final int DECODED_BYTES = 288;

    /** How many records may have their decoded transaction at the same time. */
    private static final int MAX_DECODED = LeaderDuties.MAX_OUTSTANDING + Replica.DECODED_RECORDS;

    /** The pause after the store has abandoned a snapshot. */
    private static final int PAUSE_TICKS = 600;

    /** How many times faster the pause passes while the disk space is low, which only a snapshot may end. */
    private static final int LOW_SPACE_SPEEDUP = 10;

    /** About how many bytes less a node takes in a snapshot than in the heap. */
    private static final int NODE_OBJECT_BYTES = 150;

    /** While the space is low, a snapshot is due when deletions have freed one part in so many of the reserve. */
    private static final int PARTS_OF_RESERVE = 32;

    /** The state that a snapshot holds with its size, and how many bytes had been appended to the log when it began. */
    private record Start(LogPoint point, long digest, long stateBytes, long appendedBytes) {}

    private final Replica replica;
    private final MemberStore store;
    private final int afterRecords;
    private final long afterBytes;
    private final long maxLogBytes;
    private @Nullable SnapshotWriter writer;
    private final List<byte[]> chunks = new ArrayList<>();

    /** The snapshot that is being written, or the last one that was begun. */
    private Start present = new Start(LogPoint.GENESIS, 0, 0, 0);

    /** The newest snapshot that the store has. */
    private Start last = present;

    private long logBase;

    /** Whether the store has a part that it has not reported yet. */
    private boolean storing;

    /** Whether a recovered or received snapshot has replaced the one that is being stored. */
    private boolean replaced;

    /** The ticks before another snapshot may begin. */
    private int pause;

    // The reports of the store at the last tick. A snapshot at or after wantedAt would free disk space that the store
    // needs; the maximum means that it needs none.
    private FreeSpace space = StoreHealth.GOOD.space();
    private long wantedAt = Long.MAX_VALUE;

    Snapshots(Replica replica, MemberStore store, MemberSettings settings) {
        this.replica = replica;
        this.store = store;
        this.afterRecords = settings.snapshotRecords();
        this.afterBytes = settings.snapshotBytes();
        this.maxLogBytes = settings.heap().logBytes();
    }

    /** Continues from a recovered or received snapshot, and drops the one that is being written. */
    void restartFrom(LogPoint snapshot) {
        last = new Start(snapshot, 0, replica.state().totalBytes(), 0);
        logBase = snapshot.index();
        replaced = storing;
        drop();
    }

    /**
     * Writes the next piece, or begins a snapshot if one is due; returns whether another step can follow immediately.
     */
    boolean step(boolean mayBegin) {
        if (replica.isInstalling()) {
            // A received snapshot is about to replace the state, so a snapshot of the old state is useless.
            drop();
            return false;
        }
        if (storing) {
            return false;
        }
        SnapshotWriter writing = writer;
        if (writing == null) {
            return mayBegin && begin();
        }
        int bytes = writing.advance(PIECE_BYTES);
        if (writing.isEnded()) {
            chunks.addAll(writing.take());
            store();
        } else if (bytes >= CHUNK_BYTES) {
            chunks.addAll(writing.take());
            storePartIfFull();
        }
        return !storing;
    }

    private void storePartIfFull() {
        if (chunks.stream().mapToLong(chunk -> chunk.length).sum() >= PART_BYTES) {
            storing = true;
            store.addToSnapshot(present.point(), present.digest(), List.copyOf(chunks));
            chunks.clear();
        }
    }

    boolean isUnderWay() {
        return writer != null || storing;
    }

    /** Returns the index after which the store has all records. */
    long logBase() {
        return logBase;
    }

    /**
     * Estimates the heap that a part of the log needs during a recovery, or in a member without a disk. {@link Replica}
     * and the window of proposals limit the decoded copies of payloads.
     */
    private static long heapOf(long records, long payloadBytes) {
        return records * RECORD_BYTES + Math.min(records, MAX_DECODED) * DECODED_BYTES + payloadBytes;
    }

    /**
     * Returns whether the log takes so much that a leader should wait for the snapshot under way, which lets it drop a
     * part.
     */
    boolean isLogFull() {
        LogTail tail = replica.tail();
        long records = tail.end() - last.point().index();
        return isUnderWay() && heapOf(records, tail.appendedBytes() - last.appendedBytes()) >= 2 * maxLogBytes;
    }

    private boolean begin() {
        if (pause > 0 || !isDue() || !fits()) {
            return false;
        }
        StateMachine state = replica.state();
        LogTail tail = replica.tail();
        // The tail has only the unapplied records, so its base is the point of the state.
        present = new Start(tail.base(), state.digest(), state.totalBytes(), tail.appendedBytes());
        writer = state.beginSnapshot();
        return true;
    }

    private boolean isDue() {
        StateMachine state = replica.state();
        long records = state.appliedIndex() - last.point().index();
        long bytes = replica.tail().appendedBytes() - last.appendedBytes();
        // The log of a large state grows to about one record for each node. More frequent snapshots took over a quarter
        // of the processor time with a million entries, and rarer ones make a restart replay more.
        // Without a newly applied record no snapshot is due, however many uncommitted bytes the log has.
        return records > 0
                && ((records >= afterRecords && records + afterRecords >= state.nodes())
                        || (bytes >= afterBytes && bytes >= state.totalBytes() / STATE_PER_LOG_BYTES)
                        || heapOf(records, bytes) >= maxLogBytes
                        || freesSpace(state));
    }

    /**
     * Returns whether a snapshot would replace segments whose space the store needs, or a snapshot of a much larger
     * state.
     */
    private boolean freesSpace(StateMachine state) {
        long deleted = last.stateBytes() - state.totalBytes();
        return (last.point().index() < wantedAt && state.appliedIndex() >= wantedAt)
                || (space.isLow() && deleted > space.reserveBytes() / PARTS_OF_RESERVE)
                // A member with a small heap or disk may be waiting for the smaller snapshot.
                || deleted > Math.max(PART_BYTES, state.totalBytes());
    }

    /** Returns whether the disk probably has room. A snapshot that fills it would only stall the log. */
    private boolean fits() {
        StateMachine state = replica.state();
        return state.totalBytes() - (long) NODE_OBJECT_BYTES * state.nodes() < space.freeBytes();
    }

    private void store() {
        long index = present.point().index();
        // The log keeps records before the snapshot, so that a follower that lags a little needs no snapshot.
        long interval = index - last.point().index();
        long kept = Math.max(Math.min(interval, afterRecords), interval / PARTS_OF_LONG_LOG);
        storing = true;
        store.keepSnapshot(present.point(), present.digest(), index - kept, List.copyOf(chunks));
        drop();
    }

    void tick() {
        space = store.health().space();
        wantedAt = store.snapshotWantedAt();
        pause = Math.max(0, pause - (space.isLow() ? LOW_SPACE_SPEEDUP : 1));
    }

    /** Continues after the store has written a part. */
    void partWritten() {
        storing = false;
        replaced = false;
    }

    /**
     * Notes a new snapshot of the store, or that the store has dropped the rest of the log before the last one.
     *
     * @return false if a received snapshot has replaced the log in the meantime
     */
    boolean taken(Event.SnapshotTaken taken) {
        if (storing && taken.snapshot().equals(present.point())) {
            return stored(taken.base());
        }
        boolean isCurrent = taken.snapshot().equals(last.point()) && !replica.isInstalling();
        if (isCurrent) {
            logBase = taken.base().index();
        }
        return isCurrent;
    }

    /**
     * The storage keeps the snapshot and has dropped the log up to a point.
     *
     * @return false if a received snapshot has replaced the log in the meantime
     */
    boolean stored(LogPoint base) {
        storing = false;
        boolean isCurrent = !replaced && !replica.isInstalling();
        replaced = false;
        if (isCurrent) {
            last = present;
            logBase = base.index();
        }
        return isCurrent;
    }

    /** The storage could not keep the snapshot; the log stays as it is. */
    void abandoned() {
        storing = false;
        pause = replaced ? 0 : PAUSE_TICKS;
        replaced = false;
        drop();
    }

    private void drop() {
        SnapshotWriter dropped = writer;
        if (dropped != null) {
            dropped.close();
        }
        writer = null;
        chunks.clear();
    }
}
