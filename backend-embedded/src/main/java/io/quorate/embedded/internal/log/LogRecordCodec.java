package io.quorate.embedded.internal.log;

import io.quorate.embedded.internal.log.disk.Sectors;
import io.quorate.embedded.internal.zab.LogRecord;
import io.quorate.embedded.internal.zab.RecordType;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the records of one segment, a file of the log. A record has a prefix of four ints: the length of fields and
 * body, their checksum, the number of sectors that are all zeros, and a checksum of these three. The fields of
 * {@link Stored} and the body follow, padded with zeros to {@value #ALIGNMENT} bytes. Recovery takes a record with more
 * zero sectors than its prefix says for an interrupted write.
 *
 * <p>The identity of the segment is part of both checksums. So a block in the wrong segment, or client data that
 * imitates a record, is never accepted. Not thread-safe.
 */
final class LogRecordCodec {
    static final int ALIGNMENT = 16;
    static final int PREFIX = 16;
    /** The number of bytes between the prefix and the body. */
    static final int FIELDS = 33;

    private static final int CHECKED_PREFIX = 12;

    private final byte[] salt;
    private final int maxBody;
    private final CRC32C crc = new CRC32C();

    /**
     * A record in a segment whose checksums are right, but which is not compared with other records yet.
     *
     * @param nextOffset the position of the next record
     * @param prevHash the chain hash of the previous record
     * @param durable the index up to which the log was durable when this record was written
     * @param type the code of its type
     * @param body its content, valid until the reader continues
     */
    record Stored(long nextOffset, long epoch, long index, long prevHash, long durable, int type, ByteBuffer body) {

        /** Copies the content and computes the chain hash. This release must know the type. */
        LogRecord toRecord() {
            byte[] payload = new byte[body.remaining()];
            body.duplicate().get(payload);
            return new LogRecord(epoch, index, prevHash, Objects.requireNonNull(RecordType.of(type)), payload);
        }
    }

    LogRecordCodec(SegmentHeader segment, int maxBody) {
        this.salt = ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(segment.owner().incarnation())
                .putLong(segment.firstIndex())
                .array();
        this.maxBody = maxBody;
    }

    static int sizeOf(int bodyLength) {
        return align(PREFIX + FIELDS + bodyLength);
    }

    static int align(int bytes) {
        return (bytes + ALIGNMENT - 1) & -ALIGNMENT;
    }

    /** Appends a record whose position in the file will be {@code offset}. */
    void encode(LogRecord record, long durable, long offset, ByteBuffer out) {
        int start = out.position();
        int length = FIELDS + record.payload().length;
        out.position(start + PREFIX);
        out.putLong(record.epoch()).putLong(record.index()).putLong(record.prevHash());
        out.putLong(durable).put((byte) record.type().code()).put(record.payload());
        int end = start + align(PREFIX + length);
        while (out.position() < end) {
            out.put((byte) 0);
        }
        out.putInt(start, length);
        out.putInt(start + 4, crcOf(out, start + PREFIX, length));
        // The count skips the first sector, so it does not matter that the prefix is not complete yet.
        out.putInt(start + 8, Sectors.zeroSectors(out, start, offset, PREFIX + length));
        out.putInt(start + CHECKED_PREFIX, crcOf(out, start, CHECKED_PREFIX));
    }

    private int crcOf(ByteBuffer buffer, int from, int length) {
        crc.reset();
        crc.update(salt, 0, salt.length);
        crc.update(buffer.duplicate().position(from).limit(from + length));
        return (int) crc.getValue();
    }

    /** Returns whether some bytes begin with an intact prefix that has a possible length. */
    boolean isPrefix(ByteBuffer bytes) {
        return bytes.limit() >= PREFIX
                && bytes.getInt(0) >= FIELDS
                && bytes.getInt(0) - FIELDS <= maxBody
                && bytes.getInt(CHECKED_PREFIX) == crcOf(bytes, 0, CHECKED_PREFIX);
    }

    /** Returns the number of bytes from the beginning of the prefix to the end of the body. */
    static int extent(ByteBuffer prefix) {
        return PREFIX + prefix.getInt(0);
    }

    /** Returns how many sectors of the record contained only zeros when it was written. */
    static int zeroSectors(ByteBuffer prefix) {
        return prefix.getInt(8);
    }

    /** Returns the record with a valid prefix at an offset, or {@code null} if it is incomplete or changed. */
    @Nullable
    Stored decode(ByteBuffer bytes, long offset) {
        int extent = extent(bytes);
        int end = align(extent);
        if (end > bytes.limit()
                || bytes.getInt(4) != crcOf(bytes, PREFIX, extent - PREFIX)
                || !Sectors.isZero(bytes, extent, end)) {
            return null;
        }
        return new Stored(
                offset + end,
                bytes.getLong(PREFIX),
                bytes.getLong(PREFIX + 8),
                bytes.getLong(PREFIX + 16),
                bytes.getLong(PREFIX + 24),
                bytes.get(PREFIX + 32),
                bytes.slice(PREFIX + FIELDS, extent - PREFIX - FIELDS));
    }
}
