package io.quorate.backup.internal;

import io.quorate.Bytes;
import io.quorate.Key;
import io.quorate.backup.BackupSummary;
import io.quorate.backup.DamagedBackupException;
import io.quorate.spi.Export;
import io.quorate.spi.Generation;
import io.quorate.spi.TicketName;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UTFDataFormatException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.security.DigestInputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The format of a backup. Numbers are big-endian.
 *
 * <pre>
 * header    "QRATBKUP", the version (4 bytes)
 * entries   in the order of their creation: 1 or 2, and the form of {@link EntryCodec}
 * trailer   0, the namespace, and the five numbers of the {@link Origin} (8 bytes each)
 * checksum  SHA-256 of all earlier bytes
 * </pre>
 *
 * <p>An entry that begins with 2 has a {@linkplain RecipeEntries#portableValue portable value}, which the backup has
 * rewritten so that it does not depend on the old backend's revisions, times or sessions. Anyone can compute the
 * checksum, so a reader also refuses the keys and numbers that no backup has.
 */
final class BackupFile {

    private static final long MAGIC = 0x51524154424B5550L;
    private static final int VERSION = 1;
    private static final int END = 0;
    private static final int PLAIN = 1;
    private static final int PORTABLE = 2;
    private static final int BUFFER_BYTES = 1 << 16;
    private static final int ID_BYTES = 8;
    private static final int MAX_ROOTS = 100;

    /** No number of a real origin comes near this limit, and sums of smaller ones do not overflow. */
    private static final long MAX_NUMBER = 1L << 56;

    /**
     * The state of the backend from which a backup was taken.
     *
     * @param revision the largest revision that a client may have seen
     * @param leap how far the backend's revisions may have risen since without a commit, such as at a change of leader
     * @param sessionTimeout the longest one of the clients
     * @param omitted the number of entries that were left out because their names are not valid keys
     */
    record Origin(Key namespace, Instant takenAt, long revision, long leap, Duration sessionTimeout, long omitted) {}

    /** The facts about an intact file. */
    record Content(BackupSummary summary, Origin origin) {}

    /** Receives entries in the order of their creation. */
    @FunctionalInterface
    interface Visitor {
        void visit(Export.Item item, boolean isPortable) throws IOException, InterruptedException;
    }

    private final FileChannel channel;
    private final String name;

    /** Uses an open file, which stays the caller's to close. */
    BackupFile(FileChannel channel, String name) {
        this.channel = channel;
        this.name = name;
    }

    /** Writes an empty file. */
    final class Writer implements Visitor {

        private final MessageDigest checksum = sha256();
        private final DataOutputStream out = new DataOutputStream(new BufferedOutputStream(
                new DigestOutputStream(Channels.newOutputStream(channel), checksum), BUFFER_BYTES));

        Writer() throws IOException {
            out.writeLong(MAGIC);
            out.writeInt(VERSION);
        }

        @Override
        public void visit(Export.Item item, boolean isPortable) throws IOException {
            out.writeByte(isPortable ? PORTABLE : PLAIN);
            EntryCodec.write(out, item);
        }

        void finish(Origin origin) throws IOException {
            out.writeByte(END);
            out.writeUTF(origin.namespace().toString());
            out.writeLong(origin.takenAt().toEpochMilli());
            out.writeLong(origin.revision());
            out.writeLong(origin.leap());
            out.writeLong(origin.sessionTimeout().toMillis());
            out.writeLong(origin.omitted());
            out.flush();
            out.write(checksum.digest());
            out.flush();
        }
    }

    /**
     * Reads the whole file. The visitor sees the entries before the checksum is compared.
     *
     * @throws DamagedBackupException if the file is not intact
     */
    Content read(Visitor visitor) throws IOException, InterruptedException {
        MessageDigest checksum = sha256();
        DataInputStream in = new DataInputStream(new DigestInputStream(
                new BufferedInputStream(Channels.newInputStream(channel.position(0)), BUFFER_BYTES), checksum));
        try {
            readHeader(in);
            Counts counts = new Counts();
            for (int type = in.readByte(); type != END; type = in.readByte()) {
                Export.Item item = readEntry(in, type);
                counts.add(item);
                visitor.visit(item, type == PORTABLE);
            }
            Origin origin = new Origin(
                    readNamespace(in),
                    Instant.ofEpochMilli(readNumber(in, MAX_NUMBER)),
                    readNumber(in, MAX_NUMBER),
                    readNumber(in, MAX_NUMBER),
                    Duration.ofMillis(readNumber(in, Integer.MAX_VALUE)),
                    readNumber(in, MAX_NUMBER));
            return new Content(counts.summary(readChecksum(in, checksum.digest()), origin), origin);
        } catch (EOFException e) {
            throw damaged("it ends too early", e);
        }
    }

    private void readHeader(DataInputStream in) throws IOException {
        if (in.readLong() != MAGIC) {
            throw new DamagedBackupException(
                    name + " is not a backup of Quorate, or is damaged; choose another file", null);
        }
        int version = in.readInt();
        if (version != VERSION) {
            throw new DamagedBackupException(
                    name + " has format " + version + ", and this release reads format " + VERSION
                            + "; use the newer release that has written it. If there is none, the file is damaged",
                    null);
        }
    }

    private Export.Item readEntry(DataInputStream in, int type) throws IOException {
        if (type != PLAIN && type != PORTABLE) {
            throw damaged("an entry has an unknown type", null);
        }
        Export.Item item;
        try {
            item = EntryCodec.read(in);
        } catch (IllegalArgumentException | UTFDataFormatException e) {
            throw damaged("an entry cannot be read", e);
        }
        Key key = item.entry().key();
        if (key.isRoot()
                || key.startsWith(Generation.KEY)
                || key.segments().stream().anyMatch(TicketName::isReserved)) {
            throw damaged("an entry has a reserved key", null);
        }
        return item;
    }

    private long readNumber(DataInputStream in, long max) throws IOException {
        long number = in.readLong();
        if (number < 0 || number > max) {
            throw damaged("a number at its end is out of range", null);
        }
        return number;
    }

    private Key readNamespace(DataInputStream in) throws IOException {
        try {
            return EntryCodec.key(in.readUTF());
        } catch (IllegalArgumentException | UTFDataFormatException e) {
            throw damaged("its namespace cannot be read", e);
        }
    }

    /** Compares the checksum, and returns the id of the file. */
    private String readChecksum(DataInputStream in, byte[] expected) throws IOException {
        byte[] stored = new byte[expected.length];
        in.readFully(stored);
        if (!Arrays.equals(stored, expected) || in.read() >= 0) {
            throw damaged("its checksum is wrong", null);
        }
        return HexFormat.of().formatHex(stored, 0, ID_BYTES);
    }

    DamagedBackupException damaged(String symptom, @Nullable Throwable cause) {
        return new DamagedBackupException(
                name + " is damaged: " + symptom + "; copy it again, or choose another backup", cause);
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("each JDK has SHA-256", e);
        }
    }

    /** Counts the entries of a file. */
    private static final class Counts {

        private final SortedMap<String, Long> byRoot = new TreeMap<>();
        private long entries;
        private long values;
        private long accessLists;

        void add(Export.Item item) {
            entries++;
            boolean hasValue = item.entry().optionalValue().map(Bytes::size).orElse(0) > 0;
            values += hasValue && !Inventory.isBookkeeping(item.entry().key()) ? 1 : 0;
            accessLists += item.accessList().isEmpty() ? 0 : 1;
            String path = item.entry().key().toString();
            int slash = path.indexOf('/', 1);
            String root = path.substring(1, slash < 0 ? path.length() : slash);
            if (byRoot.size() < MAX_ROOTS || byRoot.containsKey(root)) {
                byRoot.merge(root, 1L, Long::sum);
            }
        }

        BackupSummary summary(String id, Origin origin) {
            return new BackupSummary(
                    id,
                    origin.namespace(),
                    origin.takenAt(),
                    origin.revision(),
                    entries,
                    values,
                    byRoot,
                    accessLists,
                    origin.omitted());
        }
    }
}
