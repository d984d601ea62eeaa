package io.quorate.embedded.internal.log;

import io.quorate.embedded.internal.log.disk.CorruptStorageException;
import io.quorate.embedded.internal.log.disk.Disk;
import io.quorate.embedded.internal.log.disk.Identity;
import io.quorate.embedded.internal.log.disk.Names;
import io.quorate.embedded.internal.log.snapshot.SnapshotFileReader;
import io.quorate.embedded.internal.log.snapshot.SnapshotFileWriter;
import io.quorate.embedded.internal.log.snapshot.SnapshotFormat;
import io.quorate.embedded.internal.log.snapshot.SnapshotInfo;
import io.quorate.embedded.internal.zab.LogPoint;
import io.quorate.embedded.internal.zab.LogRecord;
import io.quorate.embedded.internal.zab.ZabConfig;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Saves the intact part of a damaged data directory: the snapshot and the following records that reach furthest.
 *
 * <p>It writes them again under a new incarnation, and keeps the old files under other names. The result may lack
 * acknowledged records, and is therefore marked as {@link VotingStatus#SALVAGED}. The incarnation is the number by
 * which the ensemble tells a member's disks apart. The new files are <i>staged</i> under temporary names until all are
 * complete. The caller holds the directory's lock.
 */
final class Salvage {
    private static final int COPY_BYTES = 1 << 20;

    private final Disk disk;
    private final LogLimits limits;
    /** All segments that were opened or created. Closed at the end. */
    private final List<Segment> opened = new ArrayList<>();

    record Kept(Identity identity, @Nullable SnapshotInfo snapshot, long firstIndex, LogPoint end) {}

    /** A snapshot, or none, and the segments with the following records. */
    private record Run(@Nullable SnapshotInfo snapshot, List<Segment> segments) {
        LogPoint start() {
            return snapshot == null ? LogPoint.GENESIS : snapshot.point();
        }

        LogPoint end() {
            return segments.isEmpty()
                    ? start()
                    : segments.get(segments.size() - 1).last();
        }
    }

    Salvage(Disk disk, LogLimits limits) {
        this.disk = disk;
        this.limits = limits;
    }

    Kept run(LongSupplier newIncarnation) throws IOException {
        StagedFileSwap swap = new StagedFileSwap(disk);
        swap.resume();
        swap.discardStaged();
        try {
            Meta meta = MetaStore.read(disk, ZabConfig.NEWEST_FORMAT).newest();
            Identity old = meta != null ? meta.identity() : ownerOfFiles();
            long incarnation = Math.max(newIncarnation.getAsLong(), old.incarnation() + 1);
            Identity identity = new Identity(old.clusterId(), old.nodeId(), incarnation);
            Run best = longestRun();
            SnapshotInfo snapshot = best.snapshot();
            if (snapshot != null) {
                copySnapshot(snapshot, identity);
            }
            copyRecords(best, identity);
            swap.stageMeta(metaOf(meta, identity, best.end()));
            swap.replace(old.incarnation());
            return new Kept(identity, snapshot, best.start().index() + 1, best.end());
        } finally {
            for (Segment segment : opened) {
                segment.close();
            }
        }
    }

    private static Meta metaOf(@Nullable Meta old, Identity identity, LogPoint end) {
        // Without the old value, the records may have any format that this release knows.
        Meta meta = old == null
                ? Meta.first(identity, VotingStatus.SALVAGED).withFormat(ZabConfig.NEWEST_FORMAT)
                : old.onNewDisk(identity, VotingStatus.SALVAGED).withFormat(old.format());
        return meta.endingAt(end);
    }

    private Identity ownerOfFiles() throws IOException {
        for (String name : disk.list()) {
            Segment segment = Names.isSegment(name) ? openOrNull(name) : null;
            if (segment != null) {
                return segment.header.owner();
            }
        }
        throw new IOException("no file names its owner; restore the directory from a backup");
    }

    private @Nullable Segment openOrNull(String name) throws IOException {
        try {
            return noted(Segment.open(disk, name, limits, true));
        } catch (IOException | CorruptStorageException e) {
            checkIsDamage(e);
            return null;
        }
    }

    /** Rethrows a failure to open a file, such as a missing permission. That file may be intact. */
    private static void checkIsDamage(Exception e) throws IOException {
        if (e instanceof IOException refusal && CorruptStorageException.isNotOpened(refusal)) {
            throw refusal;
        }
    }

    private Segment noted(Segment segment) {
        opened.add(segment);
        return segment;
    }

    // ---- choosing

    private Run longestRun() throws IOException {
        Run best = runAfter(null);
        for (String name : disk.list()) {
            SnapshotInfo snapshot = Names.isSnapshot(name) ? goodSnapshot(name) : null;
            if (snapshot != null) {
                Run candidate = runAfter(snapshot);
                best = candidate.end().index() >= best.end().index() ? candidate : best;
            }
        }
        return best;
    }

    private @Nullable SnapshotInfo goodSnapshot(String name) throws IOException {
        try {
            return SnapshotFileReader.verify(disk, name).snapshot();
        } catch (IOException | CorruptStorageException e) {
            checkIsDamage(e);
            return null;
        }
    }

    /** Returns the uninterrupted records after a snapshot, or from the first one. */
    private Run runAfter(@Nullable SnapshotInfo snapshot) throws IOException {
        List<Segment> segments = new ArrayList<>();
        Run run = new Run(snapshot, segments);
        LogPoint start = run.start();
        List<String> names = disk.list().stream().filter(Names::isSegment).toList();
        for (int i = 0; i < names.size(); i++) {
            if (i + 1 < names.size() && Names.indexIn(names.get(i + 1)) <= start.index() + 1) {
                // The snapshot replaces the whole segment.
                continue;
            }
            Segment segment = openOrNull(names.get(i));
            boolean follows = segment != null
                    && (segments.isEmpty()
                            ? segment.firstIndex() <= start.index() + 1
                            : segment.header.before().equals(run.end()));
            if (segment == null || !follows) {
                break;
            }
            scan(segment);
            if (segments.isEmpty() && segment.lastIndex() < start.index()) {
                // The damage lies in records that the snapshot replaces.
                Segment rest = segment.after(start);
                if (rest != null) {
                    scan(rest);
                    segment = rest;
                }
            }
            segments.add(segment);
        }
        if (!segments.isEmpty() && !holds(segments.get(0), start)) {
            segments.clear();
        }
        return run;
    }

    /** Reads the records up to the first one that is damaged or cannot be read. */
    static void scan(Segment segment) {
        try {
            segment.scan(Long.MAX_VALUE);
        } catch (IOException e) {
            // The readable part ends here. The caller learns of its last record.
        }
    }

    private static boolean holds(Segment segment, LogPoint point) throws IOException {
        return point.index() <= segment.lastIndex()
                && segment.pointAt(point.index()).equals(point);
    }

    // ---- copying

    private void copySnapshot(SnapshotInfo snapshot, Identity identity) throws IOException {
        String name = Names.snapshot(snapshot.lastIndex());
        SnapshotFormat.Header header = new SnapshotFormat.Header(identity, snapshot);
        try (SnapshotFileReader in = SnapshotFileReader.open(disk, name);
                SnapshotFileWriter out = new SnapshotFileWriter(disk, header, Names.STAGED + name)) {
            in.transferTo(out);
            out.finish();
        }
    }

    private void copyRecords(Run run, Identity identity) throws IOException {
        Segment target = stageSegment(new SegmentHeader(identity, run.start()));
        for (Segment source : run.segments()) {
            while (target.lastIndex() < source.lastIndex()) {
                List<LogRecord> records = new ArrayList<>();
                source.read(target.lastIndex() + 1, source.lastIndex(), COPY_BYTES, records);
                for (LogRecord record : records) {
                    target = write(record, target);
                }
            }
        }
        finish(target);
    }

    /** Writes a record, and returns the segment that contains it. */
    private Segment write(LogRecord record, Segment current) throws IOException {
        Segment target = current;
        int bytes = LogRecordCodec.sizeOf(record.payload().length);
        if (!target.isEmpty() && target.end() + bytes > limits.segmentBytes()) {
            finish(target);
            target = stageSegment(new SegmentHeader(target.header.owner(), target.last()));
        }
        target.reserve(bytes, limits);
        ByteBuffer out = ByteBuffer.allocate(bytes);
        long offset = target.end();
        // Each record claims that all earlier ones are durable. That holds by the time the staged file gets its name.
        target.encode(record, record.index() - 1, out);
        target.write(out.flip(), offset);
        return target;
    }

    private Segment stageSegment(SegmentHeader header) throws IOException {
        return noted(Segment.build(disk, Names.STAGED + Names.segment(header.firstIndex()), header, limits));
    }

    private static void finish(Segment segment) throws IOException {
        try (segment) {
            segment.file.force(true);
        }
    }
}
