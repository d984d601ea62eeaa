package io.quorate.embedded.internal.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.embedded.internal.log.disk.Names;
import io.quorate.embedded.internal.log.disk.SimulatedDisk;
import io.quorate.embedded.internal.log.disk.StorageFailedException;
import io.quorate.embedded.internal.zab.LogPoint;
import java.io.IOException;
import java.util.Arrays;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A start completes and reports an interrupted change, and refuses files that do not belong together. */
final class RecoveryTest {

    private final SimulatedDisk disk = new SimulatedDisk();
    private final MemberStorage storage = Given.open(disk);
    private final LogPoint end = Given.write(storage, 1, 10, 460);

    private static MemberStorage start(SimulatedDisk from) {
        return MemberStorage.open(from, Given.singleMember());
    }

    private void assertRefused(String reason) {
        assertThatThrownBy(() -> start(disk.afterProcessDeath())).hasMessageContaining(reason);
    }

    private void announce(UnfinishedFileChange.Kind kind, long index) throws IOException {
        new MetaStore(disk, storage.meta()).write(storage.meta().withLog(0, new UnfinishedFileChange(kind, index)));
    }

    /** Adds a snapshot of another history. */
    private LogPoint addSnapshot(StorageConfig owner, int index) throws IOException {
        SimulatedDisk other = new SimulatedDisk();
        MemberStorage source = MemberStorage.open(other, owner);
        LogPoint point = Given.write(source, 2, index, 5);
        Given.takeSnapshot(source, index);
        disk.put(Names.snapshot(index), other.content(Names.snapshot(index)));
        return point;
    }

    @ParameterizedTest
    @CsvSource({"8, 1, cluster id", "7, 2, node id", "7, 1, not a snapshot of this log"})
    void foreignSnapshotIsRefused(long cluster, int member, String reason) throws IOException {
        addSnapshot(new StorageConfig(new UUID(cluster, 11), member, false, true, () -> 100, Given.SMALL), 7);
        disk.lose(Names.segment(1));

        assertRefused(reason);
    }

    @Test
    void snapshotAloneProvesThatTheMemberHadData() throws IOException {
        Given.takeSnapshot(storage, 5);
        disk.lose(Names.segment(1));
        assertRefused("the newest usable snapshot ends at 5");

        disk.list().stream().filter(name -> !Names.isSnapshot(name)).forEach(disk::lose);
        assertRefused("neither meta slot");
    }

    @Test
    void firstStartDeletesLeftovers() {
        SimulatedDisk first = new SimulatedDisk();
        first.put("snap" + Names.TMP, new byte[1]);

        assertThat(start(first).mayVote()).isTrue();
        assertThat(first.list()).doesNotContain("snap" + Names.TMP);
    }

    @Test
    void snapshotIsSetAsideOnlyIfItsContentIsUnreadable() throws IOException {
        Given.takeSnapshot(storage, 5);
        SimulatedDisk closed = disk.afterProcessDeath();
        closed.refuseToOpen(Names.snapshot(5));
        assertThatThrownBy(() -> start(closed)).isInstanceOf(StorageFailedException.class);

        SimulatedDisk failing = disk.afterProcessDeath();
        failing.makeUnreadable(Names.snapshot(5));

        assertThat(start(failing).log().end()).isEqualTo(end);
        assertThat(new Random(1).longs(10))
                .allSatisfy(seed ->
                        assertThat(failing.afterPowerCut(seed).list()).contains("aside-100-" + Names.snapshot(5)));
    }

    @Test
    void installationReplacesTheLogAndOlderSnapshots() throws IOException {
        Given.takeSnapshot(storage, 5);
        LogPoint received = addSnapshot(Given.clusterMember(), 9);
        announce(UnfinishedFileChange.Kind.INSTALLATION, 9);

        MemberStorage started = start(disk.afterProcessDeath());

        assertThat(started.log().end()).isEqualTo(received);
        assertThat(started.snapshots()).hasSize(1);
        assertThat(started.report().repairs().toString())
                .contains("received snapshot of record 9", "epoch from 1 to 2");
        disk.flip(Names.snapshot(9), 600, 1);
        assertRefused("has to replace the log");
    }

    @Test
    void truncationOfAllRecordsKeepsOneSegment() throws IOException {
        announce(UnfinishedFileChange.Kind.TRUNCATION, 0);
        SimulatedDisk after = disk.afterProcessDeath();

        assertThat(start(after).report().repairs().toString())
                .contains("deleted " + Names.segment(8), "truncation to record 0");
        assertThat(after.list()).filteredOn(Names::isSegment).containsExactly(Names.segment(1));
    }

    @Test
    void announcementIsDurableBeforeAStartActsOnIt() throws IOException {
        storage.close();
        disk.lieInForceWhen(() -> true);
        announce(UnfinishedFileChange.Kind.TRUNCATION, 3);
        SimulatedDisk after = disk.afterProcessDeath();
        after.failWriteWhen(() -> !after.list().contains(Names.segment(8)));
        assertThatThrownBy(() -> start(after)).isInstanceOf(StorageFailedException.class);

        assertThat(start(after.afterPowerCut(0)).log().end().index()).isEqualTo(3);
    }

    @Test
    void quarantineMakesANewDiskEvenIfTheClockStandsStill() {
        storage.invalidate("wrong state");
        disk.put(Names.STAGED + Names.segment(1), disk.content(Names.segment(1)));

        assertThat(Given.open(disk.afterProcessDeath()).meta().identity().incarnation())
                .isEqualTo(101);
    }

    /** Each record takes one sector, so the third one of a segment begins at byte 1,536. */
    @ParameterizedTest
    @ValueSource(ints = {1_540, 1_552, 2_000})
    void fileThatEndsWithinTheLastBatchIsTorn(int length) {
        disk.put(Names.segment(8), Arrays.copyOf(disk.content(Names.segment(8)), length));

        assertThat(start(disk.afterProcessDeath()).log().end().index()).isEqualTo(9);
    }

    @Test
    void missingSectorsAreATornWriteIfOneOfThemHadContent() {
        byte[] body = new byte[1_900];
        body[1_000] = 1;
        storage.log().append(Given.next(storage.log(), 1, body));
        storage.log().sync();
        disk.put(Names.segment(8), Arrays.copyOf(disk.content(Names.segment(8)), 2_560));

        assertThat(start(disk.afterProcessDeath()).log().end()).isEqualTo(end);
    }

    @Test
    void refusalNamesTheKindOfDamageAtTheEnd() {
        String last = Names.segment(8);
        Given.write(storage, 1, 1, 10);
        disk.flip(last, 1_600, 1);
        assertRefused("its checksum is wrong");
        disk.flip(last, 1_537, 1);
        assertRefused("its length and checksum were changed");
        disk.overwrite(last, 1_536, Arrays.copyOfRange(disk.content(last), 512, 1_024));
        assertRefused("record 8 is in its place");
        disk.overwrite(last, 1_536, new byte[512]);
        assertRefused("the record at byte 2048 was written after it was durable");
    }
}
