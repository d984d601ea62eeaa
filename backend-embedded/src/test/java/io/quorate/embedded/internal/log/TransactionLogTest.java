package io.quorate.embedded.internal.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.embedded.internal.log.disk.Names;
import io.quorate.embedded.internal.log.disk.SimulatedDisk;
import io.quorate.embedded.internal.log.snapshot.SnapshotInfo;
import io.quorate.embedded.internal.zab.LogPoint;
import io.quorate.embedded.internal.zab.LogRecord;
import io.quorate.embedded.internal.zab.RecordType;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class TransactionLogTest {
    private final SimulatedDisk disk = new SimulatedDisk();

    @Test
    void noRecordIsDurableBeforeSync() {
        MemberStorage storage = Given.open(disk);
        Given.accept(storage, 1);
        storage.log().append(Given.next(storage.log(), 1, Given.bodies(3, 10)));
        LogPoint end = storage.log().end();
        assertThat(end.index()).isEqualTo(3);
        assertThat(storage.log().durable()).isEqualTo(LogPoint.GENESIS);
        assertThat(storage.log().sync()).isEqualTo(end);
    }

    @Test
    void oneWriteAndOneFsyncServeAllWaitingRecords() {
        MemberStorage storage = Given.open(disk);
        Given.write(storage, 1, 1, 10);
        for (int i = 0; i < 5; i++) {
            storage.log().append(Given.next(storage.log(), 1, Given.bodies(2, 10)));
        }
        long before = disk.effects();
        storage.log().sync();
        assertThat(disk.effects() - before).isEqualTo(2);
        storage.log().sync();
        assertThat(disk.effects() - before).isEqualTo(2);
    }

    @Test
    void pointIsKnownAtEveryIndex() {
        MemberStorage storage = Given.open(disk);
        Given.write(storage, 1, 70, 50);
        Given.write(storage, 3, 100, 50);
        LogPoint before = storage.log().pointAt(storage.log().firstIndex() - 1);
        for (LogRecord record : Given.all(storage.log())) {
            assertThat(storage.log().pointAt(record.index() - 1)).isEqualTo(before);
            assertThat(record.prevHash()).isEqualTo(before.hash());
            before = record.point();
        }
        assertThat(storage.log().pointAt(170))
                .isEqualTo(before)
                .isEqualTo(storage.log().end());
    }

    @Test
    void readingStopsAtTheByteLimitAfterAtLeastOneRecord() {
        MemberStorage storage = Given.open(disk);
        Given.write(storage, 1, 30, 300);
        assertThat(storage.log().read(5, 30, 1)).hasSize(1);
        assertThat(storage.log().read(5, 30, 1100)).hasSize(3);
        assertThat(storage.log().read(5, 30, Long.MAX_VALUE)).hasSize(26);
        assertThat(storage.log().read(5, 4, 100)).isEmpty();
    }

    @Test
    void onlyDurableRecordsCanBeRead() {
        MemberStorage storage = Given.open(disk);
        Given.write(storage, 1, 3, 10);
        storage.log().append(Given.next(storage.log(), 1, Given.bodies(1, 10)));
        assertThatThrownBy(() -> storage.log().read(1, 4, 100)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> storage.log().pointAt(4)).isInstanceOf(IllegalArgumentException.class);
        assertThat(storage.log().pointAt(3))
                .isEqualTo(storage.log().read(3, 3, 1).get(0).point());
    }

    @Test
    void aRecordThatDoesNotContinueTheLogChangesNothing() {
        MemberStorage storage = Given.open(disk);
        Given.write(storage, 2, 3, 10);
        LogPoint end = storage.log().end();
        long hash = end.hash();
        byte[] body = new byte[1];
        for (LogRecord wrong : List.of(
                new LogRecord(2, 5, hash, RecordType.TXN, body),
                new LogRecord(2, 3, hash, RecordType.TXN, body),
                new LogRecord(1, 4, hash, RecordType.TXN, body),
                new LogRecord(3, 4, hash, RecordType.TXN, body),
                new LogRecord(2, 4, hash + 1, RecordType.TXN, body))) {
            long effects = disk.effects();
            assertThatThrownBy(() -> storage.log().append(List.of(wrong))).isInstanceOf(IllegalArgumentException.class);
            assertThat(storage.log().end()).isEqualTo(end);
            assertThat(disk.effects()).isEqualTo(effects);
        }
    }

    @Test
    void purgeDeletesOnlyRecordsInTheOldestVerifiedSnapshot() throws IOException {
        MemberStorage storage = Given.open(disk);
        for (int i = 1; i <= 5; i++) {
            Given.write(storage, i, 30, 100);
            Given.takeSnapshot(storage, i * 30L);
        }
        storage.purge(Long.MAX_VALUE);
        assertThat(storage.log().firstIndex()).as("no snapshot is verified yet").isEqualTo(1);
        storage.snapshots().forEach(storage::verify);
        storage.purge(Long.MAX_VALUE);
        assertThat(storage.snapshots()).extracting(SnapshotInfo::lastIndex).containsExactly(90L, 120L, 150L);
        assertThat(storage.log().firstIndex()).isGreaterThan(30).isLessThanOrEqualTo(91);
        LogPoint end = storage.log().end();
        storage.close();
        MemberStorage again = Given.open(disk);
        assertThat(again.report().outcome()).isEqualTo(RecoveryReport.Outcome.CLEAN);
        assertThat(again.log().end()).isEqualTo(end);
        assertThat(again.newestSnapshot()).map(SnapshotInfo::lastIndex).contains(150L);
    }

    @Test
    void aDamagedSnapshotIsSetAsideAndTheLogRemains() throws IOException {
        MemberStorage storage = Given.open(disk);
        Given.write(storage, 1, 60, 100);
        Given.takeSnapshot(storage, 30);
        Given.takeSnapshot(storage, 60);
        disk.flip(Names.snapshot(60), 600, 1);
        storage.verify(storage.snapshots().get(0));
        storage.verify(storage.snapshots().get(1));
        storage.purge(Long.MAX_VALUE);
        assertThat(storage.snapshots()).extracting(SnapshotInfo::lastIndex).containsExactly(30L);
        assertThat(storage.log().firstIndex()).isLessThanOrEqualTo(31);
        MemberStorage again = Given.open(disk.afterPowerCut(1));
        assertThat(again.log().durable().index()).isEqualTo(60);
        assertThat(again.newestSnapshot()).map(SnapshotInfo::lastIndex).contains(30L);
    }

    @Test
    void purgedLogKeepsItsBaseAndItsEndAfterARestart() throws IOException {
        MemberStorage storage = Given.open(disk);
        Given.write(storage, 1, 25, 100);
        Given.write(storage, 2, 25, 100);
        Given.takeSnapshot(storage, 50);
        storage.verify(storage.snapshots().get(0));
        storage.purge(Long.MAX_VALUE);
        long first = storage.log().firstIndex();
        assertThat(first).isGreaterThan(1);
        MemberStorage again = Given.open(disk.afterPowerCut(1));
        assertThat(again.log().firstIndex()).isEqualTo(first);
        assertThat(again.log().end()).isEqualTo(storage.log().end());
        assertThat(again.log().pointAt(again.log().firstIndex() - 1))
                .isEqualTo(storage.log().pointAt(storage.log().firstIndex() - 1));
        assertThat(again.log().pointAt(again.log().firstIndex() - 1).index()).isEqualTo(first - 1);
    }
}
