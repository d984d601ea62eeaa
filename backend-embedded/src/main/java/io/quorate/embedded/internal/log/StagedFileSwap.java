package io.quorate.embedded.internal.log;

import io.quorate.embedded.internal.log.disk.Disk;
import io.quorate.embedded.internal.log.disk.Names;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Replaces all <i>live</i> files of a data directory, which a member reads at its start, by <i>staged</i> ones, which
 * the caller has written under names with a prefix. It keeps the old files under other names. Quarantine and salvage
 * use it.
 *
 * <p>A durable marker file names the current step: moving the old files aside, or moving the new ones in. So the next
 * start continues after a crash, and never uses a mixture.
 */
final class StagedFileSwap {
    private final Disk disk;

    StagedFileSwap(Disk disk) {
        this.disk = disk;
    }

    void stageMeta(Meta meta) throws IOException {
        ByteBuffer sector = meta.next().encode();
        disk.replace(Names.STAGED + Names.META_A, sector.duplicate());
        disk.replace(Names.STAGED + Names.META_B, sector.duplicate());
    }

    /** Deletes files that were staged before a crash, without a marker. */
    void discardStaged() throws IOException {
        for (String name : disk.list()) {
            if (name.startsWith(Names.STAGED)) {
                disk.delete(name);
            }
        }
    }

    /**
     * Replaces the files. The content of all staged files must be durable.
     *
     * @param oldIncarnation the number of the replaced disk content, which becomes a part of the names of the old files
     */
    void replace(long oldIncarnation) throws IOException {
        // Otherwise a power cut could keep the marker and lose the name of a staged file.
        disk.forceDirectory();
        String tmp = Names.MOVING_ASIDE + Names.TMP;
        disk.replace(tmp, ByteBuffer.allocate(Long.BYTES).putLong(0, oldIncarnation));
        disk.rename(tmp, Names.MOVING_ASIDE);
        disk.forceDirectory();
        resume();
    }

    /** Completes a replacement that is in progress, if any. */
    void resume() throws IOException {
        List<String> names = disk.list();
        if (!names.contains(Names.MOVING_ASIDE) && !names.contains(Names.MOVING_IN)) {
            return;
        }
        // The marker may only be in the page cache. Make it durable before acting on it.
        disk.forceDirectory();
        if (names.contains(Names.MOVING_ASIDE)) {
            long incarnation = disk.read(Names.MOVING_ASIDE, Long.BYTES).getLong(0);
            for (String name : names) {
                if (Names.isLive(name)) {
                    disk.rename(name, Names.aside(name, incarnation, disk.list()));
                }
            }
            disk.forceDirectory();
            disk.rename(Names.MOVING_ASIDE, Names.MOVING_IN);
            disk.forceDirectory();
        }
        for (String name : names) {
            if (name.startsWith(Names.STAGED)) {
                disk.rename(name, name.substring(Names.STAGED.length()));
            }
        }
        disk.forceDirectory();
        disk.delete(Names.MOVING_IN);
        disk.forceDirectory();
    }
}
