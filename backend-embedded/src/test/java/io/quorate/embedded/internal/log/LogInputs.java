package io.quorate.embedded.internal.log;

import io.quorate.embedded.internal.log.disk.CorruptStorageException;
import io.quorate.embedded.internal.log.disk.Identity;
import io.quorate.embedded.internal.log.disk.Names;
import io.quorate.embedded.internal.log.disk.Sectors;
import io.quorate.embedded.internal.log.disk.SimulatedDisk;
import io.quorate.embedded.internal.log.disk.StorageException;
import io.quorate.embedded.internal.log.disk.UnknownFormatException;
import io.quorate.embedded.internal.log.snapshot.SnapshotFileReader;
import io.quorate.embedded.internal.zab.LogPoint;
import io.quorate.embedded.internal.zab.ZabConfig;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Feeds arbitrary bytes to the storage. It must read them, set the files aside, or throw the documented exception. */
public final class LogInputs {

    private static final int EDIT_BYTES = 5;

    private LogInputs() {}

    /** Reads a meta slot with a valid checksum. */
    public static void meta(byte[] input) {
        try {
            Meta.decode(Names.META_A, sector(input), ZabConfig.NEWEST_FORMAT);
        } catch (UnknownFormatException e) {
            // Refused.
        }
    }

    /** Reads the header of a segment with a valid checksum. */
    public static void segmentHeader(byte[] input) {
        try {
            SegmentHeader.decode(Names.segment(1), sector(input));
        } catch (UnknownFormatException e) {
            // Refused.
        }
    }

    private static ByteBuffer sector(byte[] input) {
        ByteBuffer sector = ByteBuffer.wrap(Arrays.copyOf(input, Sectors.SIZE));
        return Sectors.seal(sector);
    }

    /** Reads a record at some position in a segment. */
    public static void record(byte[] input) {
        LogRecordCodec codec =
                new LogRecordCodec(new SegmentHeader(new Identity(Given.CLUSTER, 1, 1), LogPoint.GENESIS), 1 << 10);
        ByteBuffer bytes = ByteBuffer.wrap(input);
        for (int at = 0; at + LogRecordCodec.sizeOf(0) <= input.length; at += Long.BYTES) {
            ByteBuffer rest = bytes.slice(at, input.length - at);
            if (codec.isPrefix(rest)) {
                codec.decode(rest, at);
            }
        }
    }

    /** Reads a snapshot file. Its header has a valid checksum if the first byte is odd. */
    public static void snapshotFile(byte[] input) {
        if (input.length == 0) {
            return;
        }
        byte[] content = Arrays.copyOfRange(input, 1, input.length);
        if ((input[0] & 1) != 0 && content.length >= Sectors.SIZE) {
            System.arraycopy(sector(content).array(), 0, content, 0, Sectors.SIZE);
        }
        SimulatedDisk disk = new SimulatedDisk();
        disk.put(Names.snapshot(3), content);
        try {
            SnapshotFileReader.verify(disk, Names.snapshot(3));
        } catch (IOException | CorruptStorageException | UnknownFormatException e) {
            // Refused.
        }
        if (disk.openFiles() > 0) {
            throw new IllegalStateException("a file was not closed");
        }
    }

    /**
     * Opens a data directory after some edits, which the input describes. A member of a cluster sets damaged files
     * aside and continues. A single member refuses to start. Another start has the same result.
     */
    public static void directory(byte[] input) {
        for (boolean single : new boolean[] {false, true}) {
            SimulatedDisk disk = good();
            for (int at = 0; at + EDIT_BYTES <= input.length && at < 16 * EDIT_BYTES; at += EDIT_BYTES) {
                edit(disk, ByteBuffer.wrap(input, at, EDIT_BYTES).slice());
            }
            recover(disk, single);
        }
    }

    private static void recover(SimulatedDisk disk, boolean single) {
        long end;
        boolean votes;
        try {
            MemberStorage storage = MemberStorage.open(disk, Given.config(Given.SMALL, single));
            end = storage.log().durable().index();
            votes = storage.mayVote();
            Given.all(storage.log());
            storage.close();
        } catch (StorageException e) {
            if (disk.openFiles() > 0 || disk.isLocked()) {
                throw new IllegalStateException("a refused directory is still locked", e);
            }
            return;
        }
        MemberStorage again = MemberStorage.open(disk.afterProcessDeath(), Given.config(Given.SMALL, single));
        if (again.log().durable().index() != end || again.mayVote() != votes) {
            throw new IllegalStateException("a log up to " + end + " ends at "
                    + again.log().durable().index() + " behind a restart, voter " + votes + " and " + again.mayVote());
        }
        again.close();
    }

    private static SimulatedDisk good() {
        SimulatedDisk disk = new SimulatedDisk();
        try {
            MemberStorage storage = Given.open(disk);
            storage.markBootstrapped();
            Given.write(storage, 1, 3, 40);
            Given.takeSnapshot(storage, 2);
            Given.write(storage, 2, 4, 900);
            Given.takeSnapshot(storage, 5);
            Given.write(storage, 3, 2, 20);
            storage.close();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
        return disk.afterProcessDeath();
    }

    /** Applies one edit: its kind, the file, the position, and the value. */
    private static void edit(SimulatedDisk disk, ByteBuffer edit) {
        int what = edit.get() & 7;
        List<String> names = new ArrayList<>(disk.list());
        names.sort(null);
        if (names.isEmpty()) {
            return;
        }
        String name = names.get((edit.get() & 0xFF) % names.size());
        byte[] content = disk.content(name);
        int offset = content.length == 0 ? 0 : (edit.getShort() & 0xFFFF) % content.length;
        byte value = edit.get(EDIT_BYTES - 1);
        switch (what) {
            case 0 -> disk.lose(name);
            case 1 -> disk.put(name, Arrays.copyOf(content, offset));
            case 2 -> disk.put(otherName(value, offset), content);
            case 3 -> disk.put(otherName(value, offset), new byte[offset]);
            case 4 -> disk.put(name, Arrays.copyOf(content, content.length + (value & 0xFF) * 8));
            case 5 -> overwrite(disk, name, offset, new byte[Math.min(content.length - offset, 512)]);
            default -> overwrite(disk, name, offset, new byte[] {value});
        }
    }

    private static void overwrite(SimulatedDisk disk, String name, int offset, byte[] bytes) {
        if (bytes.length > 0 && disk.content(name).length > 0) {
            disk.overwrite(name, offset, bytes);
        }
    }

    private static String otherName(byte value, int number) {
        return switch (value & 7) {
            case 0 -> Names.META_A;
            case 1 -> Names.META_B;
            case 2 -> Names.INVALIDATED;
            case 3 -> Names.MOVING_ASIDE;
            case 4 -> Names.MOVING_IN;
            case 5 -> Names.snapshot(number & 0xF);
            case 6 -> Names.segment(number & 0xF);
            default -> Names.STAGED + Names.segment(number & 0xF);
        };
    }
}
