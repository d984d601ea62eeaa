package io.quorate.embedded.internal.log.disk;

import io.quorate.embedded.internal.zab.ZabConfig;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Builds and checks the header sector with which each file of the storage begins: a magic number, a version, fields and
 * a checksum. It also counts sectors of zeros, by which recovery recognizes an interrupted write. A disk writes a
 * sector completely or not at all.
 */
public final class Sectors {
    /** The size in bytes. After a power failure, each sector has its old or its new content. */
    public static final int SIZE = 512;

    /** The position of the version in the first sector of a file. */
    public static final int VERSION_AT = Long.BYTES;

    private static final int CRC_AT = SIZE - Integer.BYTES;

    private Sectors() {}

    /** Begins the first sector of a file: the magic number of its kind, the version, and four unused bytes. */
    public static ByteBuffer header(long magic, int version) {
        return ByteBuffer.allocate(SIZE).putLong(magic).putInt(version).putInt(0);
    }

    /** Completes the first sector of a file with its checksum. */
    public static ByteBuffer seal(ByteBuffer sector) {
        return sector.putInt(CRC_AT, crcOf(sector)).rewind();
    }

    /**
     * Returns whether a sector is an intact header of a format. If so, moves to the fields after the version.
     *
     * @throws UnknownFormatException if the version is newer than the given one, or older than the oldest format
     */
    public static boolean isHeader(String file, ByteBuffer sector, long magic, int version) {
        if (sector.limit() < SIZE || sector.getInt(CRC_AT) != crcOf(sector) || sector.getLong() != magic) {
            return false;
        }
        int found = sector.getInt();
        if (found > version) {
            throw UnknownFormatException.newer("format " + found + " of " + file);
        } else if (found > 0 && found < ZabConfig.OLDEST_FORMAT) {
            throw UnknownFormatException.older("format " + found + " of " + file);
        }
        sector.getInt();
        return found > 0;
    }

    private static int crcOf(ByteBuffer sector) {
        CRC32C crc = new CRC32C();
        crc.update(sector.duplicate().position(0).limit(CRC_AT));
        return (int) crc.getValue();
    }

    /** Rounds a size up to whole sectors. */
    public static long roundUp(long bytes) {
        return (bytes + SIZE - 1) / SIZE * SIZE;
    }

    /** Returns whether the bytes from {@code from} to just before {@code to} are all zero. */
    public static boolean isZero(ByteBuffer buffer, int from, int to) {
        int at = from;
        while (to - at >= Long.BYTES && buffer.getLong(at) == 0) {
            at += Long.BYTES;
        }
        while (at < to && buffer.get(at) == 0) {
            at++;
        }
        return at == to;
    }

    /**
     * Counts the sectors in which a log record has only zeros. The writer stores this count at the beginning of the
     * record, so the first sector is skipped. If recovery counts more, a sector was never written.
     *
     * @param position the beginning of the record in the buffer
     * @param offset the beginning of the record in the file
     */
    public static int zeroSectors(ByteBuffer buffer, int position, long offset, int length) {
        int count = 0;
        long end = offset + length;
        for (long sector = roundUp(offset + 1); sector < end; sector += SIZE) {
            int from = position + (int) (sector - offset);
            int to = position + (int) (Math.min(sector + SIZE, end) - offset);
            if (isZero(buffer, from, to)) {
                count++;
            }
        }
        return count;
    }
}
