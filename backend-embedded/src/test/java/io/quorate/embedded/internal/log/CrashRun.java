package io.quorate.embedded.internal.log;

import io.quorate.embedded.internal.log.disk.DiskFullException;
import io.quorate.embedded.internal.log.disk.Names;
import io.quorate.embedded.internal.log.disk.PowerCut;
import io.quorate.embedded.internal.log.disk.SimulatedDisk;
import io.quorate.embedded.internal.log.disk.StorageException;
import io.quorate.embedded.internal.log.disk.StorageFailedException;
import io.quorate.embedded.internal.log.disk.StorageFullException;
import io.quorate.embedded.internal.log.snapshot.SnapshotFileReader;
import io.quorate.embedded.internal.log.snapshot.SnapshotFileWriter;
import io.quorate.embedded.internal.log.snapshot.SnapshotInfo;
import io.quorate.embedded.internal.zab.LogPoint;
import io.quorate.embedded.internal.zab.LogRecord;
import io.quorate.embedded.internal.zab.RecordType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a member's storage on a simulated disk, and compares it with a model of its promises.
 *
 * <p>A seed chooses the actions. Taking and receiving a snapshot extends over several actions, so that all others can
 * happen in between. Sometimes the disk is full. A crash is possible before any effect. After the recovery, all
 * acknowledged records must be present, all present records must have been appended, and an interrupted change must be
 * complete or undone, without an operator.
 */
final class CrashRun {
    /** Limits with several index entries in each segment. Segments of {@link Given#SMALL} have one. */
    private static final LogLimits LONG_SEGMENTS = new LogLimits(1 << 16, 1 << 12, 4096, 3, 0);

    private final Random random;
    private final StorageConfig config;
    private final boolean longSegments;
    private SimulatedDisk disk = new SimulatedDisk();
    private @Nullable MemberStorage storage;

    /** All appended records by index from 1 on, acknowledged or not. */
    private List<LogRecord> history = new ArrayList<>();

    private long acknowledged;
    private long acceptedEpoch;
    private @Nullable SnapshotInfo snapshot;

    /** The change in progress, which may be complete or undone after a power failure. */
    private long truncatingTo = -1;

    private long acceptingEpoch = -1;
    private @Nullable SnapshotInfo publishing;
    private @Nullable SnapshotInfo installing;
    private List<LogRecord> installingHistory = List.of();

    /** Unfinished snapshots: one of the member's own state, and one from a leader with its history. */
    private @Nullable SnapshotFileWriter taking;

    private String lastSegment = "";

    private @Nullable SnapshotFileWriter receiving;
    private List<LogRecord> receivedHistory = List.of();
    private boolean full;
    final List<String> trace = new ArrayList<>();
    final Set<DiskCoincidence> met = EnumSet.noneOf(DiskCoincidence.class);

    CrashRun(long seed) {
        this.random = new Random(seed);
        this.longSegments = seed % 8 == 0;
        this.config = longSegments ? Given.config(LONG_SEGMENTS, false) : Given.clusterMember();
    }

    /** A violation of the storage's promises. */
    static final class Violation extends AssertionError {
        private static final long serialVersionUID = 1L;

        Violation(String what, @Nullable Throwable cause) {
            super(what, cause);
        }
    }

    /** Performs random actions, with a crash after every few of them. */
    void live(int crashes) {
        boot();
        for (int i = 0; i < crashes; i++) {
            long fuse = 1L + random.nextInt(60);
            actUntilPowerCut(fuse);
            crash();
        }
    }

    /**
     * Repeats a fixed number of actions, and cuts the power before the n-th effect. Returns whether there were that
     * many.
     */
    boolean liveUntil(int acts, long effect) {
        disk.cutPowerAtEffect(effect);
        boolean cut = false;
        try {
            boot();
            for (int i = 0; i < acts; i++) {
                act();
            }
        } catch (PowerCut e) {
            cut = true;
        } catch (IOException e) {
            throw new Violation("unexpected", e);
        }
        crash();
        return cut;
    }

    private void actUntilPowerCut(long fuse) {
        disk.cutPowerAtEffect(fuse);
        boolean diskFails = random.nextInt(3) == 0;
        if (diskFails) {
            disk.failForceWhen(() -> random.nextInt(10) == 0);
        }
        try {
            for (int i = 0; i < 200; i++) {
                act();
            }
        } catch (PowerCut e) {
            trace.add(String.valueOf(e.getMessage()));
        } catch (IOException | StorageFailedException e) {
            failed(e, diskFails);
        }
    }

    /**
     * Checks a failed storage: it must accept no more calls, and the next start must find everything that it promised.
     */
    private void failed(Exception cause, boolean expected) {
        if (!expected) {
            throw new Violation("unexpected", cause);
        }
        trace.add(String.valueOf(cause.getMessage()));
        meet(DiskCoincidence.FAILED_FSYNC_DURING_TRUNCATION, truncatingTo >= 0);
        meet(DiskCoincidence.FAILED_FSYNC_DURING_INSTALLATION, installing != null);
        try {
            sync();
        } catch (StorageFailedException | PowerCut e) {
            trace.add("dead");
        }
    }

    private void crash() {
        boolean recovered = false;
        while (!recovered) {
            boolean processOnly = random.nextInt(4) == 0;
            disk = processOnly ? disk.afterProcessDeath() : disk.afterPowerCut(random.nextLong());
            trace.add(processOnly ? "process death" : "power cut");
            recovered = bootThroughCrashes();
        }
        check();
    }

    /** Recovers the directory, and sometimes interrupts the recovery by another crash. */
    private boolean bootThroughCrashes() {
        if (random.nextInt(3) == 0) {
            disk.cutPowerAtEffect(1L + random.nextInt(12));
        }
        try {
            boot();
            disk.cutPowerAtEffect(Long.MAX_VALUE / 2);
            return true;
        } catch (PowerCut e) {
            trace.add("during recovery: " + e.getMessage());
            return false;
        }
    }

    private void boot() {
        taking = null;
        receiving = null;
        try {
            storage = MemberStorage.open(disk, config);
        } catch (StorageFailedException e) {
            throw e;
        } catch (StorageFullException e) {
            requireFull(e);
            fillOrFreeDisk();
            boot();
            return;
        } catch (StorageException e) {
            throw new Violation("did not start unattended " + trace, e);
        }
        trace.add("boot " + storage.report());
    }

    private MemberStorage storage() {
        MemberStorage open = storage;
        if (open == null) {
            throw new IllegalStateException();
        }
        return open;
    }

    // ---- actions

    private void act() throws IOException {
        switch (random.nextInt(24)) {
            case 0, 1, 2, 3, 4, 5 -> append();
            case 6, 7, 8, 9, 10 -> sync();
            case 11, 12 -> newEpoch();
            case 13, 14 -> truncate();
            case 15, 16, 17 -> snapshot();
            case 18 -> purge();
            case 19, 20 -> install();
            case 21 -> read();
            case 22 -> fillOrFreeDisk();
            default -> restart();
        }
        compare();
    }

    /** Compares the open storage with the model. */
    private void compare() {
        MemberStorage now = storage();
        require(now.newestSnapshot().equals(Optional.ofNullable(snapshot)), "another snapshot than " + snapshot);
        require(now.meta().acceptedEpoch() == acceptedEpoch, "another epoch than " + acceptedEpoch);
        require(now.log().end().index() == history.size(), "another end than " + history.size());
        require(
                now.log().durable().index() >= acknowledged,
                "durable only to " + now.log().durable());
    }

    private void append() {
        int count = 1 + random.nextInt(longSegments ? 100 : 6);
        List<LogRecord> batch = new ArrayList<>();
        LogPoint before = storage().log().end();
        for (int i = 0; i < count && acceptedEpoch > 0; i++) {
            batch.add(recordAfter(before));
            before = batch.get(i).point();
        }
        history.addAll(batch);
        try {
            storage().log().append(batch);
        } catch (StorageFullException e) {
            keepWhatFound(batch, e);
        }
        trace.add("append to " + storage().log().end().index());
        acknowledged = storage().log().durable().index();
    }

    private LogRecord recordAfter(LogPoint before) {
        return new LogRecord(acceptedEpoch, before.index() + 1, before.hash(), RecordType.TXN, body());
    }

    /** Continues after a full disk. The log then ends after some record of the batch. */
    private void keepWhatFound(List<LogRecord> batch, StorageFullException e) {
        int end = (int) storage().log().end().index();
        int before = history.size() - batch.size();
        if (!full || end < before || end >= history.size()) {
            throw new Violation("the log ends at " + end + " after a batch from " + before, e);
        }
        meet(DiskCoincidence.DISK_FULL_BETWEEN_APPENDS, end > before);
        history = new ArrayList<>(history.subList(0, end));
    }

    private void fillOrFreeDisk() {
        full = !full;
        trace.add(full ? "disk full" : "disk free");
        disk.limitTo(full ? disk.used() + random.nextInt(3_000) : Long.MAX_VALUE / 4);
    }

    private void meet(DiskCoincidence coincidence, boolean now) {
        if (now) {
            met.add(coincidence);
        }
    }

    /** Returns a random body. Runs of zeros make it hard to distinguish a torn write from an empty one. */
    private byte[] body() {
        byte[] body = new byte[random.nextInt(4) == 0 ? random.nextInt(2500) : random.nextInt(120)];
        if (random.nextInt(3) > 0) {
            random.nextBytes(body);
        }
        return body;
    }

    private void sync() {
        acknowledged = storage().log().sync().index();
        trace.add("sync " + acknowledged);
    }

    private void newEpoch() {
        acceptingEpoch = acceptedEpoch + 1;
        storage().accept(Given.promise(acceptingEpoch));
        acceptedEpoch = acceptingEpoch;
        acceptingEpoch = -1;
        trace.add("epoch " + acceptedEpoch);
    }

    private void truncate() {
        long floor = newestIndex();
        if (floor > 0 && random.nextInt(8) == 0) {
            truncateBelowSnapshot(floor - 1);
            return;
        }
        if (storage().log().end().index() <= floor) {
            return;
        }
        sync();
        truncatingTo = floor + random.nextInt((int) (storage().log().end().index() - floor) + 1);
        trace.add("truncate " + truncatingTo);
        meet(DiskCoincidence.TRUNCATION_ON_FULL_DISK, full);
        meet(DiskCoincidence.TRUNCATION_DURING_SNAPSHOT, taking != null);
        meet(
                DiskCoincidence.TRUNCATION_BEYOND_AN_INDEX_ENTRY,
                history.size() - truncatingTo > DiskCoincidence.INDEX_STRIDE);
        acknowledged = storage().truncate(truncatingTo).index();
        history = new ArrayList<>(history.subList(0, (int) truncatingTo));
        truncatingTo = -1;
    }

    private void truncateBelowSnapshot(long index) {
        try {
            storage().truncate(index);
        } catch (TruncationRefusedException refused) {
            return;
        }
        throw new Violation("truncated to " + index + ", below " + snapshot, null);
    }

    /** Begins a snapshot of the durable state, or finishes the current one. */
    private void snapshot() throws IOException {
        long index = storage().log().durable().index();
        if (taking == null && index > newestIndex()) {
            trace.add("begin snapshot " + index);
            taking = half(() -> storage().beginSnapshot(Given.snapshotAt(storage(), index)));
            lastSegment = lastSegment();
        } else if (taking != null) {
            SnapshotFileWriter writer = taking;
            taking = null;
            if (finish(writer)) {
                publish(writer);
            }
        }
    }

    private void publish(SnapshotFileWriter writer) {
        SnapshotInfo taken = writer.snapshot();
        int index = (int) taken.lastIndex();
        boolean fits = index > newestIndex()
                && index <= storage().log().durable().index()
                && history.get(index - 1).point().equals(taken.point());
        trace.add("publish snapshot " + index);
        publishing = fits ? taken : null;
        try {
            storage().publish(writer);
        } catch (IllegalArgumentException e) {
            require(!fits, "refused " + taken + ": " + e.getMessage());
            writer.abandon();
            return;
        }
        require(fits, "accepted " + taken);
        meet(DiskCoincidence.NEW_SEGMENT_DURING_SNAPSHOT, !lastSegment().equals(lastSegment));
        snapshot = taken;
        publishing = null;
        if (random.nextBoolean()) {
            storage().verify(taken);
        }
    }

    private long newestIndex() {
        SnapshotInfo newest = snapshot;
        return newest == null ? 0 : newest.lastIndex();
    }

    private String lastSegment() {
        return disk.list().stream().filter(Names::isSegment).reduce("", (a, b) -> b);
    }

    /** Begins a snapshot and writes a part of it. Returns {@code null} if there is no space. */
    private @Nullable SnapshotFileWriter half(Supplier<SnapshotFileWriter> begun) throws IOException {
        try {
            SnapshotFileWriter writer = begun.get();
            byte[] state = Given.stateAt(writer.snapshot().lastIndex());
            writer.write(state, 0, state.length / 2);
            return writer;
        } catch (StorageFullException e) {
            requireFull(e);
            return null;
        }
    }

    /** Writes the rest of a snapshot. Returns {@code false} if there is no space. */
    private boolean finish(SnapshotFileWriter writer) throws IOException {
        byte[] state = Given.stateAt(writer.snapshot().lastIndex());
        try {
            writer.write(state, state.length / 2, state.length - state.length / 2);
            writer.finish();
            return true;
        } catch (DiskFullException e) {
            requireFull(e);
            writer.abandon();
            return false;
        }
    }

    private void requireFull(Exception e) {
        if (!full) {
            throw new Violation("no room on a disk that is not full", e);
        }
    }

    private void purge() {
        trace.add("purge");
        if (random.nextBoolean()) {
            storage().snapshots().forEach(storage()::verify);
        }
        storage().purge(Long.MAX_VALUE);
    }

    /** Begins to receive a snapshot, or installs the received one. */
    private void install() throws IOException {
        if (receiving != null) {
            SnapshotFileWriter writer = receiving;
            receiving = null;
            if (finish(writer)) {
                install(writer);
            }
        } else if (acceptedEpoch > 0) {
            receivedHistory = historyOfLeader();
            int length = receivedHistory.size();
            LogPoint last = receivedHistory.get(length - 1).point();
            trace.add("begin to receive " + length);
            receiving = half(() -> storage().beginReceiving(new SnapshotInfo(last, length * 1_000_003L)));
        }
    }

    private List<LogRecord> historyOfLeader() {
        int common = Math.min((int) newestIndex() + random.nextInt(4), history.size());
        List<LogRecord> records = new ArrayList<>(history.subList(0, common));
        LogPoint before =
                common == 0 ? LogPoint.GENESIS : records.get(common - 1).point();
        int count = 1 + random.nextInt(20);
        for (int i = 0; i < count; i++) {
            records.add(recordAfter(before));
            before = records.get(common + i).point();
        }
        return records;
    }

    private void install(SnapshotFileWriter writer) {
        SnapshotInfo received = writer.snapshot();
        if (received.lastIndex() <= newestIndex()) {
            // A newer snapshot was taken in the meantime.
            writer.abandon();
            return;
        }
        installing = received;
        installingHistory = receivedHistory;
        trace.add("install " + received.lastIndex());
        meet(DiskCoincidence.INSTALLATION_ON_FULL_DISK, full);
        meet(DiskCoincidence.INSTALLATION_DURING_SNAPSHOT, taking != null);
        acknowledged = storage().install(writer).index();
        snapshot = received;
        history = receivedHistory;
        installing = null;
    }

    /**
     * Reads a part of the log and compares it with the model. This tests the index, which exists only while the log is
     * open.
     */
    private void read() {
        sync();
        TransactionLog log = storage().log();
        int kept = (int) (acknowledged - log.firstIndex() + 1);
        if (kept <= 0) {
            return;
        }
        int from = (int) log.firstIndex() + random.nextInt(kept);
        int to = from + random.nextInt((int) acknowledged - from + 1);
        trace.add("read " + from + " to " + to);
        List<LogRecord> found = log.read(from, to, 1L + random.nextInt(10_000));
        require(!found.isEmpty() && from - 1 + found.size() <= to, "read " + found.size() + " records");
        requireWritten(found, from);
        require(log.pointAt(to).equals(history.get(to - 1).point()), "another history at " + to);
    }

    private void requireWritten(List<LogRecord> found, long first) {
        List<LogRecord> written = history.subList((int) first - 1, (int) first - 1 + found.size());
        require(Given.points(found).equals(Given.points(written)), "the log holds other records than were written");
    }

    private void restart() {
        storage().close();
        acknowledged = Math.max(acknowledged, history.size());
        trace.add("closed");
        boot();
        check();
    }

    // ---- checks

    private void check() {
        MemberStorage now = storage();
        RecoveryReport report = now.report();
        require(report.outcome() != RecoveryReport.Outcome.QUARANTINED, "quarantined: " + report.damage());
        require(
                now.meta().acceptedEpoch() == acceptedEpoch || now.meta().acceptedEpoch() == acceptingEpoch,
                "accepted epoch " + now.meta().acceptedEpoch() + ", promised " + acceptedEpoch);
        acceptedEpoch = now.meta().acceptedEpoch();
        checkSnapshot(now);
        checkLog(now);
        truncatingTo = -1;
        acceptingEpoch = -1;
        publishing = null;
        installing = null;
    }

    private void checkSnapshot(MemberStorage now) {
        SnapshotInfo found = now.newestSnapshot().orElse(null);
        if (found != null && found.equals(installing)) {
            history = installingHistory;
            acknowledged = history.size();
            truncatingTo = -1;
        } else {
            require(
                    found == null ? snapshot == null : found.equals(snapshot) || found.equals(publishing),
                    "snapshot " + found + ", in place " + snapshot);
        }
        snapshot = found;
        if (found == null) {
            return;
        }
        try (SnapshotFileReader reader = now.open(found)) {
            require(Arrays.equals(reader.readAllBytes(), Given.stateAt(found.lastIndex())), "content of " + found);
        } catch (IOException e) {
            throw new Violation("content of " + found, e);
        }
    }

    private void checkLog(MemberStorage now) {
        long end = now.log().durable().index();
        boolean truncated = truncatingTo >= 0 && end == truncatingTo;
        require(end >= acknowledged || truncated, "the log ends at " + end + ", acknowledged " + acknowledged);
        require(end <= history.size(), "the log ends at " + end + ", written " + history.size());
        long first = now.log().firstIndex();
        SnapshotInfo newest = snapshot;
        require(newest == null ? first == 1 : first <= newest.lastIndex() + 1, "the log begins at " + first);
        List<LogRecord> found = now.log().read(first, end, Long.MAX_VALUE);
        require(found.size() == end - first + 1, "the log has a gap");
        requireWritten(found, first);
        history = new ArrayList<>(history.subList(0, (int) end));
        acknowledged = end;
    }

    private void require(boolean holds, String what) {
        if (!holds) {
            throw new Violation(what + "\n" + String.join("\n", trace), null);
        }
    }
}
