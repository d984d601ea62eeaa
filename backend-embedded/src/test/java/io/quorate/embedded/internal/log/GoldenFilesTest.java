package io.quorate.embedded.internal.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.GoldenFile;
import io.quorate.embedded.internal.log.disk.SimulatedDisk;
import io.quorate.embedded.internal.log.snapshot.SnapshotFileReader;
import io.quorate.embedded.internal.log.snapshot.SnapshotFileWriter;
import io.quorate.embedded.internal.log.snapshot.SnapshotInfo;
import io.quorate.embedded.internal.zab.EpochPromise;
import io.quorate.embedded.internal.zab.LogPoint;
import io.quorate.embedded.internal.zab.LogRecord;
import io.quorate.embedded.internal.zab.RecordType;
import java.io.IOException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * The storage writes the frozen bytes of its format, and reads them.
 *
 * <p>The resources list each file with its length, and the rows of 32 bytes that are not zero.
 */
class GoldenFilesTest {
    private static final HexFormat HEX = HexFormat.of();
    private static final int ROW = 32;
    private static final LogPoint INSTALLED = new LogPoint(5, 14, 0x1234_5678_9ABC_DEF0L);

    private final SimulatedDisk disk = new SimulatedDisk();

    private static void append(MemberStorage storage, long epoch, RecordType type, byte[] body) {
        TransactionLog log = storage.log();
        log.append(List.of(new LogRecord(epoch, log.end().index() + 1, log.end().hash(), type, body)));
    }

    /** Returns a body with many zeros, because the checksum of a record counts sectors of zeros. */
    private static byte[] sparse(int length) {
        byte[] body = new byte[length];
        body[length - 1] = 1;
        return body;
    }

    /** Writes a member's own log with three epochs, all kinds of records, two segments, a truncation and a snapshot. */
    private void writeLog() throws IOException {
        MemberStorage storage = Given.open(disk);
        storage.noteMemberList(new Meta.ListId(1, 33));
        storage.markBootstrapped();
        storage.accept(new EpochPromise(1, 2, 7, true));
        append(storage, 1, RecordType.NEWLEADER, "leader 2".getBytes(UTF_8));
        append(storage, 1, RecordType.TXN, new byte[0]);
        append(storage, 1, RecordType.TXN, sparse(1500));
        storage.log().sync();
        storage.accept(new EpochPromise(2, 3, Long.MAX_VALUE, true));
        append(storage, 2, RecordType.NEWLEADER, "leader 3".getBytes(UTF_8));
        append(storage, 2, RecordType.TXN, "lost".getBytes(UTF_8));
        storage.truncate(4);
        append(storage, 2, RecordType.ADMISSION, "disk 5".getBytes(UTF_8));
        storage.log().sync();
        append(storage, 2, RecordType.TXN, sparse(2500));
        append(storage, 2, RecordType.TXN, "set a 1".getBytes(UTF_8));
        storage.log().sync();
        Given.takeSnapshot(storage, 7);
        storage.accept(new EpochPromise(4, 1, 100, true));
        append(storage, 4, RecordType.NEWLEADER, "leader 1".getBytes(UTF_8));
        storage.close();
    }

    /** Writes a follower's log that begins after a snapshot from its leader. */
    private void installSnapshot() throws IOException {
        MemberStorage storage = Given.open(disk);
        storage.accept(new EpochPromise(6, 2, 7, true));
        SnapshotFileWriter writer = storage.beginReceiving(new SnapshotInfo(INSTALLED, -2));
        writer.write(Given.stateAt(14));
        writer.finish();
        storage.install(writer);
        append(storage, 6, RecordType.NEWLEADER, "leader 2".getBytes(UTF_8));
        storage.log().sync();
    }

    private String files() {
        StringBuilder text = new StringBuilder();
        for (String name : disk.list()) {
            byte[] content = disk.content(name);
            text.append(name).append(' ').append(content.length).append('\n');
            for (int at = 0; at < content.length; at += ROW) {
                byte[] row = Arrays.copyOfRange(content, at, Math.min(at + ROW, content.length));
                if (!Arrays.equals(row, new byte[row.length])) {
                    text.append("  ").append(HEX.toHexDigits(at, 4)).append(' ').append(HEX.formatHex(row));
                    text.append('\n');
                }
            }
        }
        return text.toString();
    }

    /** Compares the written files with the frozen ones, and opens those. */
    private MemberStorage openGolden(String name) throws IOException {
        String golden = GoldenFile.text("log/" + name + ".txt", files());
        assertThat(files()).isEqualTo(golden);
        return Given.open(diskWith(golden));
    }

    private static SimulatedDisk diskWith(String files) {
        SimulatedDisk disk = new SimulatedDisk();
        String name = "";
        for (String line : files.lines().toList()) {
            String[] words = line.strip().split(" ", 2);
            if (line.startsWith(" ")) {
                disk.overwrite(name, Integer.parseInt(words[0], 16), HEX.parseHex(words[1]));
            } else {
                name = words[0];
                disk.put(name, new byte[Integer.parseInt(words[1])]);
            }
        }
        return disk;
    }

    private static String describe(byte[] payload) {
        boolean isShort = payload.length < 10;
        return isShort ? new String(payload, UTF_8) : "sparse " + Arrays.equals(payload, sparse(payload.length));
    }

    private static List<String> records(MemberStorage storage) {
        return Given.all(storage.log()).stream()
                .map(record -> record + " " + describe(record.payload()))
                .toList();
    }

    @Test
    void logIsWrittenAsBeforeAndRead() throws IOException {
        writeLog();
        MemberStorage storage = openGolden("written");
        assertThat(storage.report().outcome()).isEqualTo(RecoveryReport.Outcome.CLEAN);
        assertThat(records(storage))
                .containsExactly(
                        "NEWLEADER(1,1) leader 2",
                        "TXN(1,2) ",
                        "TXN(1,3) sparse true",
                        "NEWLEADER(2,4) leader 3",
                        "ADMISSION(2,5) disk 5",
                        "TXN(2,6) sparse true",
                        "TXN(2,7) set a 1",
                        "NEWLEADER(4,8) leader 1");
        assertThat(storage.promise()).isEqualTo(new EpochPromise(4, 1, 100, true));
        assertThat(storage.meta().bootstrapped()).isTrue();
        SnapshotInfo snapshot = storage.newestSnapshot().orElseThrow();
        assertThat(snapshot).isEqualTo(Given.snapshotAt(storage, 7));
        try (SnapshotFileReader reader = storage.open(snapshot)) {
            assertThat(reader.readAllBytes()).isEqualTo(Given.stateAt(7));
        }
    }

    @Test
    void installedSnapshotIsWrittenAsBeforeAndRead() throws IOException {
        installSnapshot();
        MemberStorage storage = openGolden("installed");
        assertThat(storage.report().outcome()).isEqualTo(RecoveryReport.Outcome.CLEAN);
        assertThat(records(storage)).containsExactly("NEWLEADER(6,15) leader 2");
        assertThat(storage.log().pointAt(storage.log().firstIndex() - 1)).isEqualTo(INSTALLED);
        assertThat(storage.newestSnapshot()).contains(new SnapshotInfo(INSTALLED, -2));
    }
}
