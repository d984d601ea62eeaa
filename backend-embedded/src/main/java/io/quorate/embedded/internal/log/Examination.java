package io.quorate.embedded.internal.log;

import io.quorate.embedded.internal.log.disk.CorruptStorageException;
import io.quorate.embedded.internal.log.disk.Disk;
import io.quorate.embedded.internal.log.disk.EnsembleMismatchException;
import io.quorate.embedded.internal.log.disk.Identity;
import io.quorate.embedded.internal.log.disk.Names;
import io.quorate.embedded.internal.log.disk.UnknownFormatException;
import io.quorate.embedded.internal.log.snapshot.SnapshotFileReader;
import io.quorate.embedded.internal.log.snapshot.SnapshotFormat;
import io.quorate.embedded.internal.log.snapshot.SnapshotInfo;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Examines the content of a data directory without changing it.
 *
 * <p>It either proves that the files contain all acknowledged records, and notes what a crash left unfinished, or it
 * throws: {@link CorruptStorageException} at the first sign of damage, {@link EnsembleMismatchException} if the files
 * belong to another member, and {@link UnknownFormatException} if their format is unknown. {@link Recovery} then makes
 * the repairs.
 *
 * <p>Call {@link #checkNotInvalidated}, {@link #readMeta} and, unless the directory {@link #isEmpty},
 * {@link #readHistory}, in this order and on one thread. They fill the fields. A change of several files is
 * <i>announced</i> in the meta value before it begins, so that a crash in the middle does not look like damage.
 *
 * <p>The log is a sequence of files, the <i>segments</i>. Segments and snapshots have an index in their names, so
 * sorted names are in log order. The <i>meta value</i> has the identity and the promises of the member, and is stored
 * twice, in two <i>slots</i>. Its <i>mark</i> is an index up to which the log was durable. The announced changes are
 * the truncation of the log, and the <i>installation</i> of a received snapshot, which replaces the log.
 */
final class Examination implements Closeable {
    private static final int MAX_REASON = 1024;

    private final Disk disk;
    private final LogLimits limits;
    private final boolean readOnly;

    final List<String> names;
    final List<Segment> segments = new ArrayList<>();
    /** Segments that an announced truncation still has to delete. */
    final List<String> surplusSegments = new ArrayList<>();
    /** Damaged snapshots that are newer than the newest intact one. */
    final List<String> badSnapshots = new ArrayList<>();

    /** The headers of all snapshots with an intact header, oldest first. */
    final List<SnapshotInfo> snapshots = new ArrayList<>();

    private @Nullable Meta meta;
    int damagedMetaSlots;

    /** The newest snapshot whose whole content is intact. */
    @Nullable
    SnapshotInfo newest;

    /**
     * The state of the bytes after the last record; {@code null} without a log, or if an announced truncation ends
     * there.
     */
    TailInspection.@Nullable Finding tail;

    /** Whether {@link #newest} still has to replace the log. */
    boolean installationUnfinished;

    Examination(Disk disk, LogLimits limits, boolean readOnly) throws IOException {
        this.disk = disk;
        this.limits = limits;
        this.readOnly = readOnly;
        this.names = disk.list();
    }

    /** Returns whether no member has used the directory, except for a first start that was interrupted. */
    boolean isEmpty() {
        return meta == null;
    }

    /** Returns the meta value of a directory that is not empty. */
    Meta meta() {
        return Objects.requireNonNull(meta, "an empty directory has no meta value");
    }

    /** Refuses files that {@link MemberStorage#invalidate} has marked as unusable, although each of them is intact. */
    void checkNotInvalidated() throws IOException {
        if (names.contains(Names.INVALIDATED)) {
            ByteBuffer reason = disk.read(Names.INVALIDATED, MAX_REASON);
            String text = StandardCharsets.UTF_8.decode(reason.flip()).toString();
            throw new CorruptStorageException(Names.INVALIDATED, 0, 0, text);
        }
    }

    /** Reads the meta slots, whose format may be at most the given one. */
    void readMeta(int newestFormat) throws IOException {
        MetaStore.Found found = MetaStore.read(disk, newestFormat);
        meta = found.newest();
        damagedMetaSlots = found.damaged();
        boolean hasHistory = names.stream().anyMatch(name -> Names.isSegment(name) || Names.isSnapshot(name));
        if (meta == null && (damagedMetaSlots > 0 || hasHistory)) {
            throw new CorruptStorageException(
                    Names.META_A, 0, 0, "neither meta slot can be read, so the promised epoch is unknown");
        }
    }

    void checkIdentity(StorageConfig config) {
        Identity found = meta().identity();
        checkSame(Names.META_A, "cluster id", config.clusterId(), found.clusterId());
        checkSame(Names.META_A, "node id", config.nodeId(), found.nodeId());
    }

    private void checkSame(String file, String what, Object expected, Object found) {
        if (!expected.equals(found)) {
            throw new EnsembleMismatchException("data directory " + disk.location() + " belongs to another member: "
                    + file + " has " + what + " " + found + ", expected " + expected
                    + "; point the member at its own directory, or at an empty one");
        }
    }

    private void checkOwner(String file, Identity found) {
        Identity expected = meta().identity();
        checkSame(file, "cluster id", expected.clusterId(), found.clusterId());
        checkSame(file, "node id", expected.nodeId(), found.nodeId());
        checkSame(file, "incarnation", expected.incarnation(), found.incarnation());
    }

    /** Reads the snapshots and the log, and proves that they match. */
    void readHistory() throws IOException {
        findNewestSnapshot();
        if (installationIsUnfinished()) {
            installationUnfinished = true;
            return;
        }
        openSegments();
        scanSegments();
        if (segments.isEmpty() && durableMark() > 0) {
            throw new CorruptStorageException(
                    Names.segment(1), 0, 1, "the log is missing, but record " + durableMark() + " was durable");
        } else if (segments.isEmpty()) {
            return;
        }
        checkReachesEveryMark();
        checkSnapshotFits();
    }

    // ---- snapshots

    private void findNewestSnapshot() throws IOException {
        List<String> newestFirst = names.stream()
                .filter(Names::isSnapshot)
                .sorted(Comparator.reverseOrder())
                .toList();
        for (String name : newestFirst) {
            SnapshotFormat.Header header = readSnapshot(name);
            if (header == null || header.snapshot().lastIndex() != Names.indexIn(name)) {
                badSnapshots.add(name);
                continue;
            }
            checkOwner(name, header.identity());
            snapshots.add(0, header.snapshot());
            newest = newest == null ? header.snapshot() : newest;
        }
    }

    /** Returns the header of a snapshot, or {@code null} if it is damaged. Verifies the content until one is intact. */
    private SnapshotFormat.@Nullable Header readSnapshot(String name) throws IOException {
        try (SnapshotFileReader reader = SnapshotFileReader.open(disk, name)) {
            return newest == null ? reader.verify() : reader.header;
        } catch (CorruptStorageException e) {
            return null;
        } catch (IOException e) {
            if (CorruptStorageException.isNotOpened(e)) {
                throw e;
            }
            return null;
        }
    }

    /**
     * Returns whether the announced snapshot has its final name already. If not, the old log is untouched and still
     * counts.
     */
    private boolean installationIsUnfinished() {
        UnfinishedFileChange unfinished = meta().unfinished();
        if (unfinished.kind() != UnfinishedFileChange.Kind.INSTALLATION) {
            return false;
        }
        String name = Names.snapshot(unfinished.index());
        if (badSnapshots.contains(name)) {
            throw new CorruptStorageException(
                    name, 0, unfinished.index(), "it has to replace the log, but cannot be read");
        }
        return newest != null && newest.lastIndex() == unfinished.index();
    }

    // ---- segments

    private void openSegments() throws IOException {
        for (String name : names) {
            // A segment that begins right after the truncation stays, as the empty last one.
            if (Names.isSegment(name) && Names.indexIn(name) > limitOfTruncation() + 1) {
                surplusSegments.add(name);
            } else if (Names.isSegment(name)) {
                openSegment(name);
            }
        }
    }

    /** Returns the last index that an announced truncation keeps, or a maximum to which callers can still add 1. */
    private long limitOfTruncation() {
        UnfinishedFileChange unfinished = meta().unfinished();
        return unfinished.kind() == UnfinishedFileChange.Kind.TRUNCATION ? unfinished.index() : Long.MAX_VALUE - 1;
    }

    private void openSegment(String name) throws IOException {
        Segment segment;
        try {
            segment = Segment.open(disk, name, limits, readOnly);
        } catch (IOException e) {
            if (CorruptStorageException.isNotOpened(e)) {
                throw e;
            }
            throw CorruptStorageException.unreadable(name, 0, Names.indexIn(name), e);
        }
        segments.add(segment);
        checkOwner(name, segment.header.owner());
    }

    private void scanSegments() throws IOException {
        for (int i = 0; i < segments.size(); i++) {
            Segment segment = segments.get(i);
            boolean isLast = i == segments.size() - 1;
            long last = isLast ? limitOfTruncation() : segments.get(i + 1).firstIndex() - 1;
            try {
                segment.scan(last);
                if (isLast) {
                    inspectTail(segment);
                } else {
                    checkContinues(segment, segments.get(i + 1));
                }
            } catch (IOException e) {
                throw CorruptStorageException.unreadable(segment.name, segment.end(), segment.lastIndex() + 1, e);
            }
        }
    }

    private void inspectTail(Segment segment) throws IOException {
        if (limitOfTruncation() == segment.lastIndex()) {
            return;
        }
        TailInspection.Finding finding = new TailInspection(segment).inspect();
        if (finding.kind() == TailInspection.Kind.DAMAGED) {
            throw damagedAtEndOf(segment, finding.reason());
        }
        tail = finding;
    }

    private void checkContinues(Segment segment, Segment next) throws IOException {
        if (segment.lastIndex() != next.firstIndex() - 1) {
            TailInspection.Finding finding = new TailInspection(segment).inspect();
            throw damagedAtEndOf(
                    segment, "the next segment begins at " + next.firstIndex() + ", but here " + finding.reason());
        }
        if (!segment.last().equals(next.header.before())) {
            throw new CorruptStorageException(
                    next.name, 0, next.firstIndex(), "it does not continue the previous segment");
        }
    }

    private static CorruptStorageException damagedAtEndOf(Segment segment, String reason) {
        return new CorruptStorageException(segment.name, segment.end(), segment.lastIndex() + 1, reason);
    }

    // ---- consistency

    /** Returns the index of the last recoverable record. */
    long lastIndex() {
        return segments.get(segments.size() - 1).lastIndex();
    }

    /** Returns an index up to which the log was durable at some time. */
    private long durableMark() {
        long fromSnapshots = names.stream()
                .filter(Names::isSnapshot)
                .mapToLong(Names::indexIn)
                .max()
                .orElse(0);
        return Math.max(meta().mark(), fromSnapshots);
    }

    private void checkReachesEveryMark() {
        long mark = Math.min(durableMark(), limitOfTruncation());
        if (lastIndex() < mark) {
            throw damagedAtEndOf(
                    segments.get(segments.size() - 1), "the log ends here, but record " + mark + " was durable");
        }
    }

    private void checkSnapshotFits() throws IOException {
        Segment first = segments.get(0);
        long reached = newest == null ? 0 : newest.lastIndex();
        if (first.firstIndex() > reached + 1) {
            String gap =
                    newest == null ? "there is no usable snapshot" : "the newest usable snapshot ends at " + reached;
            throw new CorruptStorageException(
                    first.name, 0, reached + 1, "the log begins at record " + first.firstIndex() + ", and " + gap);
        }
        if (newest != null && !isOfThisLog(newest)) {
            throw new CorruptStorageException(
                    Names.snapshot(newest.lastIndex()), 0, newest.lastIndex(), "it is not a snapshot of this log");
        }
    }

    private boolean isOfThisLog(SnapshotInfo snapshot) throws IOException {
        for (Segment segment : segments) {
            if (snapshot.lastIndex() <= segment.lastIndex()) {
                return segment.pointAt(snapshot.lastIndex()).equals(snapshot.point());
            }
        }
        return false;
    }

    @Override
    public void close() throws IOException {
        for (Segment segment : segments) {
            segment.close();
        }
    }
}
