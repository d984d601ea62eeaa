package io.quorate.embedded.internal.log.snapshot;

import io.quorate.embedded.internal.log.disk.Identity;
import io.quorate.embedded.internal.log.disk.Sectors;
import io.quorate.embedded.internal.zab.LogPoint;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Encodes a snapshot file. The package comment describes the layout. */
public final class SnapshotFormat {
    static final int BLOCK_HEADER = 8;
    static final int MAX_BLOCK = 1 << 16;
    /** Replaces the length of a block in the trailer. */
    static final int END = -1;

    /** The number of bytes in the trailer, which ends with a SHA-256 digest. */
    static final int TRAILER = BLOCK_HEADER + Long.BYTES + 32;

    private static final long MAGIC = 0x51524154534E4150L; // "QRATSNAP"
    /** The format that last changed the layout of this file. */
    private static final int VERSION = 6;

    /** The first sector. */
    public record Header(Identity identity, SnapshotInfo snapshot) {}

    private SnapshotFormat() {}

    static ByteBuffer encode(Header header) {
        SnapshotInfo snapshot = header.snapshot();
        LogPoint point = snapshot.point();
        ByteBuffer out = Sectors.header(MAGIC, VERSION);
        header.identity().writeTo(out);
        out.putLong(point.index()).putLong(point.epoch()).putLong(point.hash());
        return Sectors.seal(out.putLong(snapshot.stateDigest()));
    }

    /** Returns the header in the first sector of a file, or {@code null} if there is no valid one. */
    static @Nullable Header decode(String file, ByteBuffer in) {
        if (!Sectors.isHeader(file, in, MAGIC, VERSION)) {
            return null;
        }
        Identity identity = Identity.readFrom(in);
        long lastIndex = in.getLong();
        long lastEpoch = in.getLong();
        if (lastIndex < 1 || lastEpoch < 1) {
            return null;
        }
        LogPoint point = new LogPoint(lastEpoch, lastIndex, in.getLong());
        return new Header(identity, new SnapshotInfo(point, in.getLong()));
    }

    /** Returns the checksum of a block. It includes the block's number, so that blocks cannot change places. */
    static int crcOfBlock(long number, ByteBuffer data) {
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(Long.BYTES).putLong(0, number));
        crc.update(data.duplicate());
        return (int) crc.getValue();
    }

    static MessageDigest newDigest() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every Java platform has SHA-256", e);
        }
    }
}
