package io.quorate.embedded.internal.log;

import io.quorate.embedded.internal.log.disk.Sectors;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the bytes after the last good record of a segment are empty, a torn write, or damage.
 *
 * <p>A <i>torn</i> write is one that a crash interrupted before its fsync, so it was never acknowledged and may be
 * dropped. Its proof is a missing sector, that is, one with the preallocated zeros where the record had other content.
 * In addition, no later record may have been written after an fsync that covered the torn one. Everything else is
 * damage. Scan the segment before {@link #inspect}.
 *
 * <p>A record begins with a <i>prefix</i>, which lies within one sector and has its own checksum. The prefix gives the
 * length of the record, and how many of its sectors are all zeros by content. Only more zero sectors than that prove a
 * missing one. Each record also stores the index that was {@code durable} when it was written.
 */
final class TailInspection {

    enum Kind {
        CLEAN,
        TORN,
        DAMAGED
    }

    record Finding(Kind kind, String reason) {}

    private final Segment segment;
    private final FileWindow window;
    private final long end;

    TailInspection(Segment segment) throws IOException {
        this.segment = segment;
        this.window = new FileWindow(segment.file);
        this.end = segment.end();
    }

    Finding inspect() throws IOException {
        long lastByte = lastNonZero();
        if (lastByte < 0) {
            return new Finding(Kind.CLEAN, "only zeros follow");
        }
        String damage = whyNotTorn();
        if (damage != null) {
            return new Finding(Kind.DAMAGED, damage);
        }
        long later = durableRecordAfter(lastByte);
        if (later >= 0) {
            return new Finding(
                    Kind.DAMAGED,
                    "it is missing, but the record at byte " + later + " was written after it was durable");
        }
        return new Finding(Kind.TORN, "one of its sectors was never written, and no durable record follows");
    }

    /** Returns the reason why the bytes at the end are not a torn write, or {@code null} if they may be one. */
    private @Nullable String whyNotTorn() throws IOException {
        ByteBuffer firstSector = window.read(end, (int) (Sectors.roundUp(end + 1) - end));
        if (firstSector.limit() < LogRecordCodec.PREFIX || Sectors.isZero(firstSector, 0, firstSector.limit())) {
            return null;
        }
        if (!segment.codec.isPrefix(firstSector)) {
            return "its length and checksum were changed";
        }
        int extent = LogRecordCodec.extent(firstSector);
        int declaredZeroSectors = LogRecordCodec.zeroSectors(firstSector);
        LogRecordCodec.Stored record = segment.recordAt(window, end);
        if (record != null) {
            return segment.brokenLink(
                    record, segment.lastIndex() + 1, segment.last().hash(), 0);
        }
        return zeroSectors(extent) > declaredZeroSectors
                ? null
                : "all its sectors are present, but its checksum is wrong";
    }

    /** Counts the record's sectors that are zero or missing. */
    private int zeroSectors(int extent) throws IOException {
        ByteBuffer present = window.read(end, extent);
        int zero = Sectors.zeroSectors(present, 0, end, present.limit());
        long missing = (Sectors.roundUp(end + extent) - Sectors.roundUp(end + present.limit())) / Sectors.SIZE;
        return zero + (int) Math.max(missing, present.limit() < extent ? 1 : 0);
    }

    /** Returns the offset of a later record that was written when the record at the end was already durable, or −1. */
    private long durableRecordAfter(long lastByte) throws IOException {
        for (long at = end + LogRecordCodec.ALIGNMENT; at <= lastByte; at += LogRecordCodec.ALIGNMENT) {
            LogRecordCodec.Stored record = segment.recordAt(window, at);
            if (record != null && record.durable() > segment.lastIndex()) {
                return at;
            }
        }
        return -1;
    }

    /** Returns the offset of the last byte in the last sector that is not all zeros, or −1. */
    private long lastNonZero() throws IOException {
        long last = -1;
        for (long at = end; at < window.fileSize; at += Sectors.SIZE) {
            ByteBuffer bytes = window.read(at, Sectors.SIZE);
            if (!Sectors.isZero(bytes, 0, bytes.limit())) {
                last = at + bytes.limit() - 1;
            }
        }
        return last;
    }
}
