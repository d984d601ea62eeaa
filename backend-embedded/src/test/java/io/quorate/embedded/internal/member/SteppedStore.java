package io.quorate.embedded.internal.member;

import io.quorate.embedded.internal.log.DiskCoincidence;
import io.quorate.embedded.internal.log.RecoveryReport;
import io.quorate.embedded.internal.log.disk.PowerCut;
import io.quorate.embedded.internal.log.disk.SimulatedDisk;
import io.quorate.embedded.internal.zab.EpochPromise;
import io.quorate.embedded.internal.zab.Event;
import io.quorate.embedded.internal.zab.LogPoint;
import io.quorate.embedded.internal.zab.LogRecord;
import io.quorate.embedded.internal.zab.StorageCompletion;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The real {@link DurableStore} on a simulated disk, for one incarnation of a member: what it has taken is performed
 * when virtual time says so, in whole or, when the power is cut, up to any effect on the disk.
 *
 * <p>Beside the disk it keeps a {@link RecordedImage}, and compares a recovery with it.
 */
public final class SteppedStore implements MemberStore {

    /** The services of the simulation that a store uses. */
    public interface Surroundings {

        /** Runs the end of a storage operation later, unless the power is cut before. */
        void later(Runnable end);

        /** Runs the end of work beside the storage's thread later, unless the power is cut before. */
        void laterBeside(Runnable end);

        /** The member asks for an operation; may throw to let the process die here. */
        void onEffect(int kind, long detail);

        /** Records are written by a member; before they are queued. */
        void onAppend(List<LogRecord> records);

        /** The member's log is cut. */
        void onTruncate(long lastIndex);

        /** The member's log is replaced by a snapshot. */
        void onInstall(LogPoint point);

        /** A snapshot of the member's own state is to be kept. */
        void onKeepSnapshot(LogPoint point, long digest);

        /** The content of the disk after a power cut has changed. */
        void onDiskChanged();

        /** A recovery is complete; {@code after} is what the member begins with. */
        void onRecovered(RecoveryReport report, LogPoint snapshot, List<LogRecord> after);

        /** An operation waits for room. */
        void onFull();

        /** Two things happened to the disk at once. */
        void onCoincidence(DiskCoincidence coincidence);

        /** A storage operation failed. */
        void onFailure(Throwable cause);

        /** Records that were acknowledged as durable are missing. */
        RuntimeException lost(String what);

        /** Whether this reports that something does not hold, rather than a failure of the storage. */
        boolean isViolation(Throwable cause);

        /** Whether a mutant is active. */
        boolean has(RuntimeFlaw flaw);
    }

    /**
     * A change of the log that had perhaps happened when the member's life ended.
     *
     * @param keptThrough the end of the log if it has, at most
     * @param installed the snapshot that replaces the log if it has
     */
    public record Interrupted(long keptThrough, @Nullable LogPoint installed) {}

    private static final long LITTLE_ROOM = 8_000;

    /** So little that the short histories of a simulation have several parts. */
    private static final long PART_BYTES = 1_000;

    private record Asked(long roleNumber, long last, List<LogRecord> records) {}

    private final SimulatedDisk disk;
    private final RecordedImage image;
    private final @Nullable Interrupted interrupted;
    private final Surroundings surroundings;
    private final DurableStore store;
    private final Steps steps = new Steps();
    private final Reports reported = new Reports();

    /** Appends that are not reported yet, in their order. */
    private final ArrayDeque<Asked> appends = new ArrayDeque<>();

    /** Truncations and installations that wait, and those among what is being performed that are not reported yet. */
    private List<Interrupted> waiting = new ArrayList<>();

    private List<Interrupted> underWay = new ArrayList<>();
    private @Nullable Listener member;
    private DurableRecovery.@Nullable Found found;
    private @Nullable Interrupted broken;
    /** The newest segment when a snapshot was begun, or {@code null} while none is being written. */
    private @Nullable String segmentAtSnapshot;

    private boolean busy;
    private boolean full;
    private boolean held;
    private boolean failed;
    private boolean dead;

    /**
     * Creates a store for one incarnation of a member.
     *
     * @param directory where the ensemble's disks are
     * @param disk the disk of the member in it
     * @param slowNanos how long a batch may take before the disk counts as slow
     * @param incarnation gives the number of a new incarnation of the disk
     * @param interrupted what a change that was under way when the last life ended may have left, or {@code null}
     */
    public SteppedStore(
            EnsembleDirectory directory,
            SimulatedDisk disk,
            int id,
            LongSupplier nanoTime,
            long slowNanos,
            LongSupplier incarnation,
            int newestFormat,
            RecordedImage image,
            @Nullable Interrupted interrupted,
            Surroundings surroundings) {
        this.disk = disk;
        this.image = image;
        this.interrupted = interrupted;
        this.surroundings = surroundings;
        DurableRecovery recovery = new DurableRecovery(directory, id, incarnation, newestFormat) {
            @Override
            Found open() throws IOException {
                Found opened = super.open();
                found = opened;
                return opened;
            }
        };
        this.store = new DurableStore(recovery, new DiskWatch(id, slowNanos, nanoTime), steps);
    }

    private Listener member() {
        Listener present = member;
        if (present == null) {
            throw new IllegalStateException("the storage is not open");
        }
        return present;
    }

    // ---- asked by the member

    @Override
    public void open(Listener listener) {
        member = listener;
        store.open(reported);
    }

    @Override
    public void settle(long roleNumber) {
        surroundings.onEffect(5, roleNumber);
        store.settle(roleNumber);
    }

    @Override
    public void append(long roleNumber, List<LogRecord> records) {
        surroundings.onEffect(6, records.get(records.size() - 1).hash());
        surroundings.onAppend(records);
        long last = records.get(records.size() - 1).index();
        appends.add(new Asked(roleNumber, last, records));
        if (surroundings.has(RuntimeFlaw.APPEND_REPORTED_EARLY)) {
            member().completed(new StorageCompletion.Appended(roleNumber, last));
        }
        store.append(roleNumber, records);
    }

    @Override
    public void truncate(long roleNumber, long lastIndex) {
        surroundings.onEffect(7, lastIndex);
        surroundings.onTruncate(lastIndex);
        meet(DiskCoincidence.TRUNCATION_ON_FULL_DISK, disk.usableSpace() < LITTLE_ROOM);
        meet(DiskCoincidence.TRUNCATION_DURING_SNAPSHOT, segmentAtSnapshot != null);
        waiting.add(new Interrupted(lastIndex, null));
        store.truncate(roleNumber, lastIndex);
    }

    @Override
    public void persistPromise(long roleNumber, EpochPromise promise) {
        surroundings.onEffect(9, promise.epoch());
        if (surroundings.has(RuntimeFlaw.PROMISE_REPORTED_EARLY)) {
            member().completed(new StorageCompletion.PromisePersisted(roleNumber, promise));
        }
        store.persistPromise(roleNumber, promise);
    }

    @Override
    public void install(long roleNumber, Received snapshot) {
        LogPoint point = snapshot.point();
        surroundings.onEffect(8, point.hash());
        surroundings.onInstall(point);
        meet(DiskCoincidence.INSTALLATION_ON_FULL_DISK, disk.usableSpace() < LITTLE_ROOM);
        meet(DiskCoincidence.INSTALLATION_DURING_SNAPSHOT, segmentAtSnapshot != null);
        waiting.add(new Interrupted(Long.MAX_VALUE, point));
        if (surroundings.has(RuntimeFlaw.INSTALLATION_REPORTED_EARLY)) {
            member().completed(new StorageCompletion.SnapshotInstalled(roleNumber, point));
        }
        store.install(roleNumber, snapshot);
    }

    @Override
    public void addToSnapshot(LogPoint point, long digest, List<byte[]> part) {
        store.addToSnapshot(point, digest, part);
    }

    @Override
    public void keepSnapshot(LogPoint point, long digest, long baseIndex, List<byte[]> lastPart) {
        surroundings.onEffect(14, point.hash());
        surroundings.onKeepSnapshot(point, digest);
        segmentAtSnapshot = newestSegment();
        store.keepSnapshot(point, digest, baseIndex, lastPart);
    }

    private void meet(DiskCoincidence coincidence, boolean now) {
        if (now) {
            surroundings.onCoincidence(coincidence);
        }
    }

    private String newestSegment() {
        return disk.list().stream().filter(name -> name.startsWith("seg-")).reduce("", (a, b) -> b);
    }

    @Override
    public void retainFrom(long index) {
        store.retainFrom(index);
    }

    @Override
    public long snapshotWantedAt() {
        return store.snapshotWantedAt();
    }

    @Override
    public void readSnapshot(LogPoint point, long position, long maxBytes, Consumer<Optional<SnapshotPart>> reader) {
        store.readSnapshot(point, position, Math.min(maxBytes, PART_BYTES), content -> {
            if (!dead) {
                reader.accept(content);
            }
        });
    }

    @Override
    public void readRecords(long from, long to, long maxBytes, Consumer<Optional<List<LogRecord>>> reader) {
        store.readRecords(from, to, Math.min(maxBytes, PART_BYTES), records -> {
            if (!dead) {
                reader.accept(records);
            }
        });
    }

    @Override
    public StoreHealth health() {
        return store.health();
    }

    @Override
    public void invalidate(String reason) {
        store.invalidate(reason);
    }

    @Override
    public void close() {
        if (dead) {
            member().closed();
        } else {
            store.close();
        }
    }

    // ---- in virtual time

    /** The work of the store and its snapshots, step by step. It pauses while the disk is held. */
    private final class Steps implements DurableStore.Runner {

        private final ArrayDeque<Runnable> beside = new ArrayDeque<>();

        @Override
        public void begin(DurableStore begun) {
            takeNext();
        }

        @Override
        public void offered() {
            takeNext();
        }

        @Override
        public void beside(Runnable work) {
            beside.add(work);
            if (!dead) {
                surroundings.laterBeside(this::runBeside);
            }
        }

        @Override
        public void awaitBeside() {
            while (!beside.isEmpty()) {
                beside.remove().run();
            }
        }

        void runBeside() {
            if (!dead && !held && !beside.isEmpty()) {
                beside.remove().run();
            }
        }

        void resume() {
            beside.forEach(work -> surroundings.later(this::runBeside));
            if (busy) {
                surroundings.later(this::finish);
            } else {
                takeNext();
            }
        }

        void takeNext() {
            if (busy || held || dead || !take()) {
                return;
            }
            busy = true;
            underWay = waiting;
            waiting = new ArrayList<>();
            surroundings.later(this::finish);
        }

        private boolean take() {
            try {
                return store.take(0);
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }

        private void finish() {
            if (dead || held || !busy) {
                return;
            }
            store.perform();
            boolean waits = store.waitsForRoom();
            if (waits && !full) {
                surroundings.onFull();
                meet(
                        DiskCoincidence.DISK_FULL_BETWEEN_APPENDS,
                        found != null
                                && found.storage().log().end().index()
                                        > image.end().index());
            }
            full = waits;
            if (!full) {
                busy = false;
                underWay.clear();
                takeNext();
            }
        }

        /** Does what can be done before the power is gone. */
        void perish() {
            if (busy) {
                store.perform();
            } else if (!beside.isEmpty()) {
                beside.remove().run();
            }
        }
    }

    /** Lets the store look how much room there is, if it has nothing else to do or waits for that. */
    public void idle() {
        if (full) {
            steps.finish();
        } else if (!busy && !held && !dead && found != null) {
            store.perform();
        }
    }

    /** Hears what becomes of the operations just before the member does. */
    private final class Reports implements Listener {

        @Override
        public void recovered(Recovered recovered) {
            DurableRecovery.Found opened = found;
            if (dead || opened == null) {
                return;
            }
            LogPoint snapshot = recovered.state().snapshot();
            image.compareWith(opened, recovered, interrupted, surroundings::lost);
            image.recovered(recovered.state(), recovered.records());
            surroundings.onRecovered(opened.storage().report(), snapshot, recovered.records());
            member().recovered(mutated(recovered));
        }

        @Override
        public void completed(Event event) {
            if (dead) {
                return;
            }
            note(event);
            if (!wasTold(event)) {
                member().completed(event);
            }
        }

        @Override
        public void failed(Throwable cause) {
            if (dead || cause instanceof PowerCut || surroundings.isViolation(cause)) {
                return;
            }
            failed = true;
            broken = change(underWay);
            surroundings.onFailure(cause);
            meet(DiskCoincidence.FAILED_FSYNC_DURING_TRUNCATION, broken != null && broken.installed() == null);
            meet(DiskCoincidence.FAILED_FSYNC_DURING_INSTALLATION, broken != null && broken.installed() != null);
            member().failed(cause);
        }

        @Override
        public void snapshotPartWritten() {
            if (!dead) {
                member().snapshotPartWritten();
            }
        }

        @Override
        public void snapshotAbandoned() {
            segmentAtSnapshot = null;
            if (!dead) {
                member().snapshotAbandoned();
            }
        }

        @Override
        public void closed() {
            if (!dead) {
                dead = true;
                member().closed();
            }
        }
    }

    /** Reports the recovered data, unless a mutant changes it. */
    private Recovered mutated(Recovered recovered) {
        List<LogRecord> records = recovered.records();
        if (surroundings.has(RuntimeFlaw.RECOVERY_FORGETS_A_RECORD) && !records.isEmpty()) {
            records = records.subList(0, records.size() - 1);
        }
        return new Recovered(recovered.state(), recovered.machine(), records, recovered.damage());
    }

    private boolean wasTold(Event event) {
        return (event instanceof StorageCompletion.Appended && surroundings.has(RuntimeFlaw.APPEND_REPORTED_EARLY))
                || (event instanceof StorageCompletion.PromisePersisted
                        && surroundings.has(RuntimeFlaw.PROMISE_REPORTED_EARLY))
                || (event instanceof StorageCompletion.SnapshotInstalled
                        && surroundings.has(RuntimeFlaw.INSTALLATION_REPORTED_EARLY));
    }

    /** A power cut cannot undo this any more. */
    private void note(Event event) {
        switch (event) {
            case StorageCompletion.Appended appended -> {
                Asked next;
                do {
                    next = appends.remove();
                    image.appended(next.records());
                } while (next.roleNumber() != appended.roleNumber() || next.last() != appended.lastIndex());
            }
            case StorageCompletion.Truncated truncated -> {
                underWay.remove(0);
                image.truncated(truncated.end().index());
            }
            case StorageCompletion.PromisePersisted persisted -> image.promised(persisted.promise());
            case StorageCompletion.SnapshotInstalled installed -> {
                underWay.remove(0);
                image.installed(installed.point());
            }
            case Event.SnapshotTaken taken -> {
                meet(
                        DiskCoincidence.NEW_SEGMENT_DURING_SNAPSHOT,
                        !newestSegment().equals(segmentAtSnapshot));
                segmentAtSnapshot = null;
                image.compacted(taken.snapshot(), taken.base());
            }
            default -> {
                return;
            }
        }
        surroundings.onDiskChanged();
    }

    // ---- faults

    /** Whether something is being done. */
    public boolean isBusy() {
        return busy || !steps.beside.isEmpty();
    }

    /** Whether a truncation or a snapshot is under way. */
    public boolean isRewriting() {
        return !underWay.isEmpty() || !steps.beside.isEmpty();
    }

    /** Nothing finishes until {@link #resume()}. */
    public void hold() {
        held = true;
    }

    /** Ends what {@link #hold} began. */
    public void resume() {
        if (held) {
            held = false;
            steps.resume();
        }
    }

    /**
     * Ends this incarnation of the store in the middle of what it does, which gets as far as some effects.
     *
     * @param effects how many effects of it happen at most
     * @return what it may have left
     */
    public @Nullable Interrupted cutPower(int effects) {
        if (dead || failed) {
            dead = true;
            return broken;
        }
        dead = true;
        if (held) {
            return null;
        }
        disk.cutPowerAtEffect(effects + 1);
        Interrupted left = change(underWay);
        steps.perish();
        return left;
    }

    /**
     * Returns what a failure that came before the end left half done; null if the store ended in good order, when all
     * that was reported must be there.
     */
    public @Nullable Interrupted left() {
        return broken;
    }

    /** Lets a store that its member has released end at once, without a report. */
    public void giveUp() {
        dead = true;
        while (!store.hasEnded()) {
            steps.take();
            store.perform();
        }
    }

    private static @Nullable Interrupted change(List<Interrupted> changes) {
        long keptThrough = Long.MAX_VALUE;
        LogPoint installed = null;
        for (Interrupted change : changes) {
            keptThrough = Math.min(keptThrough, change.keptThrough());
            installed = change.installed() == null ? installed : change.installed();
        }
        return changes.isEmpty() ? null : new Interrupted(keptThrough, installed);
    }
}
