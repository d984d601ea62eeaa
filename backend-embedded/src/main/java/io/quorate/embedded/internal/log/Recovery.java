package io.quorate.embedded.internal.log;

import io.quorate.embedded.internal.log.disk.CorruptStorageException;
import io.quorate.embedded.internal.log.disk.DataDirLostException;
import io.quorate.embedded.internal.log.disk.Disk;
import io.quorate.embedded.internal.log.disk.Identity;
import io.quorate.embedded.internal.log.disk.Names;
import io.quorate.embedded.internal.log.disk.StorageException;
import io.quorate.embedded.internal.log.snapshot.SnapshotInfo;
import io.quorate.embedded.internal.log.snapshot.SnapshotStore;
import io.quorate.embedded.internal.zab.LogPoint;
import io.quorate.internal.EscapingLogger;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Opens a data directory: examines it, completes what a crash left unfinished, and proves that the rest is durable.
 *
 * <p>It changes nothing before it has read everything and found it intact. It then writes and forces all data that it
 * relies on again, because the page cache may contain more than the disk. An instance serves one call of
 * {@link #recover}.
 *
 * <p>The meta value, with the member's identity and promises, is stored in two files, the <i>slots</i>. It announces a
 * truncation or the installation of a received snapshot before that begins. The <i>incarnation</i> is the number of the
 * member's disk, and rises whenever its content is lost. An {@code AMNESIAC} member may lack acknowledged records, and
 * does not vote until a leader has sent it everything.
 */
final class Recovery {
    private static final Logger LOG = EscapingLogger.of(Recovery.class);

    private final Disk disk;
    private final StorageConfig config;
    private final Examination found;
    private final List<String> repairs = new ArrayList<>();

    Recovery(Disk disk, StorageConfig config) throws IOException {
        this.disk = disk;
        this.config = config;
        this.found = new Examination(disk, config.limits(), false);
    }

    /**
     * Opens the directory. Changes nothing if the {@link Examination} throws an exception.
     *
     * @param quarantined the damage for which the caller has just called {@link #quarantine}, if any; for the report
     */
    MemberStorage recover(Closeable lock, @Nullable CorruptStorageException quarantined) throws IOException {
        try {
            found.checkNotInvalidated();
            found.readMeta(config.newestFormat());
            if (!found.isEmpty()) {
                found.checkIdentity(config);
                found.readHistory();
            }
            FailStop failStop = new FailStop();
            MetaStore metaStore = found.isEmpty() ? createMeta() : reopenMeta();
            repairLog(metaStore.current());
            TransactionLog log = new TransactionLog(disk, config.limits(), failStop, metaStore, found.segments);
            noteStart(metaStore, log.end());
            if (found.damagedMetaSlots > 0) {
                repaired("restored a damaged meta slot from the other one");
            }
            SnapshotStore snapshots = new SnapshotStore(disk, config.limits().snapshotsKept(), found.snapshots);
            if (found.installationUnfinished) {
                snapshots.deleteOlderThan(snapshots.newestIndex());
            }
            RecoveryReport report = new RecoveryReport(outcome(quarantined), List.copyOf(repairs), quarantined);
            return new MemberStorage(disk, config, failStop, lock, metaStore, log, snapshots, report);
        } catch (IOException | StorageException e) {
            found.close();
            throw e;
        }
    }

    /** Sets all files aside, and leaves a directory with a new incarnation, no data and no vote. */
    static void quarantine(Disk disk, StorageConfig config) throws IOException {
        StagedFileSwap swap = new StagedFileSwap(disk);
        swap.discardStaged();
        Meta old = MetaStore.read(disk, config.newestFormat()).newest();
        long oldIncarnation = old == null ? 0 : old.identity().incarnation();
        Identity identity = newIdentity(config, oldIncarnation);
        swap.stageMeta(
                old == null
                        ? Meta.first(identity, VotingStatus.AMNESIAC)
                        : old.onNewDisk(identity, VotingStatus.AMNESIAC));
        swap.replace(oldIncarnation);
    }

    private static Identity newIdentity(StorageConfig config, long oldIncarnation) {
        long incarnation = Math.max(config.newIncarnation().getAsLong(), oldIncarnation + 1);
        return new Identity(config.clusterId(), config.nodeId(), incarnation);
    }

    private RecoveryReport.Outcome outcome(@Nullable CorruptStorageException quarantined) {
        if (quarantined != null) {
            return RecoveryReport.Outcome.QUARANTINED;
        }
        if (found.isEmpty()) {
            return RecoveryReport.Outcome.CREATED;
        }
        return repairs.isEmpty() ? RecoveryReport.Outcome.CLEAN : RecoveryReport.Outcome.REPAIRED;
    }

    private void repaired(String what) {
        repairs.add(what);
        LOG.warn("data directory {}: {}", disk.location(), what);
    }

    private MetaStore createMeta() throws IOException {
        if (config.singleMember() && !config.bootstrap()) {
            throw new DataDirLostException(disk.location(), config.nodeId());
        }
        deleteLeftovers();
        VotingStatus votingStatus = config.bootstrap() ? VotingStatus.VOTER : VotingStatus.AMNESIAC;
        MetaStore created = new MetaStore(disk, Meta.first(newIdentity(config, 0), votingStatus));
        created.write(created.current());
        return created;
    }

    private MetaStore reopenMeta() throws IOException {
        MetaStore metaStore = new MetaStore(disk, found.meta());
        boolean hasSegment = found.names.stream().anyMatch(Names::isSegment);
        if (!hasSegment || found.meta().unfinished().kind() != UnfinishedFileChange.Kind.NONE) {
            // The slots may only be in the page cache. Force them before completing the truncation or installation that
            // they announce, and before creating a segment, which without them would count as damage.
            metaStore.write(found.meta());
        }
        deleteLeftovers();
        return metaStore;
    }

    private void noteStart(MetaStore metaStore, LogPoint end) throws IOException {
        Meta meta = metaStore.current();
        if (end.epoch() > meta.acceptedEpoch()) {
            repaired("raised the accepted epoch from " + meta.acceptedEpoch() + " to " + end.epoch()
                    + ", the epoch of the last record");
        }
        metaStore.write(meta.withBoots(meta.boots() + 1).endingAt(end));
    }

    private void deleteLeftovers() throws IOException {
        for (String name : found.names) {
            if (name.endsWith(Names.TMP) || name.startsWith(Names.STAGED)) {
                disk.delete(name);
            }
        }
        for (String name : found.badSnapshots) {
            disk.rename(name, Names.aside(name, found.meta().identity().incarnation(), disk.list()));
            repaired("set aside the damaged " + name + "; an older snapshot and the log have its content");
        }
        for (String name : found.surplusSegments) {
            disk.delete(name);
            repaired("deleted " + name + ", which contains no record of the log");
        }
        disk.forceDirectory();
    }

    /** Completes the segments, of which there is at least one afterwards. */
    private void repairLog(Meta meta) throws IOException {
        SnapshotInfo newest = found.newest;
        if (found.installationUnfinished && newest != null) {
            SegmentHeader header = new SegmentHeader(meta.identity(), newest.point());
            found.segments.add(Segment.createInsteadOfAll(disk, header, config.limits()));
            repaired("replaced the log by the received snapshot of record " + newest.lastIndex());
        } else if (found.segments.isEmpty()) {
            SegmentHeader header = new SegmentHeader(meta.identity(), LogPoint.GENESIS);
            found.segments.add(Segment.create(disk, header, config.limits()));
        } else {
            repairTail(meta.unfinished());
        }
    }

    private void repairTail(UnfinishedFileChange unfinished) throws IOException {
        Segment last = found.segments.get(found.segments.size() - 1);
        TailInspection.Finding tail = found.tail;
        // Do this even if the tail looks clean, because an earlier recovery may have failed to make its zeros durable.
        last.clearTail();
        last.rewriteLastBatch();
        // The examination skips the tail only if an announced truncation ends there.
        if (tail == null) {
            repaired("completed the truncation to record " + unfinished.index());
        } else if (tail.kind() == TailInspection.Kind.TORN) {
            repaired("removed a torn write after record " + last.lastIndex() + " (" + last.name + " at byte "
                    + last.end() + "): " + tail.reason());
        }
    }
}
