package io.quorate.embedded.internal.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.embedded.internal.log.RecoveryReport.Outcome;
import io.quorate.embedded.internal.log.disk.CorruptStorageException;
import io.quorate.embedded.internal.log.disk.Names;
import io.quorate.embedded.internal.log.disk.PowerCut;
import io.quorate.embedded.internal.log.disk.Sectors;
import io.quorate.embedded.internal.log.disk.SimulatedDisk;
import io.quorate.embedded.internal.log.disk.StorageFailedException;
import io.quorate.embedded.internal.log.snapshot.SnapshotFileWriter;
import io.quorate.embedded.internal.log.snapshot.SnapshotInfo;
import io.quorate.embedded.internal.zab.EpochPromise;
import io.quorate.embedded.internal.zab.LogPoint;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Situations in which other systems have lost data. */
class ScenarioTest {
    private static final int POWER_CUTS = 12;

    private static MemberStorage written(SimulatedDisk disk, int records, int length) {
        MemberStorage storage = Given.open(disk);
        Given.write(storage, 1, records, length);
        return storage;
    }

    /** Recovers the disk after many different outcomes of a power failure. */
    private static void assertAfterAnyPowerCut(SimulatedDisk disk, long firstEnd, long lastEnd) {
        for (long seed = 0; seed < POWER_CUTS; seed++) {
            MemberStorage after = Given.open(disk.afterPowerCut(seed));
            assertThat(after.report().damage()).isNull();
            assertThat(after.log().durable().index()).isBetween(firstEnd, lastEnd);
        }
    }

    /** No record that sync returned is lost. */
    @Test
    void syncedRecordsSurviveAPowerFailure() {
        SimulatedDisk disk = new SimulatedDisk();
        written(disk, 40, 100);
        assertAfterAnyPowerCut(disk, 40, 40);
    }

    /** A truncation below a snapshot would leave a new snapshot with an old log. */
    @Test
    void truncationBelowASnapshotIsRefused() throws IOException {
        SimulatedDisk disk = new SimulatedDisk();
        MemberStorage storage = written(disk, 5, 10);
        Given.takeSnapshot(storage, 5);
        long effects = disk.effects();
        assertThatThrownBy(() -> storage.truncate(3)).isInstanceOf(TruncationRefusedException.class);
        assertThat(disk.effects()).isEqualTo(effects);
        assertThat(storage.log().durable().index()).isEqualTo(5);
    }

    /** A power failure interrupts the installation of a received snapshot. */
    @Test
    void aReceivedSnapshotReplacesTheLogAtomically() throws IOException {
        for (long effect = 1; effect < 40; effect++) {
            SimulatedDisk disk = new SimulatedDisk();
            MemberStorage storage = written(disk, 30, 200);
            SnapshotInfo received = new SnapshotInfo(new LogPoint(1, 100, 4711), 1);
            SnapshotFileWriter writer = storage.beginReceiving(received);
            writer.write(Given.stateAt(100));
            writer.finish();
            disk.cutPowerAtEffect(effect);
            try {
                storage.install(writer);
            } catch (PowerCut e) {
                // The power failed, as intended.
            }
            MemberStorage after = Given.open(disk.afterPowerCut(effect));
            assertThat(after.report().damage()).isNull();
            if (after.newestSnapshot().isEmpty()) {
                assertThat(Given.all(after.log())).hasSize(30);
            } else {
                assertThat(after.log().durable()).isEqualTo(received.point());
            }
        }
    }

    /** The log may contain an epoch that the meta value does not have yet. */
    @Test
    void aLogNewerThanTheAcceptedEpochIsRepairedAutomatically() {
        SimulatedDisk disk = new SimulatedDisk();
        MemberStorage storage = written(disk, 3, 10);
        byte[] old = disk.content(Names.META_A);
        LogPoint end = Given.write(storage, 2, 3, 10);
        disk.put(Names.META_A, old);
        disk.put(Names.META_B, old);
        MemberStorage after = MemberStorage.open(disk.afterProcessDeath(), Given.singleMember());
        assertThat(after.log().durable()).isEqualTo(end);
        assertThat(after.promise()).isEqualTo(new EpochPromise(2, 0, 0, true));
    }

    /** A failed fsync stops the storage for good. */
    @Test
    void aFailedFsyncIsNeverRetried() {
        SimulatedDisk disk = new SimulatedDisk();
        MemberStorage storage = written(disk, 3, 10);
        storage.log().append(Given.next(storage.log(), 1, Given.bodies(2, 10)));
        boolean[] once = {true};
        disk.failForceWhen(() -> {
            boolean fails = once[0];
            once[0] = false;
            return fails;
        });
        assertThatThrownBy(() -> storage.log().sync()).isInstanceOf(StorageFailedException.class);
        assertThatThrownBy(() -> storage.log().sync()).isInstanceOf(StorageFailedException.class);
        assertThatThrownBy(() -> storage.accept(Given.promise(9))).isInstanceOf(StorageFailedException.class);
        storage.close();
        assertAfterAnyPowerCut(disk, 3, 5);
    }

    /** After a failed fsync, the page cache contains data that the disk lacks. Recovery must write it again. */
    @Test
    void recoveryRewritesTheDataThatItReliesOn() {
        SimulatedDisk disk = new SimulatedDisk();
        MemberStorage storage = written(disk, 3, 10);
        storage.log().append(Given.next(storage.log(), 1, Given.bodies(2, 600)));
        disk.failForceWhen(() -> true);
        assertThatThrownBy(() -> storage.log().sync()).isInstanceOf(StorageFailedException.class);
        SimulatedDisk sameCache = disk.afterProcessDeath();
        MemberStorage again = Given.open(sameCache);
        assertThat(again.log().durable().index()).isEqualTo(5);
        assertAfterAnyPowerCut(sameCache, 5, 5);
    }

    /** The storage never serves a stale or changed part of the log. */
    @Test
    void aDamagedRecordIsNeverServed() {
        SimulatedDisk disk = new SimulatedDisk();
        MemberStorage storage = written(disk, 10, 100);
        disk.flip(Names.segment(1), Sectors.SIZE + 3 * LogRecordCodec.sizeOf(100) + 80, 1);
        assertThatThrownBy(() -> storage.log().read(1, 10, Long.MAX_VALUE)).isInstanceOf(CorruptStorageException.class);
        assertThatThrownBy(() -> storage.log().append(List.of())).isInstanceOf(StorageFailedException.class);
        assertThat(Given.open(disk.afterProcessDeath()).report().outcome()).isEqualTo(Outcome.QUARANTINED);
    }

    /** A block in the wrong position is intact, but does not belong to the log there. */
    @Test
    void aMisdirectedWriteIsDetected() {
        SimulatedDisk disk = new SimulatedDisk();
        MemberStorage storage = Given.open(disk);
        Given.write(storage, 1, 12, 512 - LogRecordCodec.sizeOf(0));
        byte[] content = disk.content(Names.segment(1));
        byte[] sector = Arrays.copyOfRange(content, 4 * 512, 5 * 512);
        disk.overwrite(Names.segment(1), 3 * 512, sector);
        assertThat(Given.open(disk.afterProcessDeath()).report().outcome()).isEqualTo(Outcome.QUARANTINED);
    }

    /** The log refuses a record that it could not read again. */
    @Test
    void aRecordLongerThanTheReadLimitIsRefused() {
        SimulatedDisk disk = new SimulatedDisk();
        MemberStorage storage = written(disk, 1, Given.SMALL.maxBodyBytes());
        assertThatThrownBy(() ->
                        storage.log().append(Given.next(storage.log(), 1, new byte[Given.SMALL.maxBodyBytes() + 1])))
                .isInstanceOf(IllegalArgumentException.class);
        Given.write(storage, 1, 1, 10);
        storage.close();
        assertThat(Given.all(Given.open(disk).log())).hasSize(2);
    }

    /** A crash at any time while a segment is created. */
    @Test
    void aCrashWhileASegmentIsCreatedIsHarmless() {
        for (long effect = 1; effect < 12; effect++) {
            SimulatedDisk disk = new SimulatedDisk();
            MemberStorage storage = written(disk, 10, 300);
            storage.log().append(Given.next(storage.log(), 1, Given.bodies(1, 4000)));
            disk.cutPowerAtEffect(effect);
            try {
                storage.log().sync();
            } catch (PowerCut e) {
                // The power failed, as intended.
            }
            assertAfterAnyPowerCut(disk, 10, 11);
        }
    }

    /** Removed records do not return. */
    @Test
    void truncatedRecordsNeverReturn() {
        SimulatedDisk disk = new SimulatedDisk();
        MemberStorage storage = written(disk, 9, 200);
        assertThat(storage.truncate(4).index()).isEqualTo(4);
        assertAfterAnyPowerCut(disk, 4, 4);
        Given.accept(storage, 2);
        storage.log().append(Given.next(storage.log(), 2, Given.bodies(1, 10)));
        storage.log().sync();
        assertAfterAnyPowerCut(disk, 5, 5);
    }

    /** The next start completes an interrupted truncation. */
    @Test
    void anInterruptedTruncationIsCompletedAutomatically() {
        for (long effect = 1; effect < 20; effect++) {
            SimulatedDisk disk = new SimulatedDisk();
            MemberStorage storage = written(disk, 5, 200);
            for (int i = 0; i < 4; i++) {
                Given.write(storage, 1, 1, 200);
            }
            disk.cutPowerAtEffect(effect);
            try {
                storage.truncate(4);
            } catch (PowerCut e) {
                // The power failed, as intended.
            }
            assertAfterAnyPowerCut(disk, 4, 9);
        }
    }

    /** A page of zeros in an older segment is not the end of the log. */
    @Test
    void aZeroPageInsideTheLogIsDamage() {
        SimulatedDisk disk = new SimulatedDisk();
        MemberStorage storage = written(disk, 4, 300);
        Given.write(storage, 1, 1, 300);
        Given.write(storage, 1, 1, 300);
        disk.overwrite(Names.segment(1), 1024, new byte[1024]);
        assertThat(Given.open(disk.afterProcessDeath()).report().outcome()).isEqualTo(Outcome.QUARANTINED);
    }

    /** A wrong checksum without a missing sector is damage, even at the end of the log. */
    @Test
    void aChangedLastRecordIsNotATornWrite() {
        SimulatedDisk disk = new SimulatedDisk();
        written(disk, 3, 700);
        disk.flip(Names.segment(1), Sectors.SIZE + 2 * LogRecordCodec.sizeOf(700) + 300, 1);
        assertThat(Given.open(disk.afterProcessDeath()).report().outcome()).isEqualTo(Outcome.QUARANTINED);
    }

    /** Files keep their names. */
    @Test
    void segmentsAndSnapshotsKeepTheirNames() throws IOException {
        SimulatedDisk disk = new SimulatedDisk();
        MemberStorage storage = written(disk, 40, 300);
        Given.takeSnapshot(storage, 40);
        for (long seed = 0; seed < POWER_CUTS; seed++) {
            MemberStorage after = Given.open(disk.afterPowerCut(seed));
            assertThat(after.report().damage()).isNull();
            assertThat(after.log().durable().index()).isEqualTo(40);
            assertThat(after.newestSnapshot()).map(SnapshotInfo::lastIndex).contains(40L);
        }
    }

    /** A crash interrupts a truncation across segments. */
    @Test
    void aTruncationAcrossSegmentsIsCompletedAutomatically() {
        for (long effect = 1; effect < 25; effect++) {
            SimulatedDisk disk = new SimulatedDisk();
            MemberStorage storage = written(disk, 40, 300);
            disk.cutPowerAtEffect(effect);
            try {
                storage.truncate(5);
            } catch (PowerCut e) {
                // The power failed, as intended.
            }
            for (long seed = 0; seed < POWER_CUTS; seed++) {
                MemberStorage after = Given.open(disk.afterPowerCut(seed));
                assertThat(after.report().damage()).isNull();
                assertThat(after.log().durable().index()).isIn(5L, 40L);
                Given.write(after, 1, 1, 10);
            }
        }
    }

    /** After a crash, the promised epoch is the old or the new one. */
    @Test
    void thePromisedEpochIsNeverLost() {
        for (long effect = 1; effect < 8; effect++) {
            SimulatedDisk disk = new SimulatedDisk();
            MemberStorage storage = Given.open(disk);
            storage.accept(Given.promise(7));
            disk.cutPowerAtEffect(effect);
            try {
                storage.accept(Given.promise(8));
            } catch (PowerCut e) {
                // The power failed, as intended.
            }
            for (long seed = 0; seed < POWER_CUTS; seed++) {
                MemberStorage after = Given.open(disk.afterPowerCut(seed));
                assertThat(after.report().damage()).isNull();
                assertThat(after.meta().acceptedEpoch()).isIn(7L, 8L);
            }
        }
    }

    /** The log contains all records after the oldest snapshot. */
    @Test
    void theLogContinuesEverySnapshot() throws IOException {
        SimulatedDisk disk = new SimulatedDisk();
        MemberStorage storage = Given.open(disk);
        for (int i = 1; i <= 4; i++) {
            Given.write(storage, 1, 30, 300);
            Given.takeSnapshot(storage, i * 30L);
        }
        storage.snapshots().forEach(storage::verify);
        storage.purge(Long.MAX_VALUE);
        disk.flip(Names.snapshot(120), 600, 1);
        MemberStorage after = Given.open(disk.afterProcessDeath());
        assertThat(after.report().damage()).isNull();
        assertThat(after.newestSnapshot()).map(SnapshotInfo::lastIndex).contains(90L);
        assertThat(after.log().durable().index()).isEqualTo(120);
    }
}
