package io.quorate.embedded.internal.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.embedded.internal.log.LogLimits;
import io.quorate.embedded.internal.log.MemberStorage;
import io.quorate.embedded.internal.log.disk.CorruptStorageException;
import io.quorate.embedded.internal.log.disk.Disk;
import io.quorate.embedded.internal.log.disk.SimulatedDisk;
import io.quorate.embedded.internal.zab.EpochPromise;
import io.quorate.embedded.internal.zab.Event;
import io.quorate.embedded.internal.zab.LogPoint;
import io.quorate.embedded.internal.zab.LogRecord;
import io.quorate.embedded.internal.zab.MemberList;
import io.quorate.embedded.internal.zab.MembershipState;
import io.quorate.embedded.internal.zab.RecordType;
import io.quorate.embedded.internal.zab.ZabConfig;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests single operations of a store, and that it releases its files after any failure. */
final class DurableStoreTest {

    private static final int OPERATIONS = 100;
    private static final int SEGMENT_BYTES = 128 << 10;

    @Test
    void closedStoreHoldsNoFileOpenWhicheverFsyncFailed() throws InterruptedException {
        assertThat(failures(SimulatedDisk::failForceWhen)).isGreaterThan(15);
    }

    @Test
    void closedStoreHoldsNoFileOpenWhicheverWriteFailed() throws InterruptedException {
        assertThat(failures(SimulatedDisk::failWriteWhen)).isGreaterThan(15);
    }

    /**
     * Lets each operation of a kind fail in turn, in a store that keeps a snapshot, installs another one and is closed.
     */
    private static int failures(BiConsumer<SimulatedDisk, BooleanSupplier> kind) throws InterruptedException {
        int failures = 0;
        for (int n = 1; n <= OPERATIONS; n++) {
            SimulatedDisk disk = new SimulatedDisk();
            int[] left = {n};
            kind.accept(disk, () -> --left[0] == 0);
            StoreIncarnation run = new StoreIncarnation(disk);
            run.live();
            failures += run.failure == null ? 0 : 1;
            assertThat(disk.openFiles())
                    .as("files open after failure %s: %s", n, run.failure)
                    .isZero();
            assertThat(disk.isLocked()).isFalse();
        }
        return failures;
    }

    /** A store that is worked by hand, from its opening to its end. */
    private static final class StoreIncarnation implements MemberStore.Listener, DurableStore.Runner {

        private final ArrayDeque<Runnable> beside = new ArrayDeque<>();
        private final List<LogRecord> records = new ArrayList<>();
        private final DurableStore store;
        private final EnsembleDirectory directory;
        private final List<Boolean> reported = new ArrayList<>();
        private final SimulatedDisk common;
        private @Nullable Throwable failure;
        private boolean lacksThreads;
        private int abandoned;

        StoreIncarnation(SimulatedDisk disk) {
            this(disk, new SimulatedDisk());
        }

        StoreIncarnation(SimulatedDisk disk, SimulatedDisk common) {
            this.common = common;
            this.directory = new EnsembleDirectory(disks(common, disk), 3, () -> new UUID(1, 2), () -> true);
            DurableRecovery recovery = new DurableRecovery(directory, 1, () -> 100, ZabConfig.NEWEST_FORMAT);
            this.store = new DurableStore(recovery, new DiskWatch(1, 1_000, () -> 0), this);
        }

        void live() throws InterruptedException {
            store.open(this);
            store.persistPromise(1, new EpochPromise(1, 2, 1, true));
            store.append(1, records(10));
            work();
            LogPoint end = records.get(9).point();
            store.addToSnapshot(end, 77, List.of(new byte[100_000]));
            work();
            if (abandoned == 0) {
                store.keepSnapshot(end, 77, 0, List.of(new byte[1_000]));
                work();
            }
            store.append(1, records(5));
            store.truncate(1, 12);
            store.install(
                    1,
                    new MemberStore.Received(
                            new LogPoint(1, 40, 123),
                            78,
                            MembershipState.EMPTY,
                            List.of(new byte[1_000], new byte[500])));
            work();
            store.close();
            work();
            assertThat(store.hasEnded()).isTrue();
        }

        private List<LogRecord> records(int count) {
            return records(count, 50);
        }

        private List<LogRecord> records(int count, int bytes) {
            int first = records.size();
            for (int i = 0; i < count; i++) {
                LogPoint before = records.isEmpty()
                        ? LogPoint.GENESIS
                        : records.get(records.size() - 1).point();
                records.add(new LogRecord(1, before.index() + 1, before.hash(), RecordType.TXN, new byte[bytes]));
            }
            return List.copyOf(records.subList(first, records.size()));
        }

        private void work() throws InterruptedException {
            while (store.take(0) || !beside.isEmpty()) {
                store.perform();
                if (!beside.isEmpty()) {
                    beside.remove().run();
                }
            }
        }

        @Override
        public void begin(DurableStore begun) {}

        @Override
        public void offered() {}

        @Override
        public void beforeReporting(boolean idle) {
            reported.add(idle);
        }

        @Override
        public void beside(Runnable work) {
            if (lacksThreads) {
                throw new OutOfMemoryError("unable to create native thread");
            }
            beside.add(work);
        }

        @Override
        public void awaitBeside() {
            while (!beside.isEmpty()) {
                beside.remove().run();
            }
        }

        @Override
        public void recovered(MemberStore.Recovered recovered) {}

        @Override
        public void completed(Event completion) {}

        @Override
        public void failed(Throwable cause) {
            failure = cause;
        }

        @Override
        public void snapshotPartWritten() {}

        @Override
        public void snapshotAbandoned() {
            abandoned++;
        }

        @Override
        public void closed() {}
    }

    /** Otherwise the member would wait for its storage for ever. */
    @Test
    void errorFailsTheStoreAndNotItsThread() throws InterruptedException {
        SimulatedDisk disk = new SimulatedDisk();
        StoreIncarnation run = new StoreIncarnation(disk);
        Error injected = new OutOfMemoryError("injected");
        run.store.open(run);
        run.store.readSnapshot(LogPoint.GENESIS, 0, 1, content -> {
            throw injected;
        });
        run.work();
        assertThat(run.failure).isSameAs(injected);
        run.store.close();
        run.work();
        assertThat(disk.isLocked()).isFalse();
    }

    private static StoreIncarnation withTenRecords(SimulatedDisk disk) throws InterruptedException {
        StoreIncarnation run = new StoreIncarnation(disk);
        run.store.open(run);
        run.store.persistPromise(1, new EpochPromise(1, 2, 1, true));
        run.store.append(1, run.records(10, 10_000));
        run.work();
        return run;
    }

    @Test
    void readsOnlyAsManyRecordsAsItMay() throws InterruptedException {
        StoreIncarnation run = withTenRecords(new SimulatedDisk());
        List<LogRecord> read = new ArrayList<>();

        run.store.readRecords(2, 10, 35_000, records -> read.addAll(records.orElseThrow()));
        run.work();

        assertThat(read).extracting(LogRecord::index).containsExactly(2L, 3L, 4L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void recordsThatAreGoneDoNotFailTheStore(boolean truncated) throws InterruptedException {
        StoreIncarnation run = withTenRecords(new SimulatedDisk());
        List<Optional<List<LogRecord>>> read = new ArrayList<>();
        if (truncated) {
            run.store.truncate(1, 9);
        } else {
            LogPoint point = new LogPoint(1, 40, 123);
            run.store.install(1, new MemberStore.Received(point, 78, MembershipState.EMPTY, List.of(new byte[100])));
        }

        run.store.readRecords(1, 10, 1, read::add);
        run.work();

        assertThat(run.failure).isNull();
        assertThat(read).containsExactly(Optional.empty());
    }

    /** A restart needs none of these records, but the leader offers them to its followers. */
    @Test
    void recordsBetweenTheBaseAndTheOnlySnapshotStay() throws InterruptedException {
        StoreIncarnation run = withTenRecords(new SimulatedDisk());
        run.store.append(1, run.records(40, 10_000));
        run.store.keepSnapshot(run.records.get(49).point(), 77, 20, List.of(new byte[100]));
        run.work();
        List<Boolean> found = new ArrayList<>();

        run.store.readRecords(1, 50, 1, records -> found.add(records.isPresent()));
        run.store.readRecords(21, 50, 1, records -> found.add(records.isPresent()));
        run.work();

        assertThat(found).containsExactly(false, true);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void closedStoreDeletesAnUnfinishedSnapshot(boolean partIsReported) throws InterruptedException {
        SimulatedDisk disk = new SimulatedDisk();
        StoreIncarnation run = withTenRecords(disk);
        run.store.addToSnapshot(run.records.get(9).point(), 77, List.of(new byte[100_000]));
        if (partIsReported) {
            run.work();
        }

        run.store.close();
        run.work();

        assertThat(disk.openFiles()).isZero();
        assertThat(disk.list()).noneMatch(name -> name.startsWith("snap-"));
    }

    private static StoreIncarnation filledByAnUnfinishedSnapshot(SimulatedDisk disk) throws InterruptedException {
        StoreIncarnation run = withTenRecords(disk);
        run.store.addToSnapshot(run.records.get(9).point(), 77, List.of(new byte[1 << 20]));
        run.work();
        disk.limitTo(disk.used());
        return run;
    }

    /**
     * The store does nothing else until the operation has found room, so it could never finish or abandon the snapshot.
     */
    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void operationWithoutRoomGetsThatOfAnUnfinishedSnapshot(boolean installs, boolean duringAPart)
            throws InterruptedException {
        SimulatedDisk disk = new SimulatedDisk();
        StoreIncarnation run = filledByAnUnfinishedSnapshot(disk);
        LogPoint point = run.records.get(9).point();
        if (duringAPart) {
            run.store.addToSnapshot(point, 77, List.of(new byte[1]));
        }

        if (installs) {
            LogPoint received = new LogPoint(1, 40, 123);
            run.store.install(
                    1, new MemberStore.Received(received, 78, MembershipState.EMPTY, List.of(new byte[100_000])));
        } else {
            run.store.append(1, run.records(10, 10_000));
        }
        run.work();
        run.store.perform();

        assertThat(run.store.waitsForRoom()).isFalse();
        assertThat(run.failure).isNull();
        assertThat(disk.list()).noneMatch(name -> name.endsWith(".tmp"));
    }

    @Test
    void discardedSnapshotIsAbandonedOnceAndCanBeginAgain() throws InterruptedException {
        SimulatedDisk disk = new SimulatedDisk();
        StoreIncarnation run = filledByAnUnfinishedSnapshot(disk);
        LogPoint point = run.records.get(9).point();
        run.store.append(1, run.records(10, 10_000));
        run.work();

        for (int attempt = 0; attempt < 2; attempt++) {
            assertThat(disk.list()).noneMatch(name -> name.startsWith("snap-"));
            run.store.keepSnapshot(point, 77, 0, List.of(new byte[100]));
            run.work();
            assertThat(run.abandoned).isEqualTo(1);
        }
        assertThat(disk.list()).contains("snap-000000000000000a");
    }

    @Test
    void damagedRecordFailsTheStoreAndIsNotDelivered() throws InterruptedException {
        SimulatedDisk disk = new SimulatedDisk();
        StoreIncarnation run = withTenRecords(disk);
        List<Optional<List<LogRecord>>> read = new ArrayList<>();
        disk.flip("seg-0000000000000001", 50_000, 1);

        run.store.readRecords(1, 10, Long.MAX_VALUE, read::add);
        run.work();

        assertThat(run.failure).isInstanceOf(CorruptStorageException.class);
        assertThat(read).isEmpty();
    }

    @Test
    void processThatCanStartNoThreadKeepsTheLogInsteadOfASnapshot() throws InterruptedException {
        StoreIncarnation run = new StoreIncarnation(new SimulatedDisk());
        run.lacksThreads = true;
        run.live();
        assertThat(run.failure).isNull();
        assertThat(run.abandoned).isEqualTo(1);
    }

    /** Otherwise a crash in between would let the member refuse the configuration of the present members. */
    @Test
    void changeOfTheMembersIsNotedBeforeItsRecordIsDurable() throws InterruptedException {
        SimulatedDisk disk = new SimulatedDisk();
        StoreIncarnation run = new StoreIncarnation(disk);
        run.store.open(run);
        run.store.persistPromise(1, new EpochPromise(1, 2, 1, true));
        run.work();
        assertThat(run.common.list()).doesNotContain("members-changed");
        disk.failForceWhen(() -> true);
        run.store.append(1, List.of(new LogRecord(1, 1, 0, RecordType.MEMBERS, new byte[0])));
        run.work();
        assertThat(run.failure).isNotNull();
        assertThat(run.common.list()).contains("members-changed");
    }

    /** Its configuration may still name itself only. */
    @Test
    void damagedMemberOfAGrownEnsembleDoesNotVote() throws IOException {
        SimulatedDisk common = new SimulatedDisk();
        SimulatedDisk disk = new SimulatedDisk();
        EnsembleDirectory directory = new EnsembleDirectory(disks(common, disk), 1, () -> new UUID(1, 2), () -> true);
        long[] time = new long[1];
        DurableRecovery recovery = new DurableRecovery(directory, 1, () -> ++time[0], ZabConfig.NEWEST_FORMAT);
        try (MemberStorage storage = recovery.open().storage()) {
            assertThat(storage.mayVote()).isTrue();
            directory.noteMembersChanged();
            storage.invalidate("the test says so");
        }
        try (MemberStorage storage = recovery.open().storage()) {
            assertThat(storage.mayVote()).isFalse();
        }
    }

    /** Changes the notes in the directory of an ensemble. */
    private interface Note {
        void in(EnsembleDirectory directory) throws IOException;
    }

    @Test
    void unforcedNoteIsDurableAfterARestartOrARetry() throws IOException {
        assertBecomesDurable(directory -> {}, EnsembleDirectory::noteMembersChanged);
        assertBecomesDurable(directory -> {}, directory -> directory.noteStarted(1));
        assertBecomesDurable(directory -> {}, directory -> directory.noteOnlyVoter(1, true));
        assertBecomesDurable(
                directory -> directory.noteOnlyVoter(1, true), directory -> directory.noteOnlyVoter(1, false));
    }

    private static void assertBecomesDurable(Note before, Note note) throws IOException {
        SimulatedDisk common = new SimulatedDisk();
        EnsembleDirectory directory = directory(common);
        before.in(directory);
        common.failForceWhen(() -> true);
        assertThatThrownBy(() -> note.in(directory)).isInstanceOf(IOException.class);

        SimulatedDisk restarted = common.afterProcessDeath();
        directory(restarted);
        assertNamesAreDurable(restarted);

        common.failForceWhen(() -> false);
        note.in(directory);
        assertNamesAreDurable(common);
    }

    private static void assertNamesAreDurable(SimulatedDisk disk) {
        for (long seed = 0; seed < 20; seed++) {
            assertThat(disk.afterPowerCut(seed).list()).isEqualTo(disk.list());
        }
    }

    private static EnsembleDirectory directory(SimulatedDisk common) throws IOException {
        EnsembleDirectory directory =
                new EnsembleDirectory(disks(common, new SimulatedDisk()), 1, () -> new UUID(1, 2), () -> true);
        directory.open();
        return directory;
    }

    /** No other member could let it vote again. */
    @Test
    void damagedFilesOfTheLastVoterAreNotSetAside() throws IOException, InterruptedException {
        SimulatedDisk disk = new SimulatedDisk();
        StoreIncarnation run = new StoreIncarnation(disk);
        run.store.open(run);
        run.store.persistPromise(1, new EpochPromise(1, 2, 1, true));
        List<LogRecord> two = members(LogPoint.GENESIS, 1, 2);
        run.store.append(1, two);
        run.work();
        assertThat(run.common.list()).doesNotContain("votes-alone-1");
        run.store.append(1, members(two.get(two.size() - 1).point(), 1));
        run.work();
        assertThat(run.common.list()).contains("votes-alone-1");
        run.store.invalidate("the test says so");
        run.store.close();
        run.work();
        run.directory.close();
        StoreIncarnation next = new StoreIncarnation(disk, run.common);
        next.store.open(next);
        next.work();
        assertThat(next.failure).hasMessageContaining("No other member has a copy");
    }

    /** A member that copies the log gets many records at once. */
    @Test
    void newestListDecidesWhetherThereIsOneVoter() throws InterruptedException {
        StoreIncarnation run = new StoreIncarnation(new SimulatedDisk());
        run.store.open(run);
        run.store.persistPromise(1, new EpochPromise(1, 2, 1, true));
        List<LogRecord> alone = members(LogPoint.GENESIS, 1);
        run.store.append(1, alone);
        run.store.append(1, members(alone.get(alone.size() - 1).point(), 1, 2));
        run.work();
        assertThat(run.common.list()).doesNotContain("votes-alone-1");
    }

    private static List<LogRecord> members(LogPoint before, Integer... voters) {
        byte[] payload = MemberList.of(List.of(voters)).text().getBytes(StandardCharsets.UTF_16BE);
        return List.of(new LogRecord(1, before.index() + 1, before.hash(), RecordType.MEMBERS, payload));
    }

    private static EnsembleDisks disks(SimulatedDisk common, SimulatedDisk disk) {
        return new EnsembleDisks() {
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
                return new LogLimits(SEGMENT_BYTES, SEGMENT_BYTES, SEGMENT_BYTES / 2, 3, 0);
            }
        };
    }

    @Test
    void storageReportsThatItIsIdleBeforeItsDurableRecords() throws InterruptedException {
        StoreIncarnation run = new StoreIncarnation(new SimulatedDisk());
        run.store.open(run);
        run.work();
        run.store.persistPromise(1, new EpochPromise(1, 2, 1, true));
        run.store.append(1, run.records(10));
        run.work();
        run.store.append(1, run.records(5));
        run.store.truncate(1, 12);
        run.work();
        run.store.close();
        run.work();

        assertThat(run.reported).containsExactly(true, false);
    }
}
