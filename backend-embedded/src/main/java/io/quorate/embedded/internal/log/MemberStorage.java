package io.quorate.embedded.internal.log;

import io.quorate.embedded.internal.log.disk.CorruptStorageException;
import io.quorate.embedded.internal.log.disk.DataDirInUseException;
import io.quorate.embedded.internal.log.disk.Disk;
import io.quorate.embedded.internal.log.disk.DiskFullException;
import io.quorate.embedded.internal.log.disk.EnsembleMismatchException;
import io.quorate.embedded.internal.log.disk.FileSizes;
import io.quorate.embedded.internal.log.disk.FreeSpace;
import io.quorate.embedded.internal.log.disk.Names;
import io.quorate.embedded.internal.log.disk.StorageFailedException;
import io.quorate.embedded.internal.log.disk.StorageFullException;
import io.quorate.embedded.internal.log.disk.UnknownFormatException;
import io.quorate.embedded.internal.log.snapshot.SnapshotFileReader;
import io.quorate.embedded.internal.log.snapshot.SnapshotFileWriter;
import io.quorate.embedded.internal.log.snapshot.SnapshotFormat;
import io.quorate.embedded.internal.log.snapshot.SnapshotInfo;
import io.quorate.embedded.internal.log.snapshot.SnapshotStore;
import io.quorate.embedded.internal.zab.EpochPromise;
import io.quorate.embedded.internal.zab.LogPoint;
import io.quorate.internal.EscapingLogger;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;

/**
 * All data that a member keeps on disk: its {@linkplain #log log}, its {@linkplain #meta meta value} and its snapshots.
 *
 * <p><b>Threads.</b> Only one thread, the storage thread, may call the methods, which may block on the disk. Do not
 * interrupt it. Any thread may call {@link #meta}, {@link #newestSnapshot}, {@link #verify}, {@link #verifyKept} and
 * {@link #open(SnapshotInfo)}, and fill a {@link SnapshotFileWriter}.
 *
 * <p><b>Completion.</b> When a method returns, its effect is durable. The only exception is
 * {@link TransactionLog#append}, which {@link TransactionLog#sync} completes.
 *
 * <p><b>Failure.</b> After a {@link StorageFailedException}, every later call throws it, too. Only closing the storage
 * and opening the directory again shows what is durable. After a {@link StorageFullException} or an
 * {@link IllegalArgumentException}, the storage remains usable.
 *
 * <p><b>Terms.</b> The log is a sequence of files, the <i>segments</i>. The meta value has the promised epoch and the
 * right to vote. Its <i>mark</i> is an index up to which the log was durable, and recovery takes a shorter log for
 * damage. {@code Meta.withLog} sets the mark, and announces a change of several files that recovery must complete after
 * a crash. The space is <i>low</i> when the reserve is not free, and <i>tight</i> earlier: when one more snapshot could
 * leave too little.
 */
public final class MemberStorage implements Closeable {
    private static final Logger LOG = EscapingLogger.of(MemberStorage.class);

    private final Disk disk;
    private final StorageConfig config;
    private final FailStop failStop;
    private final Closeable lock;
    private final MetaStore metaStore;
    private final TransactionLog log;
    private final SnapshotStore snapshots;
    private final RecoveryReport report;
    private FreeSpace space;

    /** Whether the storage has deleted files since it last measured the space. */
    private boolean purged;

    private final AtomicBoolean closed = new AtomicBoolean();

    MemberStorage(
            Disk disk,
            StorageConfig config,
            FailStop failStop,
            Closeable lock,
            MetaStore metaStore,
            TransactionLog log,
            SnapshotStore snapshots,
            RecoveryReport report) {
        this.disk = disk;
        this.config = config;
        this.failStop = failStop;
        this.lock = lock;
        this.metaStore = metaStore;
        this.log = log;
        this.snapshots = snapshots;
        this.report = report;
        this.space = FreeSpace.unmeasured(disk.location(), config.limits().reserveBytes());
    }

    /**
     * Locks and recovers a data directory. Reads the whole log and the newest snapshot once. Afterwards
     * {@code log().durable()} is safe to report and to vote with.
     *
     * <p>It repairs a torn tail and other traces of a crash. If the files are damaged, the member of a cluster sets
     * them all aside. It then starts with no data, no vote and a new incarnation
     * ({@link RecoveryReport.Outcome#QUARANTINED}).
     *
     * @throws DataDirInUseException if the directory is in use
     * @throws EnsembleMismatchException if it belongs to another cluster, member or incarnation; nothing was changed
     * @throws UnknownFormatException if its format is older or newer than this release knows; nothing was changed
     * @throws CorruptStorageException if it is damaged and this is the only member; nothing was changed
     * @throws StorageFullException if there is no space for a new segment
     * @throws StorageFailedException if the disk failed
     */
    public static MemberStorage open(Disk disk, StorageConfig config) {
        try {
            Closeable lock = disk.lock();
            try {
                new StagedFileSwap(disk).resume();
                return recoverOrQuarantine(disk, config, lock);
            } catch (IOException | RuntimeException e) {
                lock.close();
                throw e;
            }
        } catch (DiskFullException e) {
            throw new StorageFullException("no space to open " + disk.location(), e);
        } catch (IOException e) {
            throw new StorageFailedException("opening " + disk.location() + " failed: " + e.getMessage(), e);
        }
    }

    private static MemberStorage recoverOrQuarantine(Disk disk, StorageConfig config, Closeable lock)
            throws IOException {
        try {
            return new Recovery(disk, config).recover(lock, null);
        } catch (UnknownFormatException e) {
            throw e.in(disk.location());
        } catch (CorruptStorageException e) {
            if (config.singleMember()) {
                throw e.withAdvice("No other member has a copy. Examine the files with: quorate log check "
                        + disk.location() + "; save the readable part with: quorate log salvage " + disk.location());
            }
            LOG.error("data directory {} is QUARANTINED: {}", disk.location(), e.getMessage());
            Recovery.quarantine(disk, config);
            return new Recovery(disk, config).recover(lock, e);
        }
    }

    /**
     * Marks the files as unusable, because they lead to a wrong state although each of them is intact. The next start
     * sets them aside like damaged ones. The reason is for the operator.
     */
    public void invalidate(String reason) {
        failStop.run("invalidating " + disk.location(), () -> {
            disk.replace(Names.INVALIDATED, ByteBuffer.wrap(reason.getBytes(StandardCharsets.UTF_8)));
            disk.forceDirectory();
        });
    }

    // ---- state

    /** Returns the findings and repairs of the last start. */
    public RecoveryReport report() {
        return report;
    }

    /** Returns the log, for the storage thread only. */
    public TransactionLog log() {
        return log;
    }

    /** Returns the last durable meta value. */
    public Meta meta() {
        return metaStore.current();
    }

    /** Returns whether this member counts in quorums. It does not while its files may lack acknowledged records. */
    public boolean mayVote() {
        VotingStatus votingStatus = meta().votingStatus();
        return votingStatus == VotingStatus.VOTER || (votingStatus == VotingStatus.SALVAGED && config.singleMember());
    }

    // ---- meta

    private void write(Meta next) {
        failStop.run("writing the meta slots", () -> metaStore.write(next));
    }

    /** Returns the last promise to a leader, and whether this member counts in quorums. */
    public EpochPromise promise() {
        Meta.Accepted last = meta().accepted();
        return new EpochPromise(last.epoch(), last.leader(), last.incarnation(), mayVote());
    }

    /**
     * Durably promises an epoch to a leader. Does not change whether this member votes.
     *
     * @throws IllegalArgumentException if the epoch is older than the accepted one, or promised to another leader
     */
    public void accept(EpochPromise promise) {
        EpochPromise last = promise();
        long epoch = promise.epoch();
        if (epoch < last.epoch()) {
            throw new IllegalArgumentException("epoch " + epoch + " is older than the accepted " + last.epoch());
        }
        if (epoch == last.epoch() && epoch > 0 && !last.wasMadeTo(promise.leader(), promise.incarnation())) {
            throw new IllegalArgumentException(
                    "epoch " + epoch + " is promised to member " + last.leader() + ", not to " + promise.leader());
        }
        write(meta().withAccepted(new Meta.Accepted(epoch, promise.leader(), promise.incarnation())));
    }

    /** Durably notes that this member has taken part in the first start of its cluster. */
    public void markBootstrapped() {
        write(meta().withBootstrapped());
    }

    /** Durably notes that this member has all data again and may vote. */
    public void markResynchronized() {
        write(meta().withVotingStatus(VotingStatus.VOTER));
    }

    /** Durably notes the current member list. */
    public void noteMemberList(Meta.ListId list) {
        write(meta().withMemberList(list));
    }

    /** Durably notes the format of what is written from now on, so that an earlier release refuses these files. */
    public void noteFormat(int format) {
        if (format > meta().format()) {
            write(meta().withFormat(format));
        }
    }

    // ---- log

    /**
     * Durably removes all records after an index. After a crash, the next start completes the truncation.
     *
     * @param index the last record to keep
     * @throws TruncationRefusedException if a snapshot contains a later state; the member must halt
     * @throws IllegalArgumentException if the log does not contain that record
     */
    public LogPoint truncate(long index) {
        failStop.check();
        checkNotBelowSnapshot(index);
        LogPoint oldEnd = log.sync();
        LogPoint newEnd = log.pointAt(index);
        if (newEnd.equals(oldEnd)) {
            return oldEnd;
        }
        // Announce the cut first. Otherwise recovery would take a half-finished one for damage.
        write(meta().withLog(index, new UnfinishedFileChange(UnfinishedFileChange.Kind.TRUNCATION, index)));
        failStop.run("truncating the log to record " + index, () -> log.cut(newEnd));
        write(meta().withLog(index, UnfinishedFileChange.NOTHING));
        return log.durable();
    }

    private void checkNotBelowSnapshot(long index) {
        if (index < snapshots.newestIndex()) {
            throw new TruncationRefusedException(index, snapshots.newestIndex());
        }
    }

    // ---- snapshots

    /**
     * Returns the newest snapshot, if there is one. Right after the start, it is verified, and the member restores its
     * state from it.
     */
    public Optional<SnapshotInfo> newestSnapshot() {
        List<SnapshotInfo> kept = snapshots();
        return kept.isEmpty() ? Optional.empty() : Optional.of(kept.get(kept.size() - 1));
    }

    /** Returns all snapshots, oldest first. */
    public List<SnapshotInfo> snapshots() {
        return snapshots.kept();
    }

    /**
     * Opens the content of a snapshot, which is verified while it is read.
     *
     * @throws IOException if it cannot be opened, for example because a newer one has replaced it
     */
    public SnapshotFileReader open(SnapshotInfo snapshot) throws IOException {
        return SnapshotFileReader.open(disk, Names.snapshot(snapshot.lastIndex()));
    }

    /**
     * Begins a snapshot of this member's applied state at a durable index. The caller writes the content, finishes the
     * writer and passes it to {@link #publish}.
     *
     * @throws IllegalArgumentException if the log is not durable up to that index, or has another history there
     * @throws StorageFullException if there is no space
     */
    public SnapshotFileWriter beginSnapshot(SnapshotInfo snapshot) {
        failStop.check();
        checkIsOfThisLog(snapshot);
        return begin(snapshot, false);
    }

    private void checkIsOfThisLog(SnapshotInfo snapshot) {
        if (!log.pointAt(snapshot.lastIndex()).equals(snapshot.point())) {
            throw new IllegalArgumentException(snapshot + " belongs to another history");
        }
    }

    /**
     * Begins to receive a snapshot from a leader. The caller writes the content, finishes the writer and passes it to
     * {@link #install}. Until then, the existing files remain unchanged.
     *
     * @throws StorageFullException if there is no space
     */
    public SnapshotFileWriter beginReceiving(SnapshotInfo snapshot) {
        failStop.check();
        return begin(snapshot, true);
    }

    private SnapshotFileWriter begin(SnapshotInfo snapshot, boolean received) {
        String fileName = Names.snapshot(snapshot.lastIndex()) + (received ? "-received" : "") + Names.TMP;
        try {
            return new SnapshotFileWriter(disk, new SnapshotFormat.Header(meta().identity(), snapshot), fileName);
        } catch (IOException e) {
            if (received && !(e instanceof DiskFullException)) {
                throw failStop.fail("creating " + fileName, e);
            }
            throw new StorageFullException("no snapshot can be written now: " + e.getMessage(), e);
        }
    }

    /**
     * Durably adds a finished snapshot from {@link #beginSnapshot}. The log is shortened only after the snapshot was
     * {@linkplain #verify verified}, by {@link #purge}.
     *
     * @throws IllegalArgumentException if the writer is not finished, or the snapshot is not newer than the newest one
     */
    public void publish(SnapshotFileWriter writer) {
        failStop.check();
        checkFinished(writer);
        if (writer.snapshot().lastIndex() <= snapshots.newestIndex()) {
            writer.abandon();
            throw new IllegalArgumentException("a snapshot at record " + snapshots.newestIndex() + " exists already");
        }
        checkIsOfThisLog(writer.snapshot());
        failStop.run("publishing " + writer.fileName, () -> snapshots.put(writer));
    }

    private static void checkFinished(SnapshotFileWriter writer) {
        if (!writer.isFinished()) {
            throw new IllegalArgumentException(writer.fileName + " is not a finished snapshot");
        }
    }

    /**
     * Replaces the whole log by a finished snapshot from {@link #beginReceiving}, after reading it back. After a crash,
     * the directory has either the old log or the new snapshot.
     *
     * @return the new end of the log, which is the snapshot's point
     * @throws TruncationRefusedException if an existing snapshot contains a later state; the member must halt
     * @throws CorruptStorageException if the snapshot cannot be read back; it is deleted, and nothing else has changed
     */
    public LogPoint install(SnapshotFileWriter writer) {
        failStop.check();
        checkFinished(writer);
        SnapshotInfo snapshot = writer.snapshot();
        checkNotBelowSnapshot(snapshot.lastIndex());
        readBack(writer);
        UnfinishedFileChange installation =
                new UnfinishedFileChange(UnfinishedFileChange.Kind.INSTALLATION, snapshot.lastIndex());
        write(meta().withLog(meta().mark(), installation));
        failStop.run("installing " + writer.fileName, () -> {
            snapshots.put(writer);
            snapshots.noteVerified(snapshot);
            log.restartAfter(snapshot);
            snapshots.deleteOlderThan(snapshot.lastIndex());
        });
        write(meta().withLog(snapshot.lastIndex(), UnfinishedFileChange.NOTHING));
        return log.durable();
    }

    private void readBack(SnapshotFileWriter writer) {
        try {
            SnapshotFileReader.verify(disk, writer.fileName);
        } catch (CorruptStorageException e) {
            writer.abandon();
            throw e;
        } catch (IOException e) {
            throw failStop.fail("reading back " + writer.fileName, e);
        }
    }

    /**
     * Reads a snapshot completely, on any thread. {@link #purge} deletes old data only if enough snapshots were
     * verified since the start, and sets a damaged one aside.
     */
    public void verify(SnapshotInfo snapshot) {
        String name = Names.snapshot(snapshot.lastIndex());
        try {
            if (SnapshotFileReader.verify(disk, name).snapshot().equals(snapshot)) {
                snapshots.noteVerified(snapshot);
                return;
            }
        } catch (CorruptStorageException e) {
            LOG.error("snapshot {} in {} is damaged", name, disk.location(), e);
        } catch (IOException e) {
            LOG.error("snapshot {} in {} cannot be read back", name, disk.location(), e);
            if (CorruptStorageException.isNotOpened(e)) {
                return;
            }
        }
        snapshots.noteDamaged(snapshot);
    }

    /**
     * {@linkplain #verify Verifies} the newest snapshots, on any thread. It skips those that were verified since the
     * start. Without this, a member that often restarts and rarely takes snapshots would never delete old ones.
     */
    public void verifyKept() {
        snapshots.unverified().forEach(this::verify);
    }

    /**
     * Returns whether there are superfluous snapshots. {@link #verifyKept} and {@link #purge} delete them if the newest
     * ones are intact.
     */
    public boolean keepsMoreThanNeeded() {
        return snapshots.hasSurplus();
    }

    /**
     * Deletes superfluous snapshots, and the segments that the oldest remaining snapshot replaces, once that snapshot
     * is verified.
     *
     * @param keptAfter the records after this index stay, because other members may ask for them
     */
    public void purge(long keptAfter) {
        purge(keptAfter, Long.MAX_VALUE);
    }

    /**
     * Does what {@link #purge(long)} does. If the space {@linkplain #isTight is tight}, one verified snapshot is
     * enough.
     *
     * @param neededFrom the snapshots from this index on and the records after it stay, because they are being sent
     */
    public void purge(long keptAfter, long neededFrom) {
        int before = fileCount();
        failStop.run("purging", () -> {
            int required = isTight() ? 1 : config.limits().snapshotsKept();
            long replaced = snapshots.purge(meta().identity().incarnation(), required, neededFrom);
            log.purge(Math.min(replaced, Math.min(keptAfter, neededFrom)));
        });
        purged |= fileCount() < before;
    }

    private int fileCount() {
        return snapshots().size() + log.segmentCount();
    }

    /** Returns whether space is so short that the storage keeps only the files that a restart needs. */
    public boolean isTight() {
        return space.isTight(snapshots.newestBytes());
    }

    /**
     * Prepares to delete the log early, because the space is tight: completes the last segment if it is worth a
     * snapshot.
     *
     * @return the index that the next snapshot must reach to replace these segments, or {@link Long#MAX_VALUE} if none
     *     is worth its cost
     */
    public long prepareCompaction() {
        long step = config.limits().preallocationBytes();
        // Unless the space is low, wait for half a snapshot's size of log, which bounds the cost of snapshots.
        long worthwhile = space.isLow() ? 2 * step : Math.max(4 * step, snapshots.newestBytes() / 2);
        if (log.completeBytesAfter(snapshots.newestIndex()) < worthwhile) {
            failStop.run("beginning a segment", () -> log.completeSegmentOf(worthwhile));
        }
        return log.completeBytesAfter(snapshots.newestIndex()) < worthwhile ? Long.MAX_VALUE : log.lastCompleteIndex();
    }

    /** Measures the free space, which is unknown if the query fails. */
    public FreeSpace measureSpace() {
        try {
            long bytes = disk.usableSpace();
            space = purged ? space.measuredAfterPurge(bytes) : space.measured(bytes);
            purged = false;
        } catch (NoSuchFileException e) {
            // Writes to the open files of a deleted directory would succeed, and be lost.
            throw failStop.fail("finding the directory", e);
        } catch (IOException | RuntimeException e) {
            space = space.unknown(e);
        }
        return space;
    }

    /**
     * Makes everything durable, notes the end of the log, and releases the directory. After a failure, it writes
     * nothing. Idempotent.
     *
     * @throws StorageFailedException if the end could not be made durable; the directory is released nevertheless
     */
    @Override
    public void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        try {
            if (!failStop.hasFailed()) {
                long end = log.sync().index();
                write(meta().withLog(end, meta().unfinished()));
            }
        } finally {
            failStop.close();
            try (lock) {
                log.close();
            } catch (IOException e) {
                LOG.warn("some files in {} were not closed", disk.location(), e);
            }
        }
    }

    /** Returns the sizes of the files, or empty if they cannot be measured now. */
    public Optional<FileSizes> fileSizes() {
        return disk.fileSizes();
    }
}
