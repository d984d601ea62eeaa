package io.quorate.embedded.internal.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.embedded.internal.log.disk.Names;
import io.quorate.embedded.internal.log.disk.Sectors;
import io.quorate.embedded.internal.log.disk.SimulatedDisk;
import io.quorate.embedded.internal.log.disk.UnknownFormatException;
import io.quorate.embedded.internal.zab.ZabConfig;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member refuses files of another format, with or without other members. They are neither damaged nor torn. */
final class UnknownFormatTest {

    private static final int VERSION_AT = 8;

    private SimulatedDisk disk = new SimulatedDisk();

    @BeforeEach
    void aStoppedMember() throws IOException {
        MemberStorage storage = Given.open(disk);
        Given.write(storage, 1, 3, 40);
        Given.takeSnapshot(storage, 2);
        storage.close();
        disk = disk.afterProcessDeath();
    }

    private void assertRefused(String what, String advice) {
        List<Integer> before = hashes();
        for (boolean single : new boolean[] {false, true}) {
            assertThatThrownBy(() -> MemberStorage.open(disk, Given.config(Given.SMALL, single)))
                    .isInstanceOf(UnknownFormatException.class)
                    .hasMessageContaining(what)
                    .hasMessageContaining(advice);
            assertThat(hashes()).isEqualTo(before);
            assertThat(disk.openFiles()).isZero();
            assertThat(disk.isLocked()).isFalse();
        }
        assertThatThrownBy(() -> new Salvage(disk, Given.SMALL).run(() -> 500))
                .as("salvage must not remove it")
                .isInstanceOf(UnknownFormatException.class);
        assertThat(hashes()).isEqualTo(before);
    }

    private List<Integer> hashes() {
        return disk.list().stream()
                .map(name -> List.of(name, ByteBuffer.wrap(disk.content(name))).hashCode())
                .collect(Collectors.toList());
    }

    private static int crcOf(byte[] salt, ByteBuffer bytes, int from, int length) {
        CRC32C crc = new CRC32C();
        crc.update(salt);
        crc.update(bytes.duplicate().position(from).limit(from + length));
        return (int) crc.getValue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"meta-a", "meta-b", "log", "snapshot"})
    void fileOfANewerFormatIsRefusedAndNotChanged(String kind) {
        int next = ZabConfig.NEWEST_FORMAT + 1;
        assertRefused("format " + next + " of " + setVersion(kind, next), "start the newer release again");
    }

    @ParameterizedTest
    @ValueSource(strings = {"meta-a", "meta-b", "log", "snapshot"})
    void fileOfAnOlderFormatIsRefusedAndNotChanged(String kind) {
        for (int format = 1; format < ZabConfig.OLDEST_FORMAT; format++) {
            assertRefused(
                    "format " + format + " of " + setVersion(kind, format),
                    "restore a backup into a cluster with empty directories");
        }
    }

    /** Changes the version of a file, and returns its name. */
    private String setVersion(String kind, int version) {
        String name = disk.list().stream()
                .filter(each -> kind.equals("log")
                        ? Names.isSegment(each)
                        : kind.equals("snapshot") ? Names.isSnapshot(each) : each.equals(kind))
                .findFirst()
                .orElseThrow();
        ByteBuffer content = ByteBuffer.wrap(disk.content(name)).putInt(VERSION_AT, version);
        disk.put(name, Sectors.seal(content).array());
        return name;
    }

    @Test
    void recordOfAnUnknownTypeIsRefusedAndNotRemoved() {
        String name = Names.segment(1);
        ByteBuffer content = ByteBuffer.wrap(disk.content(name));
        int last = Sectors.SIZE + 2 * LogRecordCodec.sizeOf(40);
        int length = content.getInt(last);
        SegmentHeader header = Objects.requireNonNull(SegmentHeader.decode(name, content));
        byte[] salt = ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(header.owner().incarnation())
                .putLong(header.firstIndex())
                .array();
        content.put(last + LogRecordCodec.PREFIX + LogRecordCodec.FIELDS - 1, (byte) 99);
        content.putInt(last + 4, crcOf(salt, content, last + LogRecordCodec.PREFIX, length));
        content.putInt(last + 12, crcOf(salt, content, last, 12));
        disk.put(name, content.array());

        assertRefused("record 3 of type 99 to " + name, "start the newer release again");
    }
}
