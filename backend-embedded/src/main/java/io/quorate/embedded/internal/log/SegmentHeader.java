package io.quorate.embedded.internal.log;

import io.quorate.embedded.internal.log.disk.Identity;
import io.quorate.embedded.internal.log.disk.Sectors;
import io.quorate.embedded.internal.zab.LogPoint;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The first sector of a segment.
 *
 * @param before the point before the segment's first record
 */
record SegmentHeader(Identity owner, LogPoint before) {
    private static final long MAGIC = 0x51524154454C4F47L; // "QRATELOG"
    /** The format that last changed the layout of this file. */
    private static final int VERSION = 6;

    long firstIndex() {
        return before.index() + 1;
    }

    ByteBuffer encode() {
        ByteBuffer sector = Sectors.header(MAGIC, VERSION);
        owner.writeTo(sector);
        return Sectors.seal(sector.putLong(firstIndex()).putLong(before.hash()).putLong(before.epoch()));
    }

    /** Returns the header in the first sector of a file, or {@code null} if there is no valid one. */
    static @Nullable SegmentHeader decode(String file, ByteBuffer sector) {
        if (!Sectors.isHeader(file, sector, MAGIC, VERSION)) {
            return null;
        }
        Identity owner = Identity.readFrom(sector);
        long firstIndex = sector.getLong();
        long hash = sector.getLong();
        long epoch = sector.getLong();
        if (firstIndex < 1 || epoch < 0 || (firstIndex == 1) != (epoch == 0)) {
            return null;
        }
        return new SegmentHeader(owner, new LogPoint(epoch, firstIndex - 1, hash));
    }
}
