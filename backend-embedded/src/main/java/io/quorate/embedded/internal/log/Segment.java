package io.quorate.embedded.internal.log;

import io.quorate.embedded.internal.log.disk.CorruptStorageException;
import io.quorate.embedded.internal.log.disk.Disk;
import io.quorate.embedded.internal.log.disk.DiskFile;
import io.quorate.embedded.internal.log.disk.Names;
import io.quorate.embedded.internal.log.disk.Sectors;
import io.quorate.embedded.internal.log.disk.StorageException;
import io.quorate.embedded.internal.log.disk.UnknownFormatException;
import io.quorate.embedded.internal.zab.LogPoint;
import io.quorate.embedded.internal.zab.LogRecord;
import io.quorate.embedded.internal.zab.RecordType;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One file of the log: a header sector, consecutive records, and zeros.
 *
 * <p>{@code end} is the end of the records. After {@code used}, the file contains only zeros. {@code size} is the
 * length that is durably allocated. {@code end ≤ used ≤ size}.
 *
 * <p>After {@link #open}, call {@link #scan} to find the records. To append, call {@link #reserve}, {@link #encode} and
 * {@link #write} in this order, and force the file. Not thread-safe.
 *
 * <p>A record's <i>point</i> is its epoch, its index, and a hash of the history up to it. Each record stores the hash
 * of the previous one, and the header has the point before the first. Each record also stores the index up to which the
 * log was durable when it was written, so that recovery can tell an interrupted write from damage.
 */
final class Segment implements Closeable {
    /** The longest write of recovery and preallocation. */
    private static final int PIECE = 1 << 16;

    final String name;
    final SegmentHeader header;
    final DiskFile file;
    final LogRecordCodec codec;

    /** The file offset of every 64th record, by its number within this segment. */
    private final SparseIndex index = new SparseIndex();

    private long size;
    private long used;
    private long end = Sectors.SIZE;
    private LogPoint last;
    // The index that was durable when the last scanned record was written.
    private long lastDurable;

    private Segment(String name, SegmentHeader header, DiskFile file, LogRecordCodec codec) {
        this.name = name;
        this.header = header;
        this.file = file;
        this.codec = codec;
        this.last = header.before();
    }

    /** Creates a segment under a temporary name. It gets its final name when its header and zeros are durable. */
    static Segment create(Disk disk, SegmentHeader header, LogLimits limits) throws IOException {
        String name = Names.segment(header.firstIndex());
        Segment segment = build(disk, name + Names.TMP, header, limits);
        try {
            disk.rename(name + Names.TMP, name);
            disk.forceDirectory();
            return segment;
        } catch (IOException e) {
            segment.close();
            throw e;
        }
    }

    /** Deletes all segments, and creates one for the records after a snapshot. */
    static Segment createInsteadOfAll(Disk disk, SegmentHeader header, LogLimits limits) throws IOException {
        for (String name : disk.list()) {
            if (Names.isSegment(name)) {
                disk.delete(name);
            }
        }
        disk.forceDirectory();
        return create(disk, header, limits);
    }

    /** Creates a durable file, which the caller renames later. */
    static Segment build(Disk disk, String fileName, SegmentHeader header, LogLimits limits) throws IOException {
        disk.delete(fileName);
        DiskFile file = disk.create(fileName);
        try {
            String name = Names.segment(header.firstIndex());
            Segment segment = new Segment(name, header, file, new LogRecordCodec(header, limits.maxBodyBytes()));
            segment.writeZeros(0, Sectors.roundUp(Sectors.SIZE + (long) limits.preallocationBytes()));
            file.write(header.encode(), 0);
            file.force(true);
            segment.used = Sectors.SIZE;
            return segment;
        } catch (IOException e) {
            file.close();
            disk.delete(fileName);
            throw e;
        }
    }

    /**
     * Opens a segment without reading its records.
     *
     * @throws CorruptStorageException if it has no valid header
     */
    static Segment open(Disk disk, String name, LogLimits limits, boolean readOnly) throws IOException {
        DiskFile file = readOnly ? disk.openReadOnly(name) : disk.open(name);
        try {
            ByteBuffer sector = ByteBuffer.allocate(Sectors.SIZE);
            file.read(sector, 0);
            SegmentHeader header = SegmentHeader.decode(name, sector.flip());
            if (header == null || header.firstIndex() != Names.indexIn(name)) {
                // No crash can cause this: a segment gets its name when its header is durable.
                throw new CorruptStorageException(name, 0, Names.indexIn(name), "it has no valid header");
            }
            Segment segment = new Segment(name, header, file, new LogRecordCodec(header, limits.maxBodyBytes()));
            segment.size = file.size();
            segment.used = segment.size;
            return segment;
        } catch (IOException | StorageException e) {
            file.close();
            throw e;
        }
    }

    long firstIndex() {
        return header.firstIndex();
    }

    /** Returns the point of the last record, or the one before the first record if the segment is empty. */
    LogPoint last() {
        return last;
    }

    long lastIndex() {
        return last.index();
    }

    boolean isEmpty() {
        return lastIndex() < firstIndex();
    }

    long end() {
        return end;
    }

    // ---- reading

    /** Reads records from {@link #end} to an index, as long as each one is intact and continues the previous one. */
    void scan(long stopAfter) throws IOException {
        FileWindow window = new FileWindow(file);
        while (lastIndex() < stopAfter) {
            LogRecordCodec.Stored record = recordAt(window, end);
            if (record == null || brokenLink(record, lastIndex() + 1, last.hash(), last.epoch()) != null) {
                return;
            }
            index.add(record.index() - firstIndex(), end);
            last = record.toRecord().point();
            lastDurable = record.durable();
            end = record.nextOffset();
        }
    }

    /**
     * Looks behind damaged records for those that continue a record whose state is known.
     *
     * @return a segment of the same file, to be {@linkplain #scan scanned}, or {@code null} if there are none
     */
    @Nullable
    Segment after(LogPoint known) throws IOException {
        FileWindow window = new FileWindow(file);
        for (long at = end; at < window.fileSize; at += LogRecordCodec.ALIGNMENT) {
            if (continues(window, at, known)) {
                Segment rest = new Segment(name, new SegmentHeader(header.owner(), known), file, codec);
                rest.end = at;
                return rest;
            }
        }
        return null;
    }

    private boolean continues(FileWindow window, long at, LogPoint known) {
        try {
            LogRecordCodec.Stored next = recordAt(window, at);
            return next != null && brokenLink(next, known.index() + 1, known.hash(), known.epoch()) == null;
        } catch (IOException e) {
            // A sector that cannot be read.
            return false;
        }
    }

    /**
     * Returns the reason why an intact record does not continue the log, or {@code null}.
     *
     * @throws UnknownFormatException if this release does not know the type of the record
     */
    @Nullable
    String brokenLink(LogRecordCodec.Stored record, long expectedIndex, long expectedHash, long minEpoch) {
        if (RecordType.of(record.type()) == null) {
            throw UnknownFormatException.newer(
                    "record " + record.index() + " of type " + record.type() + " to " + name);
        }
        if (record.index() != expectedIndex) {
            return "record " + record.index() + " is in its place";
        }
        if (record.prevHash() != expectedHash) {
            return "the record does not continue the log";
        }
        return record.epoch() < Math.max(minEpoch, 1)
                ? "its epoch " + record.epoch() + " is older than the previous one"
                : null;
    }

    /** Returns the intact record at an offset, or {@code null}. Allocates no memory for an impossible length. */
    LogRecordCodec.@Nullable Stored recordAt(FileWindow window, long offset) throws IOException {
        ByteBuffer prefix = window.read(offset, LogRecordCodec.PREFIX);
        if (!codec.isPrefix(prefix)) {
            return null;
        }
        return codec.decode(window.read(offset, LogRecordCodec.align(LogRecordCodec.extent(prefix))), offset);
    }

    /**
     * Reads and verifies records up to {@code to} or {@code maxBytes}, but at least one.
     *
     * @return the rest of {@code maxBytes}; 0 or less if it is reached
     */
    long read(long from, long to, long maxBytes, List<LogRecord> out) throws IOException {
        FileWindow window = new FileWindow(file);
        long offset = offsetOf(from, window);
        LogRecord before = null;
        long bytes = 0;
        for (long i = from; i <= Math.min(to, lastIndex()); i++) {
            LogRecordCodec.Stored record = intactAt(window, offset, i);
            String broken = brokenLink(record, i, before == null ? record.prevHash() : before.hash(), 0);
            if (broken != null) {
                throw new CorruptStorageException(name, offset, i, broken);
            }
            bytes += record.nextOffset() - offset;
            if (bytes > maxBytes && !out.isEmpty()) {
                return 0;
            }
            before = record.toRecord();
            out.add(before);
            offset = record.nextOffset();
        }
        return maxBytes - bytes;
    }

    /** Returns the point of a record in this segment, or the one before its first record. */
    LogPoint pointAt(long wanted) throws IOException {
        if (wanted == header.before().index()) {
            return header.before();
        }
        if (wanted == lastIndex()) {
            return last;
        }
        List<LogRecord> one = new ArrayList<>(1);
        read(wanted, wanted, 1, one);
        return one.get(0).point();
    }

    /** Returns the offset of a record in this segment, or of the next one. */
    private long offsetOf(long wanted, FileWindow window) throws IOException {
        if (wanted == lastIndex() + 1) {
            return end;
        }
        long number = SparseIndex.floor(wanted - firstIndex());
        long offset = index.offsetOfFloor(number);
        for (long i = firstIndex() + number; i < wanted; i++) {
            offset = intactAt(window, offset, i).nextOffset();
        }
        return offset;
    }

    private LogRecordCodec.Stored intactAt(FileWindow window, long offset, long wanted) throws IOException {
        LogRecordCodec.Stored record = recordAt(window, offset);
        if (record == null) {
            throw new CorruptStorageException(name, offset, wanted, "the record is damaged");
        }
        return record;
    }

    // ---- writing

    /** Allocates space for more bytes after {@link #end}. */
    void reserve(int bytes, LogLimits limits) throws IOException {
        if (end + bytes <= size) {
            return;
        }
        long wanted = Sectors.roundUp(Math.max(end + bytes, size + limits.preallocationBytes()));
        writeZeros(size, wanted);
        // Make the zeros durable before records overwrite them. So a sector that was not written contains zeros.
        file.force(true);
    }

    private void writeZeros(long from, long to) throws IOException {
        byte[] zeros = new byte[(int) Math.min(PIECE, Math.max(to - from, 0))];
        for (long at = from; at < to; at += zeros.length) {
            file.write(ByteBuffer.wrap(zeros, 0, (int) Math.min(zeros.length, to - at)), at);
        }
        size = Math.max(size, to);
    }

    /** Encodes the next record into a buffer, which {@link #write} later writes after the previous records. */
    void encode(LogRecord record, long durable, ByteBuffer out) {
        codec.encode(record, durable, end, out);
        index.add(record.index() - firstIndex(), end);
        last = record.point();
        end += LogRecordCodec.sizeOf(record.payload().length);
    }

    void write(ByteBuffer bytes, long offset) throws IOException {
        used = Math.max(used, offset + bytes.remaining());
        file.write(bytes, offset);
    }

    /** Durably removes all records after a point. */
    void cut(LogPoint newLast) throws IOException {
        long offset = offsetOf(newLast.index() + 1, new FileWindow(file));
        last = newLast;
        index.truncate(newLast.index() + 1 - firstIndex());
        end = offset;
        clearTail();
    }

    /** Durably overwrites everything after the last record with zeros. */
    void clearTail() throws IOException {
        writeZeros(end, used);
        used = end;
        file.force(true);
    }

    /**
     * Writes all records again that may not be covered by an fsync, and makes the file durable. After a failed fsync,
     * the system may show these bytes and treat them as clean, although the disk lacks them.
     */
    void rewriteLastBatch() throws IOException {
        FileWindow window = new FileWindow(file);
        long first = Math.max(lastDurable + 1, firstIndex());
        for (long at = offsetOf(first, window); at < end; at += PIECE) {
            file.write(window.read(at, (int) Math.min(PIECE, end - at)), at);
        }
        file.force(true);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
