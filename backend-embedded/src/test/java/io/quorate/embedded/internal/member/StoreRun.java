package io.quorate.embedded.internal.member;

import io.quorate.embedded.internal.log.DiskCoincidence;
import io.quorate.embedded.internal.log.LogLimits;
import io.quorate.embedded.internal.log.MemberStorage;
import io.quorate.embedded.internal.log.disk.Disk;
import io.quorate.embedded.internal.log.disk.PowerCut;
import io.quorate.embedded.internal.log.disk.SimulatedDisk;
import io.quorate.embedded.internal.log.snapshot.SnapshotInfo;
import io.quorate.embedded.internal.tree.StateMachine;
import io.quorate.embedded.internal.zab.DurableState;
import io.quorate.embedded.internal.zab.EpochPromise;
import io.quorate.embedded.internal.zab.Event;
import io.quorate.embedded.internal.zab.LogPoint;
import io.quorate.embedded.internal.zab.LogRecord;
import io.quorate.embedded.internal.zab.MembershipState;
import io.quorate.embedded.internal.zab.RecordType;
import io.quorate.embedded.internal.zab.StorageCompletion;
import io.quorate.embedded.internal.zab.ZabConfig;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Several incarnations of a {@link DurableStore} with many operations in its queue, on a disk that fills up, fails and
 * loses its power at any time.
 *
 * <p>The model is the list of points at which the log may end after a crash: the last one that was reported as durable,
 * and those that the operations after it lead to. The chain hash of a point stands for all records before it.
 */
final class StoreRun implements MemberStore.Listener, DurableStore.Runner {

    /** An operation that was asked for, and where the log may end until it is reported. */
    private record Asked(Class<? extends Event> completion, List<LogPoint> ends) {
        LogPoint end() {
            return ends.get(ends.size() - 1);
        }
    }

    private static final int LIVES = 5;
    private static final int STEPS = 60;
    private static final LogLimits LIMITS = new LogLimits(1 << 14, 1 << 12, 1 << 16, 2, 0);

    private final Random random;
    private final EnsembleDirectory directory;
    private final ArrayDeque<Asked> asked = new ArrayDeque<>();
    private final ArrayDeque<Runnable> beside = new ArrayDeque<>();
    private final List<String> trace = new ArrayList<>();
    final Set<DiskCoincidence> met = EnumSet.noneOf(DiskCoincidence.class);

    private SimulatedDisk disk = new SimulatedDisk();
    private DurableStore store;

    /** The end that was reported as durable, and the one that all operations lead to. */
    private LogPoint durable = LogPoint.GENESIS;

    private LogPoint end = LogPoint.GENESIS;
    /** All records after {@link #snapshot} that were asked for. */
    private List<LogRecord> records = new ArrayList<>();

    private LogPoint snapshot = LogPoint.GENESIS;

    /**
     * The newest snapshot that was reported as durable, where the log begins, and how many snapshots have to be there.
     */
    private LogPoint durableSnapshot = LogPoint.GENESIS;

    private LogPoint base = LogPoint.GENESIS;
    private int snapshots;

    private @Nullable LogPoint taking;

    /** Whether the store has reported all parts of that snapshot so far, and waits for the next one. */
    private boolean awaitsPart;

    /** Whether an installation was asked for since that snapshot began. */
    private boolean overtaken;

    /** The chunks of that snapshot so far. */
    private final List<byte[]> content = new ArrayList<>();

    private String segmentAtSnapshot = "";
    private DurableRecovery.@Nullable Found found;
    private @Nullable Throwable failure;
    private boolean wrongContent;
    private boolean full;
    private boolean faulty;
    private boolean recovered;
    private boolean closed;

    StoreRun(long seed) {
        random = new Random(seed);
        SimulatedDisk common = new SimulatedDisk();
        directory = new EnsembleDirectory(
                new EnsembleDisks() {
                    @Override
                    public Disk ensemble() {
                        return common;
                    }

                    @Override
                    public Disk member(int id) {
                        return disk;
                    }

                    @Override
                    public LogLimits limits() {
                        return LIMITS;
                    }
                },
                3,
                () -> new UUID(1, 2),
                () -> true);
        store = newStore();
    }

    private DurableStore newStore() {
        return new DurableStore(new PlainRecovery(directory), new DiskWatch(1, 1_000, () -> 0), this);
    }

    /** Reads the log, and leaves the content of snapshots alone, which is no state here. */
    private final class PlainRecovery extends DurableRecovery {

        PlainRecovery(EnsembleDirectory directory) {
            super(directory, 1, () -> 100, ZabConfig.NEWEST_FORMAT);
        }

        @Override
        MemberStore.Recovered read(Found opened) {
            found = opened;
            MemberStorage storage = opened.storage();
            long first = storage.newestSnapshot().map(SnapshotInfo::lastIndex).orElse(0L) + 1;
            List<LogRecord> records =
                    storage.log().read(first, storage.log().durable().index(), Long.MAX_VALUE);
            opened.summary().appended(records);
            return new MemberStore.Recovered(opened.summary().state(), new StateMachine(), records, opened.damage());
        }
    }

    void run() throws InterruptedException {
        begin();
        for (int incarnation = 0; incarnation < LIVES; incarnation++) {
            live();
            require(!wrongContent, "a snapshot has other chunks than its parts had");
            disk = random.nextInt(3) == 0 ? disk.afterProcessDeath() : disk.afterPowerCut(random.nextLong());
            disk.limitTo(Long.MAX_VALUE / 4);
            begin();
        }
    }

    private void begin() throws InterruptedException {
        store = newStore();
        beside.clear();
        full = false;
        faulty = false;
        failure = null;
        recovered = false;
        closed = false;
        trace.add("start");
        store.open(this);
        work();
        require(recovered, "did not start unattended: ", failure);
    }

    private void live() throws InterruptedException {
        for (int i = 0; i < STEPS && failure == null; i++) {
            step();
        }
        if (failure == null && random.nextInt(3) == 0) {
            closeInGoodOrder();
        } else if (failure == null) {
            disk.cutPowerAtEffect(1 + random.nextInt(30));
            work();
        }
    }

    private void closeInGoodOrder() throws InterruptedException {
        makeRoom();
        work();
        if (awaitsPart && random.nextBoolean()) {
            passPart(true);
            work();
        }
        if (failure == null && !awaitsPart) {
            checkNothingRemains();
        }
        store.close();
        work();
        require(failure != null || disk.openFiles() == 0, "closed with open files");
        require(failure != null || (closed && asked.isEmpty()), "closed without ", asked);
    }

    /** A member that waits for a snapshot that is neither kept nor abandoned never takes another one. */
    private void checkNothingRemains() {
        List<String> files = disk.list();
        require(taking == null, "snapshot ", taking, " was neither kept nor abandoned");
        require(files.stream().noneMatch(name -> name.endsWith(".tmp")), "unfinished files remain: ", files);
        require(snapshotFiles() == snapshots, "there should be ", snapshots, " snapshots: ", files);
    }

    private int snapshotFiles() {
        return (int) disk.list().stream()
                .filter(name -> name.startsWith("snap-") && !name.endsWith(".tmp"))
                .count();
    }

    private void step() throws InterruptedException {
        switch (random.nextInt(20)) {
            case 0, 1, 2, 3, 4, 5, 6 -> append();
            case 7 -> truncate();
            case 8, 9, 16 -> writeSnapshot();
            case 10 -> install();
            case 11, 12 -> fillOrFreeDisk();
            case 13 -> {
                failSoon();
                store.settle(1);
            }
            case 14, 15 -> workBeside();
            default -> perform();
        }
    }

    // ---- operations

    private void append() {
        int count = 1 + random.nextInt(random.nextInt(4) == 0 ? 200 : 10);
        List<LogRecord> batch = new ArrayList<>();
        List<LogPoint> ends = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            byte[] payload = new byte[random.nextInt(60)];
            random.nextBytes(payload);
            RecordType type = end.epoch() == 0 ? RecordType.NEWLEADER : RecordType.TXN;
            LogRecord record = new LogRecord(1, end.index() + 1, end.hash(), type, payload);
            end = record.point();
            batch.add(record);
            ends.add(end);
        }
        records.addAll(batch);
        ask("append", StorageCompletion.Appended.class, ends);
        store.append(1, List.copyOf(batch));
    }

    private void ask(String what, Class<? extends Event> completion, List<LogPoint> ends) {
        trace.add(what + " to " + end.index());
        asked.add(new Asked(completion, ends));
    }

    /** Never below a snapshot: what it holds is committed. */
    private void truncate() {
        LogPoint held = taking;
        int kept = records.size() - random.nextInt(records.size() + 1);
        if (held != null && snapshot.index() + kept < held.index()) {
            return;
        }
        meet(DiskCoincidence.TRUNCATION_ON_FULL_DISK, full);
        meet(DiskCoincidence.TRUNCATION_DURING_SNAPSHOT, taking != null);
        meet(DiskCoincidence.TRUNCATION_BEYOND_AN_INDEX_ENTRY, records.size() - kept > DiskCoincidence.INDEX_STRIDE);
        records = new ArrayList<>(records.subList(0, kept));
        end = kept == 0 ? snapshot : records.get(kept - 1).point();
        ask("truncate", StorageCompletion.Truncated.class, List.of(end));
        store.truncate(1, end.index());
    }

    /** Begins a snapshot or passes its next part. */
    private void writeSnapshot() {
        if (taking == null && !records.isEmpty()) {
            taking = records.get(random.nextInt(records.size())).point();
            segmentAtSnapshot = newestSegment();
            content.clear();
            overtaken = false;
            awaitsPart = true;
        }
        if (awaitsPart) {
            passPart(random.nextBoolean());
        }
    }

    private void passPart(boolean isLast) {
        LogPoint point = Objects.requireNonNull(taking);
        List<byte[]> part = List.of(chunk(3_000), chunk(100));
        content.addAll(part);
        awaitsPart = false;
        trace.add((isLast ? "snapshot " : "part of snapshot ") + point.index());
        if (isLast) {
            store.keepSnapshot(point, 77, snapshot.index(), part);
        } else {
            store.addToSnapshot(point, 77, part);
        }
    }

    private byte[] chunk(int maxBytes) {
        byte[] chunk = new byte[1 + random.nextInt(maxBytes)];
        random.nextBytes(chunk);
        return chunk;
    }

    private String newestSegment() {
        return disk.list().stream().filter(name -> name.startsWith("seg-")).reduce("", (a, b) -> b);
    }

    private void install() {
        end = new LogPoint(1, end.index() + 1 + random.nextInt(100), random.nextLong());
        records = new ArrayList<>();
        snapshot = end;
        ask("install", StorageCompletion.SnapshotInstalled.class, List.of(end));
        meet(DiskCoincidence.INSTALLATION_ON_FULL_DISK, full);
        meet(DiskCoincidence.INSTALLATION_DURING_SNAPSHOT, taking != null);
        overtaken = true;
        if (awaitsPart) {
            snapshotAbandoned();
        }
        store.install(
                1, new MemberStore.Received(end, 78, MembershipState.EMPTY, List.of(new byte[random.nextInt(3_000)])));
    }

    // ---- faults

    private void fillOrFreeDisk() {
        if (full) {
            makeRoom();
        } else {
            full = true;
            trace.add("disk full");
            disk.limitTo(disk.used() + random.nextInt(6_000));
        }
    }

    private void makeRoom() {
        full = false;
        disk.limitTo(Long.MAX_VALUE / 4);
    }

    private void failSoon() {
        if (random.nextInt(4) == 0) {
            faulty = true;
            int[] left = {1 + random.nextInt(8)};
            disk.failForceWhen(() -> --left[0] == 0);
        }
    }

    private void meet(DiskCoincidence coincidence, boolean now) {
        if (now) {
            met.add(coincidence);
        }
    }

    // ---- the storage's thread

    private void perform() throws InterruptedException {
        store.take(0);
        store.perform();
        DurableRecovery.Found open = found;
        meet(
                DiskCoincidence.DISK_FULL_BETWEEN_APPENDS,
                open != null
                        && store.waitsForRoom()
                        && open.storage().log().end().index() > durable.index());
    }

    private void workBeside() {
        if (!beside.isEmpty()) {
            beside.remove().run();
        }
    }

    private void work() throws InterruptedException {
        do {
            store.take(0);
            store.perform();
            workBeside();
        } while (failure == null && !closed && (store.take(0) || !beside.isEmpty()));
    }

    @Override
    public void begin(DurableStore begun) {}

    @Override
    public void offered() {}

    @Override
    public void beside(Runnable work) {
        beside.add(work);
    }

    @Override
    public void awaitBeside() {
        while (!beside.isEmpty()) {
            beside.remove().run();
        }
    }

    // ---- what the store reports

    @Override
    public void recovered(MemberStore.Recovered now) {
        LogPoint foundEnd = now.state().history().end();
        LogPoint foundSnapshot = now.state().snapshot();
        trace.add("recovered " + foundSnapshot.index() + " to " + foundEnd.index());
        boolean possible = foundEnd.equals(durable)
                || asked.stream().anyMatch(each -> each.ends().contains(foundEnd));
        require(possible, "the log ends at ", foundEnd, ", reported ", durable);
        LogPoint before = foundSnapshot;
        for (LogRecord record : now.records()) {
            require(record.prevHash() == before.hash() && record.index() == before.index() + 1, "a gap at ", before);
            before = record.point();
        }
        require(before.equals(foundEnd), "the records end at ", before);
        asked.clear();
        snapshotAbandoned();
        records = new ArrayList<>(now.records());
        snapshot = foundSnapshot;
        durable = foundEnd;
        end = foundEnd;
        durableSnapshot = foundSnapshot;
        base = now.state().history().base();
        snapshots = Math.min(LIMITS.snapshotsKept(), snapshotFiles());
        recovered = true;
        if (now.state().promise().epoch() == 0) {
            store.persistPromise(1, new EpochPromise(1, 2, 1, true));
        }
    }

    @Override
    public void completed(Event event) {
        if (event instanceof Event.SnapshotTaken taken) {
            require(taken.snapshot().equals(taking), "kept another snapshot: ", taken);
            meet(DiskCoincidence.NEW_SEGMENT_DURING_SNAPSHOT, !newestSegment().equals(segmentAtSnapshot));
            durableSnapshot = taken.snapshot();
            base = taken.base();
            snapshots = Math.min(LIMITS.snapshotsKept(), snapshots + 1);
            keptSnapshot(taken.snapshot());
        } else if (event instanceof StorageCompletion.Settled settled) {
            DurableState state = settled.state();
            require(
                    state.snapshot().equals(durableSnapshot)
                            && state.history().base().equals(base)
                            && state.history().end().equals(durable),
                    "settled with ",
                    state,
                    ", reported were ",
                    durableSnapshot,
                    " and ",
                    durable);
        } else if (event instanceof StorageCompletion.Appended appended) {
            while (!asked.isEmpty()
                    && asked.element().completion() == StorageCompletion.Appended.class
                    && asked.element().end().index() <= appended.lastIndex()) {
                durable = asked.remove().end();
            }
            require(durable.index() == appended.lastIndex(), "reported record ", appended.lastIndex());
        } else if (!(event instanceof StorageCompletion.PromisePersisted)) {
            Asked next = asked.remove();
            require(next.completion() == event.getClass(), event, " instead of ", next);
            durable = next.end();
            if (event instanceof StorageCompletion.SnapshotInstalled) {
                durableSnapshot = durable;
                base = durable;
                snapshots = 1;
            }
        }
    }

    private void keptSnapshot(LogPoint kept) {
        taking = null;
        Object[] written = content.toArray();
        store.readSnapshot(
                kept,
                0,
                Long.MAX_VALUE,
                read -> read.ifPresent(
                        part -> wrongContent |= !Arrays.deepEquals(part.chunks().toArray(), written)));
        if (kept.index() > snapshot.index()) {
            records = new ArrayList<>(records.subList((int) (kept.index() - snapshot.index()), records.size()));
            snapshot = kept;
        }
    }

    @Override
    public void snapshotPartWritten() {
        require(taking != null && !awaitsPart, "reported a part that it did not get");
        awaitsPart = true;
        if (overtaken) {
            // A member passes no more parts after an installation.
            snapshotAbandoned();
        }
    }

    @Override
    public void snapshotAbandoned() {
        taking = null;
        awaitsPart = false;
    }

    @Override
    public void failed(Throwable cause) {
        failure = cause;
        trace.add("failed: " + cause);
        if (!isPowerCut(cause)) {
            require(faulty, "failed without a fault: ", cause);
            Class<?> next = asked.isEmpty() ? null : asked.element().completion();
            meet(DiskCoincidence.FAILED_FSYNC_DURING_TRUNCATION, next == StorageCompletion.Truncated.class);
            meet(DiskCoincidence.FAILED_FSYNC_DURING_INSTALLATION, next == StorageCompletion.SnapshotInstalled.class);
        }
    }

    private static boolean isPowerCut(@Nullable Throwable cause) {
        return cause instanceof PowerCut || (cause != null && isPowerCut(cause.getCause()));
    }

    @Override
    public void closed() {
        closed = true;
    }

    /** Fails with the values and the trace. They become text only then, because most of the checks hold. */
    private void require(boolean holds, @Nullable Object... what) {
        if (!holds) {
            throw new AssertionError(Stream.of(what).map(String::valueOf).collect(Collectors.joining()) + "\n"
                    + String.join("\n", trace));
        }
    }
}
