package io.quorate.embedded.internal.log;

import io.quorate.embedded.internal.log.disk.CorruptStorageException;
import io.quorate.embedded.internal.log.disk.Disk;
import io.quorate.embedded.internal.log.disk.DiskFullException;
import io.quorate.embedded.internal.log.disk.StorageException;
import io.quorate.embedded.internal.log.disk.StorageFailedException;
import io.quorate.embedded.internal.log.disk.StorageFullException;
import io.quorate.embedded.internal.log.snapshot.SnapshotInfo;
import io.quorate.embedded.internal.zab.LogPoint;
import io.quorate.embedded.internal.zab.LogRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A member's history: consecutive records from {@link #firstIndex} to {@link #end}, durable up to {@link #durable}.
 *
 * <p>Confined to the storage's thread. Most methods may block on the disk. {@link #append} and {@link #sync} are
 * separate calls, so that one fsync serves several appends.
 *
 * <p>The records are in a sequence of files, the <i>segments</i>. Only the last one, the <i>tail</i>, grows, and the
 * others are <i>complete</i>. A record's <i>point</i> is its epoch, its index, and a hash of the history up to it.
 * After the first I/O failure, {@code failStop} makes every later append, sync and read throw.
 */
public final class TransactionLog {

    /** The size of the buffer that collects encoded records for one write. */
    private static final int PENDING = 1 << 20;

    private final Disk disk;
    private final LogLimits limits;
    private final FailStop failStop;
    private final MetaStore meta;
    private final List<Segment> segments;

    /** Encoded records that are not written yet. The end of the tail includes them already. */
    private ByteBuffer pending = ByteBuffer.allocate(0);

    private LogPoint durable;

    /** Creates a log from segments that recovery has made durable: at least one, oldest first. */
    TransactionLog(Disk disk, LogLimits limits, FailStop failStop, MetaStore meta, List<Segment> segments) {
        this.disk = disk;
        this.limits = limits;
        this.failStop = failStop;
        this.meta = meta;
        this.segments = new ArrayList<>(segments);
        this.durable = end();
    }

    private Segment tail() {
        return segments.get(segments.size() - 1);
    }

    // ---- positions; these methods do not block

    /** Returns the index of the first record in the log, or of the next one if the log is empty. */
    public long firstIndex() {
        return segments.get(0).firstIndex();
    }

    /**
     * Returns the last appended record, durable or not. Use it for appending only. A member votes with and reports
     * {@link #durable}.
     */
    public LogPoint end() {
        return tail().last();
    }

    /** Returns the last record that a completed fsync covers, and that therefore survives a power failure. */
    public LogPoint durable() {
        return durable;
    }

    // ---- appending

    /**
     * Appends consecutive records in memory or in the page cache. They are not durable yet, except those in a segment
     * that becomes full. The method checks all records before it changes anything.
     *
     * @throws IllegalArgumentException if a record does not continue the previous one, if its epoch is later than the
     *     accepted one, or if its body is longer than {@link LogLimits#maxBodyBytes}
     * @throws StorageFullException if there is no space. The log then correctly ends after some record of the batch,
     *     see {@link #end}.
     * @throws StorageFailedException if the disk failed
     */
    public LogPoint append(List<LogRecord> batch) {
        failStop.check();
        LogPoint before = end();
        for (LogRecord record : batch) {
            checkFollows(record, before);
            before = record.point();
        }
        batch.forEach(this::appendOne);
        return end();
    }

    private void checkFollows(LogRecord record, LogPoint before) {
        if (record.index() != before.index() + 1
                || record.epoch() < before.epoch()
                || record.prevHash() != before.hash()) {
            throw new IllegalArgumentException("record " + record.point() + " does not continue a log up to " + before);
        }
        long accepted = meta.current().acceptedEpoch();
        if (record.epoch() > accepted) {
            throw new IllegalArgumentException(
                    "the epoch of record " + record.point() + " was never accepted; the accepted one is " + accepted);
        }
        int length = record.payload().length;
        if (length > limits.maxBodyBytes()) {
            throw new IllegalArgumentException("record " + record.index() + " has " + length
                    + " bytes, but the limit is " + limits.maxBodyBytes());
        }
    }

    private void appendOne(LogRecord record) {
        int bytes = LogRecordCodec.sizeOf(record.payload().length);
        try {
            if (!tail().isEmpty() && tail().end() + bytes > limits.segmentBytes()) {
                roll();
            }
            tail().reserve(bytes, limits);
            makePendingRoom(bytes);
        } catch (DiskFullException e) {
            throw new StorageFullException("no space for record " + record.index() + ": " + e.getMessage(), e);
        } catch (IOException e) {
            throw failStop.fail("appending record " + record.index(), e);
        }
        int start = pending.position();
        long end = tail().end();
        try {
            tail().encode(record, durable.index(), pending);
        } finally {
            if (tail().end() == end) {
                // Encoding failed, as when memory is short. Remove the partial record from the buffer.
                pending.position(start);
            }
        }
    }

    private void makePendingRoom(int bytes) throws IOException {
        if (pending.remaining() >= bytes) {
            return;
        }
        writePending();
        if (pending.capacity() < bytes) {
            pending = ByteBuffer.allocateDirect(Math.max(bytes, Math.min(PENDING, limits.segmentBytes())));
        }
    }

    private void writePending() throws IOException {
        if (pending.position() == 0) {
            return;
        }
        pending.flip();
        try {
            tail().write(pending, tail().end() - pending.remaining());
        } catch (DiskFullException e) {
            // The space was reserved. A file system that breaks this promise cannot be trusted at all.
            throw new IOException(e);
        }
        pending.clear();
    }

    private void roll() throws IOException {
        writePending();
        // Force this segment before the next exists: recovery accepts an interrupted write only in the last one.
        tail().file.force(false);
        durable = end();
        segments.add(Segment.create(disk, new SegmentHeader(meta.current().identity(), end()), limits));
    }

    /**
     * Makes all appended records durable by one write and one fsync, if there are any.
     *
     * @return the last record that the member may acknowledge
     * @throws StorageFailedException if the fsync failed; it is never repeated
     */
    public LogPoint sync() {
        failStop.check();
        LogPoint end = end();
        if (durable.equals(end)) {
            return durable;
        }
        failStop.run("making record " + end.index() + " durable", () -> {
            writePending();
            tail().file.force(false);
        });
        durable = end;
        return durable;
    }

    // ---- reading

    /**
     * Reads durable records, and verifies their checksums and their order.
     *
     * @param from the first index, at least {@link #firstIndex}
     * @param to the last index, at most that of {@link #durable}
     * @param maxBytes the approximate limit of the result; it has at least one record
     * @return the records; empty if {@code to < from}
     * @throws IllegalArgumentException if the log does not contain that range
     * @throws CorruptStorageException if a record is damaged; the storage stops, because the member must not serve or
     *     lead
     */
    public List<LogRecord> read(long from, long to, long maxBytes) {
        failStop.check();
        if (from < firstIndex() || to > durable.index()) {
            throw new IllegalArgumentException("records " + from + " to " + to + " are not available; the log contains "
                    + firstIndex() + " to " + durable.index());
        }
        List<LogRecord> out = new ArrayList<>();
        long left = maxBytes;
        for (long next = from; next <= to && (out.isEmpty() || left > 0); next = from + out.size()) {
            Segment segment = segmentOf(next);
            try {
                left = segment.read(next, to, left, out);
            } catch (CorruptStorageException | IOException e) {
                throw unreadable(segment, e);
            }
        }
        return out;
    }

    /** Stops the storage because a segment cannot be read, and returns the exception for the caller. */
    private StorageException unreadable(Segment segment, Exception cause) {
        StorageFailedException failure = failStop.fail("reading " + segment.name, cause);
        return cause instanceof CorruptStorageException damage ? damage : failure;
    }

    /** Returns the segment of an index, which may be the next one. */
    private Segment segmentOf(long index) {
        int at = segments.size() - 1;
        while (at > 0 && segments.get(at).firstIndex() > index) {
            at--;
        }
        return segments.get(at);
    }

    /**
     * Returns the point of a durable record or of the one before {@link #firstIndex}.
     *
     * @throws IllegalArgumentException if the log does not contain that record
     * @throws CorruptStorageException if it is damaged; the storage stops
     */
    public LogPoint pointAt(long index) {
        failStop.check();
        if (index < firstIndex() - 1 || index > durable.index()) {
            throw new IllegalArgumentException("record " + index + " is not available; the log contains " + firstIndex()
                    + " to " + durable.index());
        }
        Segment segment = segmentOf(index + 1);
        try {
            return segment.pointAt(index);
        } catch (CorruptStorageException | IOException e) {
            throw unreadable(segment, e);
        }
    }

    // ---- for the storage

    /** Removes all records after a durable one: zeros, fsync, later segments, fsync of the directory, in this order. */
    void cut(LogPoint newEnd) throws IOException {
        Segment last = segmentOf(newEnd.index() + 1);
        last.cut(newEnd);
        while (tail() != last) {
            delete(segments.remove(segments.size() - 1));
        }
        disk.forceDirectory();
        durable = end();
    }

    private void delete(Segment segment) throws IOException {
        segment.close();
        disk.delete(segment.name);
    }

    /** Replaces the whole log by an empty one after a snapshot. */
    void restartAfter(SnapshotInfo snapshot) throws IOException {
        pending.clear();
        close();
        SegmentHeader header = new SegmentHeader(meta.current().identity(), snapshot.point());
        Segment first = Segment.createInsteadOfAll(disk, header, limits);
        segments.clear();
        segments.add(first);
        durable = end();
    }

    /** Deletes the segments that end at or before an index, oldest first, so that a crash leaves no gap. */
    void purge(long upTo) throws IOException {
        while (segments.size() > 1 && segments.get(1).firstIndex() <= upTo + 1) {
            delete(segments.remove(0));
            disk.forceDirectory();
        }
    }

    int segmentCount() {
        return segments.size();
    }

    /** Returns the size of the complete segments that have records after an index. */
    long completeBytesAfter(long index) {
        return segments.subList(0, segments.size() - 1).stream()
                .filter(segment -> segment.lastIndex() > index)
                .mapToLong(Segment::end)
                .sum();
    }

    /** Returns the last index of the complete segments. */
    long lastCompleteIndex() {
        return tail().firstIndex() - 1;
    }

    /**
     * Begins a new segment if the last one has this size and is durable, so that it can be deleted later. Does nothing
     * on a full disk.
     */
    void completeSegmentOf(long bytes) throws IOException {
        if (!tail().isEmpty() && tail().end() >= bytes && durable.equals(end())) {
            try {
                roll();
            } catch (DiskFullException e) {
                // The last segment remains in use.
            }
        }
    }

    void close() throws IOException {
        for (Segment segment : segments) {
            segment.close();
        }
    }
}
