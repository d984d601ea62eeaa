package io.quorate.embedded.internal.log;

import io.quorate.embedded.internal.log.disk.Disk;
import io.quorate.embedded.internal.log.snapshot.SnapshotFileWriter;
import io.quorate.embedded.internal.log.snapshot.SnapshotInfo;
import io.quorate.embedded.internal.zab.EpochPromise;
import io.quorate.embedded.internal.zab.LogPoint;
import io.quorate.embedded.internal.zab.LogRecord;
import io.quorate.embedded.internal.zab.RecordType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** Small storages and records for the tests. */
final class Given {
    static final UUID CLUSTER = new UUID(7, 11);
    /** Limits with two or three small records in a sector, and about twenty in a segment. */
    static final LogLimits SMALL = new LogLimits(4096, 1024, 4096, 3, 0);

    private Given() {}

    static StorageConfig config(LogLimits limits, boolean singleMember) {
        return new StorageConfig(CLUSTER, 1, singleMember, true, () -> 100, limits);
    }

    static StorageConfig clusterMember() {
        return config(SMALL, false);
    }

    static StorageConfig singleMember() {
        return config(SMALL, true);
    }

    static MemberStorage open(Disk disk) {
        return MemberStorage.open(disk, clusterMember());
    }

    /** Returns records that continue a log. */
    static List<LogRecord> next(TransactionLog log, long epoch, byte[]... bodies) {
        List<LogRecord> records = new ArrayList<>();
        LogPoint before = log.end();
        for (byte[] body : bodies) {
            LogRecord record = new LogRecord(epoch, before.index() + 1, before.hash(), RecordType.TXN, body);
            before = record.point();
            records.add(record);
        }
        return records;
    }

    static byte[][] bodies(int count, int length) {
        byte[][] bodies = new byte[count][length];
        for (int i = 0; i < count; i++) {
            for (int j = 0; j < length; j++) {
                bodies[i][j] = (byte) (i * 31 + j * 7 + 1);
            }
        }
        return bodies;
    }

    static LogPoint write(MemberStorage storage, long epoch, int count, int length) {
        accept(storage, epoch);
        storage.log().append(next(storage.log(), epoch, bodies(count, length)));
        return storage.log().sync();
    }

    /** Returns a promise of an epoch to member 2. */
    static EpochPromise promise(long epoch) {
        return new EpochPromise(epoch, 2, 1, true);
    }

    static void accept(MemberStorage storage, long epoch) {
        if (storage.meta().acceptedEpoch() < epoch) {
            storage.accept(promise(epoch));
        }
    }

    static SnapshotInfo snapshotAt(MemberStorage storage, long index) {
        return new SnapshotInfo(storage.log().pointAt(index), index * 1_000_003);
    }

    /** Returns the state in a test's snapshot of an index. */
    static byte[] stateAt(long index) {
        return bodies(1, 100 + (int) (index % 7) * 300)[0];
    }

    static void takeSnapshot(MemberStorage storage, long index) throws IOException {
        SnapshotFileWriter writer = storage.beginSnapshot(snapshotAt(storage, index));
        try (writer) {
            writer.write(stateAt(index));
            writer.finish();
        }
        storage.publish(writer);
    }

    /**
     * Returns the points of some records. Equal points mean equal records, because the chain hash covers the whole
     * record.
     */
    static List<LogPoint> points(List<LogRecord> records) {
        return records.stream().map(LogRecord::point).toList();
    }

    static List<LogRecord> all(TransactionLog log) {
        return log.read(log.firstIndex(), log.durable().index(), Long.MAX_VALUE);
    }
}
