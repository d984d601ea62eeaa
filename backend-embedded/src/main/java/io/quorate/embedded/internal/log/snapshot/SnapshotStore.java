package io.quorate.embedded.internal.log.snapshot;

import io.quorate.embedded.internal.log.disk.Disk;
import io.quorate.embedded.internal.log.disk.DiskFile;
import io.quorate.embedded.internal.log.disk.Names;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The snapshots in a data directory, oldest first. A snapshot is <i>verified</i> once it was read back intact in this
 * run. Only verified ones make older files superfluous.
 *
 * <p>Only the storage thread adds and deletes snapshots, or calls {@link #newestBytes}. Any thread may list them, and
 * note one as verified or damaged.
 */
public final class SnapshotStore {
    private final Disk disk;

    /** How many snapshots normally remain after a purge. */
    private final int keep;

    private final List<SnapshotInfo> kept;
    /** Threads that verify snapshots add to this set, too. */
    private final Set<SnapshotInfo> verified = ConcurrentHashMap.newKeySet();
    /** Snapshots that could not be read. The same threads add to this set. */
    private final Set<SnapshotInfo> damaged = ConcurrentHashMap.newKeySet();

    /** The index of the snapshot whose file size {@code measuredBytes} caches. */
    private long measuredIndex;

    private long measuredBytes;

    /** Creates a store with the found snapshots, oldest first. Recovery has verified the newest one. */
    public SnapshotStore(Disk disk, int keep, List<SnapshotInfo> found) {
        this.disk = disk;
        this.keep = keep;
        this.kept = new CopyOnWriteArrayList<>(found);
        verified.addAll(found.subList(Math.max(0, found.size() - 1), found.size()));
    }

    public List<SnapshotInfo> kept() {
        return List.copyOf(kept);
    }

    public long newestIndex() {
        return kept.isEmpty() ? 0 : kept.get(kept.size() - 1).lastIndex();
    }

    /** Returns the size of the newest snapshot's file, or 0 if there is none or it cannot be opened now. */
    public long newestBytes() {
        long newest = newestIndex();
        if (newest != measuredIndex) {
            try (DiskFile file = disk.openReadOnly(Names.snapshot(newest))) {
                measuredBytes = file.size();
                measuredIndex = newest;
            } catch (IOException e) {
                return 0;
            }
        }
        return measuredBytes;
    }

    /** Returns the newest snapshots that were not verified yet. */
    public List<SnapshotInfo> unverified() {
        List<SnapshotInfo> all = kept();
        return all.subList(Math.max(0, all.size() - keep), all.size()).stream()
                .filter(snapshot -> !verified.contains(snapshot))
                .toList();
    }

    public void noteVerified(SnapshotInfo snapshot) {
        verified.add(snapshot);
    }

    public void noteDamaged(SnapshotInfo snapshot) {
        verified.remove(snapshot);
        damaged.add(snapshot);
    }

    /** Durably gives a finished file its final name. */
    public void put(SnapshotFileWriter writer) throws IOException {
        SnapshotInfo snapshot = writer.snapshot();
        disk.rename(writer.fileName, Names.snapshot(snapshot.lastIndex()));
        disk.forceDirectory();
        kept.removeIf(old -> old.lastIndex() == snapshot.lastIndex());
        kept.add(snapshot);
    }

    public void deleteOlderThan(long index) throws IOException {
        for (SnapshotInfo old : kept()) {
            if (old.lastIndex() < index) {
                disk.delete(Names.snapshot(old.lastIndex()));
                kept.remove(old);
                verified.remove(old);
            }
        }
    }

    public boolean hasSurplus() {
        return kept.size() > keep;
    }

    /**
     * Sets damaged snapshots aside, and deletes those that are older than the required number of verified ones.
     *
     * @param incarnation the number of the member's disk, for the names of the files that are set aside
     * @param required the number of verified snapshots that remain
     * @param neededFrom the snapshots from this index on remain, too
     * @return the last index that the log no longer needs, or 0. Recovery may need the oldest snapshot and the log
     *     after it.
     */
    public long purge(long incarnation, int required, long neededFrom) throws IOException {
        for (SnapshotInfo bad : kept()) {
            if (damaged.remove(bad)) {
                String name = Names.snapshot(bad.lastIndex());
                disk.rename(name, Names.aside(name, incarnation, disk.list()));
                kept.remove(bad);
            }
        }
        List<SnapshotInfo> good = kept.stream().filter(verified::contains).toList();
        if (good.size() >= required) {
            deleteOlderThan(
                    Math.min(neededFrom, good.get(good.size() - required).lastIndex()));
        }
        boolean oldestHolds = !kept.isEmpty() && verified.contains(kept.get(0));
        return oldestHolds ? kept.get(0).lastIndex() : 0;
    }
}
