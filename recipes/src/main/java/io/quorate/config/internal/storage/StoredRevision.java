package io.quorate.config.internal.storage;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.config.ConfigEntries;
import io.quorate.config.ConfigPublisher.Revision;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The stored form of a configuration's revision, or of a candidate that the instances check before a publish. It never
 * changes, and has a heading, a time, the author, the comment, the number of keys, and then keys and values with their
 * lengths.
 *
 * @param restoredAt the time of the publish in milliseconds if the entry was restored from a backup, which gives it a
 *     new creation time; otherwise 0
 */
public record StoredRevision(long restoredAt, String author, String comment, ConfigEntries entries) {

    public Bytes format() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeBytes(PortableConfig.REVISION);
            out.writeLong(restoredAt);
            out.writeUTF(author);
            out.writeUTF(comment);
            out.writeInt(entries.size());
            for (Map.Entry<String, Bytes> entry : entries.asMap().entrySet()) {
                out.writeUTF(entry.getKey());
                out.writeInt(entry.getValue().size());
                out.write(entry.getValue().toByteArray());
            }
        } catch (IOException e) {
            throw new UncheckedIOException("memory does not fail", e);
        }
        return Bytes.of(bytes.toByteArray());
    }

    /** Reads the value of an entry; empty if it is damaged or has another format. */
    public static Optional<StoredRevision> parse(Entry entry) {
        return entry.optionalValue().flatMap(value -> parse(value.toByteArray()));
    }

    /** A wrong length never allocates more memory than there are bytes. */
    static Optional<StoredRevision> parse(byte[] bytes) {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
        try {
            String heading = new String(in.readNBytes(PortableConfig.REVISION.length()), StandardCharsets.US_ASCII);
            if (!heading.equals(PortableConfig.REVISION)) {
                return Optional.empty();
            }
            long restoredAt = in.readLong();
            String author = in.readUTF();
            String comment = in.readUTF();
            Map<String, Bytes> values = new TreeMap<>();
            for (int left = in.readInt(); left > 0; left--) {
                String key = in.readUTF();
                int size = in.readInt();
                if (size < 0 || size > in.available()) {
                    return Optional.empty();
                }
                values.put(key, Bytes.of(in.readNBytes(size)));
            }
            return in.available() > 0
                    ? Optional.empty()
                    : Optional.of(new StoredRevision(restoredAt, author, comment, ConfigEntries.of(values)));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Describes the revision in an entry for the history. */
    Revision describe(Entry entry, Optional<String> withdrawal) {
        return new Revision(
                ConfigKeys.numberOf(entry.key()),
                author,
                comment,
                restoredAt == 0 ? entry.createdAt() : Instant.ofEpochMilli(restoredAt),
                withdrawal);
    }
}
