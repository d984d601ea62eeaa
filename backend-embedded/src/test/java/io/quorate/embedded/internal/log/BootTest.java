package io.quorate.embedded.internal.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorate.embedded.internal.log.RecoveryReport.Outcome;
import io.quorate.embedded.internal.log.disk.CorruptStorageException;
import io.quorate.embedded.internal.log.disk.DataDirLostException;
import io.quorate.embedded.internal.log.disk.DirectoryContent;
import io.quorate.embedded.internal.log.disk.EnsembleMismatchException;
import io.quorate.embedded.internal.log.disk.Identity;
import io.quorate.embedded.internal.log.disk.Names;
import io.quorate.embedded.internal.log.disk.PowerCut;
import io.quorate.embedded.internal.log.disk.Sectors;
import io.quorate.embedded.internal.log.disk.SimulatedDisk;
import io.quorate.embedded.internal.log.disk.StorageFailedException;
import io.quorate.embedded.internal.log.snapshot.SnapshotInfo;
import io.quorate.embedded.internal.zab.LogPoint;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The start of a member with different contents of its data directory. */
class BootTest {
    private final SimulatedDisk disk = new SimulatedDisk();

    private MemberStorage written(int records, int length) {
        MemberStorage storage = Given.open(disk);
        Given.write(storage, 1, records, length);
        return storage;
    }

    /**
     * Asserts that a member of a cluster sets the files aside and starts empty, and that a single member refuses and
     * changes nothing.
     */
    private void assertDamage(String file, long index) throws IOException {
        SimulatedDisk single = disk.afterProcessDeath();
        List<String> names = single.list();
        CorruptStorageException refused = catchThrowableOfType(
                CorruptStorageException.class, () -> MemberStorage.open(single, Given.singleMember()));
        assertThat(refused)
                .hasMessageStartingWith("corrupt storage: " + file + " at byte ")
                .hasMessageContaining(", record " + index + ": ")
                .hasMessageContaining("quorate log salvage simulated");
        assertThat(single.list()).isEqualTo(names);

        SimulatedDisk cluster = disk.afterProcessDeath();
        StorageConfig later = new StorageConfig(Given.CLUSTER, 1, false, true, () -> 200, Given.SMALL);
        MemberStorage quarantined = MemberStorage.open(cluster, later);
        assertThat(quarantined.report().outcome()).isEqualTo(Outcome.QUARANTINED);
        assertThat(quarantined.report().damage()).hasMessageContaining(file);
        assertThat(quarantined.mayVote()).isFalse();
        assertThat(quarantined.log().durable()).isEqualTo(LogPoint.GENESIS);
        assertThat(quarantined.meta().identity().incarnation()).isEqualTo(200);
        assertThat(cluster.list()).anyMatch(name -> name.startsWith(Names.ASIDE));
        quarantined.close();
        assertThat(Given.open(cluster).mayVote()).as("after another restart").isFalse();
    }

    @Test
    void anEmptyDirectoryOfABootstrappingMemberBecomesAVoter() {
        MemberStorage storage = Given.open(disk);
        assertThat(storage.report().outcome()).isEqualTo(Outcome.CREATED);
        assertThat(storage.mayVote()).isTrue();
        assertThat(storage.meta().identity()).isEqualTo(new Identity(Given.CLUSTER, 1, 100));
    }

    @Test
    void anEmptyDirectoryWithoutBootstrapDoesNotVoteUntilResynchronized() {
        StorageConfig config = new StorageConfig(Given.CLUSTER, 1, false, false, () -> 100, Given.SMALL);
        MemberStorage storage = MemberStorage.open(disk, config);
        assertThat(storage.mayVote()).isFalse();
        storage.close();
        storage = MemberStorage.open(disk, config);
        assertThat(storage.mayVote()).isFalse();
        storage.markResynchronized();
        storage.close();
        assertThat(MemberStorage.open(disk, config).mayVote()).isTrue();
    }

    @Test
    void invalidatedFilesAreSetAsideOnce() throws IOException {
        MemberStorage storage = written(3, 10);
        storage.invalidate("the state was another one");
        storage.close();
        StorageConfig later = new StorageConfig(Given.CLUSTER, 1, false, false, () -> 200, Given.SMALL);
        MemberStorage after = MemberStorage.open(disk, later);
        assertThat(after.report().outcome()).isEqualTo(Outcome.QUARANTINED);
        assertThat(after.report().damage()).hasMessageContaining("the state was another one");
        assertThat(after.mayVote()).isFalse();
        assertThat(disk.list()).anyMatch(name -> name.startsWith(Names.ASIDE)).doesNotContain(Names.INVALIDATED);
        after.close();
        assertThat(MemberStorage.open(disk, later).report().outcome()).isEqualTo(Outcome.CLEAN);
    }

    @Test
    void invalidatedSingleMemberStartsAfterASalvage() throws IOException {
        MemberStorage storage = written(3, 10);
        storage.invalidate("the state was another one");
        storage.close();
        assertThatThrownBy(() -> MemberStorage.open(disk, Given.singleMember()))
                .isInstanceOf(CorruptStorageException.class)
                .hasMessageContaining("quorate log salvage");
        new Salvage(disk, Given.SMALL).run(() -> 300);
        MemberStorage salvaged = MemberStorage.open(disk, Given.singleMember());
        assertThat(salvaged.meta().votingStatus()).isEqualTo(VotingStatus.SALVAGED);
        assertThat(salvaged.log().durable().index()).isEqualTo(3);
    }

    @Test
    void aSingleMemberWithLostDataRefusesToStart() {
        StorageConfig config = new StorageConfig(Given.CLUSTER, 1, true, false, () -> 100, Given.SMALL);
        assertThatThrownBy(() -> MemberStorage.open(disk, config))
                .isInstanceOf(DataDirLostException.class)
                .hasMessageContaining("restore the directory");
        assertThat(disk.list()).isEmpty();
    }

    @Test
    void theDirectoryOfAnotherClusterOrMemberIsRefusedAndNotChanged() {
        written(3, 10).close();
        List<String> names = disk.list();
        for (StorageConfig other : List.of(
                new StorageConfig(new UUID(1, 1), 1, false, true, () -> 100, Given.SMALL),
                new StorageConfig(Given.CLUSTER, 2, false, true, () -> 100, Given.SMALL))) {
            assertThatThrownBy(() -> MemberStorage.open(disk, other))
                    .isInstanceOf(EnsembleMismatchException.class)
                    .hasMessageContaining("point the member at its own directory");
            assertThat(disk.list()).isEqualTo(names);
        }
        Given.open(disk);
    }

    @Test
    void filesOfAnotherIncarnationAreRefused() {
        written(3, 10).close();
        SimulatedDisk replaced = new SimulatedDisk();
        MemberStorage.open(replaced, new StorageConfig(Given.CLUSTER, 1, false, true, () -> 200, Given.SMALL))
                .close();
        replaced.put(Names.segment(1), disk.content(Names.segment(1)));
        assertThatThrownBy(() -> Given.open(replaced))
                .isInstanceOf(EnsembleMismatchException.class)
                .hasMessageContaining("incarnation");
    }

    @Test
    void aTornTailIsRemovedAutomatically() {
        MemberStorage storage = written(3, 100);
        storage.log().append(Given.next(storage.log(), 1, Given.bodies(1, 1500)));
        storage.log().sync();
        disk.overwrite(Names.segment(1), 2048, new byte[512]);
        SimulatedDisk after = disk.afterProcessDeath();
        MemberStorage recovered = MemberStorage.open(after, Given.singleMember());
        assertThat(recovered.report().outcome()).isEqualTo(Outcome.REPAIRED);
        assertThat(recovered.report().repairs()).anyMatch(repair -> repair.contains("torn write after record 3"));
        assertThat(recovered.log().durable().index()).isEqualTo(3);
        recovered.close();
        assertThat(MemberStorage.open(after, Given.singleMember()).report().outcome())
                .isEqualTo(Outcome.CLEAN);
    }

    @Test
    void aChangedByteInTheLastRecordIsDamage() throws IOException {
        written(3, 100);
        int offset = Sectors.SIZE + 2 * LogRecordCodec.sizeOf(100) + 60;
        disk.flip(Names.segment(1), offset, 4);
        assertDamage(Names.segment(1), 3);
    }

    @Test
    void aChangedByteInTheLastRecordOfZerosIsDamage() throws IOException {
        MemberStorage storage = written(1, 10);
        storage.log().append(Given.next(storage.log(), 1, new byte[2500]));
        storage.log().sync();
        disk.flip(Names.segment(1), 700, 1);
        assertDamage(Names.segment(1), 2);
    }

    @Test
    void aTornBatchIsRemovedEvenIfItsLastRecordSurvived() {
        MemberStorage storage = written(1, 10);
        storage.log().append(Given.next(storage.log(), 1, Given.bodies(4, 600)));
        storage.log().sync();
        disk.overwrite(Names.segment(1), 1024, new byte[512]);
        MemberStorage recovered = MemberStorage.open(disk.afterProcessDeath(), Given.singleMember());
        assertThat(recovered.report().outcome()).isEqualTo(Outcome.REPAIRED);
        assertThat(recovered.log().durable().index()).isEqualTo(1);
    }

    @Test
    void aZeroPageBeforeLaterDurableRecordsIsDamage() throws IOException {
        MemberStorage storage = written(4, 300);
        Given.write(storage, 1, 2, 300);
        disk.overwrite(Names.segment(1), 1024, new byte[512]);
        assertDamage(Names.segment(1), 2);
    }

    @Test
    void aMissingMiddleSegmentIsDamage() throws IOException {
        written(40, 300);
        List<String> segments = disk.list().stream().filter(Names::isSegment).toList();
        disk.lose(segments.get(1));
        assertDamage(segments.get(0), Names.indexIn(segments.get(1)));
    }

    @Test
    void aSegmentUnderTheNameOfAnotherIsDamage() throws IOException {
        written(40, 300);
        List<String> segments = disk.list().stream().filter(Names::isSegment).toList();
        disk.put(segments.get(1), disk.content(segments.get(2)));

        assertDamage(segments.get(1), Names.indexIn(segments.get(1)));
    }

    @Test
    void aMiddleSegmentWithoutAHeaderIsDamage() throws IOException {
        written(40, 300);
        String middle = disk.list().stream().filter(Names::isSegment).toList().get(1);
        disk.put(middle, new byte[4096]);
        assertDamage(middle, Names.indexIn(middle));
    }

    @Test
    void aBlankLastSegmentIsDamage() throws IOException {
        written(3, 10);
        for (int length : new int[] {0, 100, 2048}) {
            disk.put(Names.segment(4), new byte[length]);
            assertDamage(Names.segment(4), 4);
        }
    }

    /** The process may lack the permission, or a file descriptor. */
    @Test
    void aFileThatCannotBeOpenedIsNoDamage() throws IOException {
        written(60, 200).close();
        for (String name : disk.list()) {
            SimulatedDisk closed = disk.afterProcessDeath();
            closed.refuseToOpen(name);
            assertThatThrownBy(() -> Given.open(closed))
                    .isInstanceOf(StorageFailedException.class)
                    .hasMessageContaining(name);
            assertThat(closed.list()).isEqualTo(disk.list());
        }
    }

    @Test
    void aSalvageFailsIfAFileCannotBeOpened() throws IOException {
        Given.takeSnapshot(written(60, 200), 20);
        for (String name : disk.list()) {
            SimulatedDisk closed = disk.afterProcessDeath();
            closed.refuseToOpen(name);
            assertThatThrownBy(() -> new Salvage(closed, Given.SMALL).run(() -> 300))
                    .isInstanceOf(AccessDeniedException.class)
                    .hasMessageContaining(name);
            assertThat(closed.list()).isEqualTo(disk.list());
        }
    }

    @Test
    void aLastSegmentWithADamagedHeaderIsDamage() throws IOException {
        written(20, 300);
        String last = disk.list().stream()
                .filter(Names::isSegment)
                .reduce((a, b) -> b)
                .orElseThrow();
        disk.flip(last, 45, 1);
        assertDamage(last, Names.indexIn(last));
    }

    /** An index is positive, so no member has written these files. */
    @Test
    void aFileWhoseNameHasNoPossibleIndexIsIgnored() throws IOException {
        written(3, 10).close();
        List<String> foreign = List.of("seg-8000000000000000", "seg-ffffffffffffffff", "snap-ffffffffffffffff");
        foreign.forEach(name -> disk.put(name, new byte[700]));
        MemberStorage storage = Given.open(disk);
        assertThat(storage.report().outcome()).isEqualTo(Outcome.CLEAN);
        storage.close();
        assertThat(new Salvage(disk, Given.SMALL).run(() -> 300).end().index()).isEqualTo(3);
        assertThat(disk.list()).containsAll(foreign);
        assertThat(DirectoryContent.of(foreign)).isEqualTo(DirectoryContent.FOREIGN);
    }

    @Test
    void anUnfinishedSegmentIsDeleted() {
        written(3, 10).close();
        disk.put(Names.segment(4) + Names.TMP, new byte[700]);
        MemberStorage recovered = Given.open(disk);
        assertThat(recovered.report().outcome()).isEqualTo(Outcome.CLEAN);
        assertThat(disk.list()).noneMatch(name -> name.endsWith(Names.TMP));
    }

    @Test
    void aLogWithoutItsFirstRecordNeedsASnapshot() throws IOException {
        MemberStorage storage = written(40, 300);
        Given.takeSnapshot(storage, 40);
        storage.verify(storage.newestSnapshot().orElseThrow());
        storage.purge(Long.MAX_VALUE);
        long first = storage.log().firstIndex();
        assertThat(first).isGreaterThan(1);
        disk.lose(Names.snapshot(40));
        assertDamage(Names.segment(first), 1);
    }

    @Test
    void aDamagedNewestSnapshotIsSetAsideIfAnOlderOneSuffices() throws IOException {
        MemberStorage storage = written(10, 100);
        Given.takeSnapshot(storage, 5);
        Given.takeSnapshot(storage, 10);
        disk.flip(Names.snapshot(10), 600, 1);
        MemberStorage recovered = Given.open(disk.afterProcessDeath());
        assertThat(recovered.report().outcome()).isEqualTo(Outcome.REPAIRED);
        assertThat(recovered.newestSnapshot()).map(SnapshotInfo::lastIndex).contains(5L);
        assertThat(recovered.log().durable().index()).isEqualTo(10);
    }

    @Test
    void damageOfAllSnapshotsIsHarmlessOnlyWithACompleteLog() throws IOException {
        MemberStorage storage = written(30, 300);
        Given.takeSnapshot(storage, 20);
        Given.takeSnapshot(storage, 30);
        disk.flip(Names.snapshot(20), 600, 1);
        disk.flip(Names.snapshot(30), 600, 1);
        assertThat(Given.open(disk.afterProcessDeath()).newestSnapshot()).isEmpty();
        disk.lose(Names.segment(1));
        String next = disk.list().stream().filter(Names::isSegment).findFirst().orElseThrow();
        assertDamage(next, 1);
    }

    @Test
    void aSnapshotAheadOfTheLogIsDamage() throws IOException {
        MemberStorage storage = written(3, 10);
        byte[] shorter = disk.content(Names.segment(1));
        Given.write(storage, 1, 3, 10);
        Given.takeSnapshot(storage, 6);
        disk.put(Names.segment(1), shorter);
        assertDamage(Names.segment(1), 4);
    }

    @Test
    void damagedMetaSlotIsRestoredFromTheOther() {
        MemberStorage storage = written(3, 10);
        storage.accept(Given.promise(9));
        for (String slot : List.of(Names.META_A, Names.META_B)) {
            SimulatedDisk damaged = disk.afterProcessDeath();
            damaged.flip(slot, 80, 1);
            MemberStorage recovered = Given.open(damaged);
            assertThat(recovered.report().outcome()).isEqualTo(Outcome.REPAIRED);
            assertThat(recovered.promise()).isEqualTo(Given.promise(9));
            recovered.close();
            assertThat(damaged.content(Names.META_A)).isEqualTo(damaged.content(Names.META_B));
        }
    }

    @Test
    void anOldMetaSlotNeverRevokesAPromise() {
        MemberStorage storage = written(3, 10);
        byte[] old = disk.content(Names.META_B);
        storage.accept(Given.promise(9));
        disk.put(Names.META_B, old);
        assertThat(Given.open(disk.afterProcessDeath()).meta().acceptedEpoch()).isEqualTo(9);
    }

    @Test
    void missingMetaSlotsAreDamage() throws IOException {
        written(3, 10);
        disk.flip(Names.META_A, 80, 1);
        disk.flip(Names.META_B, 80, 1);
        assertDamage(Names.META_A, 0);
        disk.lose(Names.META_A);
        disk.lose(Names.META_B);
        assertDamage(Names.META_A, 0);
    }

    @Test
    void aLogThatEndsBeforeItsDurableMarkIsDamage() throws IOException {
        MemberStorage storage = written(3, 10);
        byte[] shorter = disk.content(Names.segment(1));
        Given.write(storage, 1, 1, 10);
        storage.close();
        disk.put(Names.segment(1), shorter);
        assertDamage(Names.segment(1), 4);
    }

    @Test
    void anUnreadableFileIsDamage() throws IOException {
        written(40, 300);
        String middle = disk.list().stream().filter(Names::isSegment).toList().get(1);
        SimulatedDisk failing = disk.afterProcessDeath();
        failing.makeUnreadable(middle);
        assertThatThrownBy(() -> MemberStorage.open(failing, Given.singleMember()))
                .isInstanceOf(CorruptStorageException.class)
                .hasMessageContaining("cannot be read");
        assertThat(failing.openFiles()).isZero();
        assertThat(Given.open(failing).report().outcome()).isEqualTo(Outcome.QUARANTINED);
    }

    @Test
    void aClaimedLengthIsCheckedBeforeItIsAllocated() throws IOException {
        written(1, 10);
        byte[] huge = {0x7F, -1, -1, -1};
        disk.overwrite(Names.segment(1), Sectors.SIZE, huge);
        assertDamage(Names.segment(1), 1);
    }

    @Test
    void aQuarantineKeepsThePromiseWhereverThePowerFails() {
        written(40, 300);
        disk.flip(Names.segment(1), 600, 1);
        // An interrupted salvage has left this file.
        disk.put(Names.STAGED + Names.segment(1), disk.content(Names.segment(1)));
        boolean more = true;
        for (long effect = 1; more; effect++) {
            SimulatedDisk damaged = disk.afterProcessDeath();
            damaged.cutPowerAtEffect(effect);
            more = false;
            try {
                Given.open(damaged);
            } catch (PowerCut e) {
                more = true;
            }
            for (long seed = 0; seed < 50; seed++) {
                MemberStorage after = Given.open(damaged.afterPowerCut(seed));
                assertThat(after.meta().acceptedEpoch())
                        .as("power cut at effect %s, seed %s", effect, seed)
                        .isEqualTo(1);
                assertThat(after.mayVote()).isFalse();
                assertThat(after.log().durable().index()).isZero();
            }
        }
    }

    @Test
    void aCrashDuringASalvageLeavesTheOldFilesOrTheResult() throws IOException {
        MemberStorage storage = written(40, 300);
        Given.takeSnapshot(storage, 20);
        disk.flip(Names.segment(1), 600, 1);
        int salvaged = 0;
        boolean more = true;
        for (long effect = 1; more; effect++) {
            SimulatedDisk damaged = disk.afterPowerCut(effect);
            damaged.cutPowerAtEffect(effect);
            more = false;
            try {
                new Salvage(damaged, Given.SMALL).run(() -> 300);
            } catch (PowerCut e) {
                more = true;
            }
            for (long seed = 0; seed < 50; seed++) {
                SimulatedDisk after = damaged.afterPowerCut(seed);
                try {
                    MemberStorage single = MemberStorage.open(after, Given.singleMember());
                    assertThat(single.newestSnapshot())
                            .map(SnapshotInfo::lastIndex)
                            .contains(20L);
                    assertThat(single.log().durable().index()).isEqualTo(40);
                    assertThat(single.meta().identity().incarnation()).isEqualTo(300);
                    salvaged++;
                } catch (CorruptStorageException e) {
                    assertThat(e).hasMessageContaining(Names.segment(1));
                }
            }
        }
        assertThat(salvaged).isGreaterThan(500);
    }

    @Test
    void aSalvageClosesAllFilesEvenIfAWriteFails() throws IOException {
        Given.takeSnapshot(written(60, 300), 20);
        disk.lose(disk.list().stream().filter(Names::isSegment).toList().get(1));
        boolean more = true;
        for (int n = 1; more; n++) {
            SimulatedDisk damaged = disk.afterProcessDeath();
            int[] left = {n};
            damaged.failWriteWhen(() -> --left[0] == 0);
            more = false;
            try {
                new Salvage(damaged, Given.SMALL).run(() -> 300);
            } catch (IOException e) {
                more = true;
            }
            assertThat(damaged.openFiles()).as("after failure %s", n).isZero();
        }
    }
}
