package io.quorate.embedded.internal.log;

import io.quorate.embedded.internal.log.disk.CorruptStorageException;
import io.quorate.embedded.internal.log.disk.Disk;
import io.quorate.embedded.internal.log.disk.DiskFile;
import io.quorate.embedded.internal.log.disk.Names;
import io.quorate.embedded.internal.log.disk.Sectors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The two slots of a member's {@link Meta}.
 *
 * <p>An update makes one slot durable, and then the other. So each slot alone is sufficient when the update has
 * returned, and later damage to one of them cannot revoke a promise. A slot is a file of one sector. Only the storage's
 * thread may write.
 */
final class MetaStore {
    private final Disk disk;
    private volatile Meta current;

    /** The newest valid value, if there is one, and the number of damaged slots. */
    record Found(@Nullable Meta newest, int damaged) {}

    /** Continues after a value, which need not be durable. */
    MetaStore(Disk disk, Meta current) {
        this.disk = disk;
        this.current = current;
    }

    static Found read(Disk disk, int newestFormat) throws IOException {
        List<String> names = disk.list();
        Meta newest = null;
        int damaged = 0;
        for (String name : List.of(Names.META_A, Names.META_B)) {
            if (!names.contains(name)) {
                continue;
            }
            ByteBuffer sector = readSector(disk, name);
            Meta meta = sector == null ? null : Meta.decode(name, sector, newestFormat);
            if (meta != null && (newest == null || meta.sequence() > newest.sequence())) {
                newest = meta;
            }
            // An empty or zeroed slot is no damage: a crash interrupted its first write.
            if (meta == null && (sector == null || !Sectors.isZero(sector, 0, sector.limit()))) {
                damaged++;
            }
        }
        return new Found(newest, damaged);
    }

    /** Returns the bytes of a slot, or {@code null} if they cannot be read. A short file has fewer bytes. */
    private static @Nullable ByteBuffer readSector(Disk disk, String name) throws IOException {
        try {
            return disk.read(name, Sectors.SIZE).flip();
        } catch (IOException e) {
            if (CorruptStorageException.isNotOpened(e)) {
                throw e;
            }
            return null;
        }
    }

    /** Writes a value with the next sequence number to both slots, and only then makes it current. */
    void write(Meta meta) throws IOException {
        Meta next = meta.next();
        ByteBuffer sector = next.encode();
        writeSlot(Names.META_A, sector.duplicate());
        writeSlot(Names.META_B, sector.duplicate());
        current = next;
    }

    private void writeSlot(String name, ByteBuffer sector) throws IOException {
        boolean isNew = !disk.list().contains(name);
        try (DiskFile file = isNew ? disk.create(name) : disk.open(name)) {
            file.write(sector, 0);
            file.force(true);
        }
        if (isNew) {
            disk.forceDirectory();
        }
    }

    /** Returns the last durable value. Any thread may call this. */
    Meta current() {
        return current;
    }
}
