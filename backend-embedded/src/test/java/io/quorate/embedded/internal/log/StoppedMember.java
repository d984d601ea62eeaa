package io.quorate.embedded.internal.log;

import io.quorate.embedded.internal.log.disk.Disk;
import io.quorate.embedded.internal.log.disk.FileChannelDisk;
import io.quorate.embedded.internal.log.snapshot.SnapshotFileWriter;
import io.quorate.embedded.internal.log.snapshot.SnapshotInfo;
import io.quorate.embedded.internal.zab.EpochPromise;
import io.quorate.embedded.internal.zab.LogPoint;
import io.quorate.embedded.internal.zab.LogRecord;
import io.quorate.embedded.internal.zab.RecordType;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** Creates the data directory of a single member with small segments. */
public final class StoppedMember {
    private static final LogLimits SMALL = new LogLimits(4096, 1024, 4096, 3, 0);

    private StoppedMember() {}

    /** Writes 60 records of 200 bytes in epoch 1, and a snapshot at record 20. */
    static void create(Path directory) throws IOException {
        try (MemberStorage storage = open(directory)) {
            write(storage, 1, 60, 200);
            SnapshotInfo snapshot = new SnapshotInfo(storage.log().pointAt(20), 7);
            try (SnapshotFileWriter writer = storage.beginSnapshot(snapshot)) {
                writer.write(new byte[1000]);
                writer.finish();
                storage.publish(writer);
            }
        }
    }

    static MemberStorage open(Path directory) throws IOException {
        return MemberStorage.open(
                FileChannelDisk.open(directory), new StorageConfig(new UUID(7, 11), 1, true, true, () -> 100, SMALL));
    }

    static void write(MemberStorage storage, long epoch, int count, int length) {
        storage.accept(new EpochPromise(epoch, 2, 1, true));
        List<LogRecord> records = new ArrayList<>();
        LogPoint before = storage.log().end();
        for (int i = 0; i < count; i++) {
            LogRecord record = new LogRecord(epoch, before.index() + 1, before.hash(), RecordType.TXN, body(i, length));
            before = record.point();
            records.add(record);
        }
        storage.log().append(records);
        storage.log().sync();
    }

    private static byte[] body(int seed, int length) {
        byte[] body = new byte[length];
        for (int i = 0; i < length; i++) {
            body[i] = (byte) (seed * 31 + i * 7 + 1);
        }
        return body;
    }

    /** Salvages the files on a disk. */
    public static void salvage(Disk disk, LogLimits limits) throws IOException {
        new Salvage(disk, limits).run(() -> 1);
    }
}
