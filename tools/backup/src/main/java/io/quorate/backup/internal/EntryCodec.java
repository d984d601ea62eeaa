package io.quorate.backup.internal;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.InvalidKeyException;
import io.quorate.Key;
import io.quorate.spi.Export;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The binary form of an exported entry. It allocates little memory for damaged input. */
final class EntryCodec {

    /** Larger than the values that any backend takes. */
    private static final int MAX_VALUE_BYTES = 32 << 20;

    private static final int NO_VALUE = -1;

    private EntryCodec() {}

    static void write(DataOutput out, Export.Item item) throws IOException {
        Entry entry = item.entry();
        out.writeUTF(entry.key().toString());
        out.writeLong(entry.createRevision());
        out.writeLong(entry.modRevision());
        out.writeLong(entry.createdAt().toEpochMilli());
        Bytes value = entry.value();
        out.writeInt(value == null ? NO_VALUE : value.size());
        if (value != null) {
            out.write(value.toByteArray());
        }
        out.writeInt(item.accessList().size());
        for (Export.Grant grant : item.accessList()) {
            out.writeInt(grant.permissions());
            out.writeUTF(grant.scheme());
            out.writeUTF(grant.identity());
        }
    }

    /**
     * Reads an entry.
     *
     * @throws IllegalArgumentException if the bytes are no entry
     */
    static Export.Item read(DataInput in) throws IOException {
        Key key = key(in.readUTF());
        long created = in.readLong();
        long modified = in.readLong();
        Instant createdAt = Instant.ofEpochMilli(in.readLong());
        Entry entry = new Entry(key, readValue(in), created, modified, null, createdAt);
        int grants = in.readInt();
        if (grants < 0 || grants > Character.MAX_VALUE) {
            throw new IllegalArgumentException("an access list claims " + grants + " lines");
        }
        List<Export.Grant> accessList = new ArrayList<>();
        while (accessList.size() < grants) {
            accessList.add(new Export.Grant(in.readInt(), in.readUTF(), in.readUTF()));
        }
        return new Export.Item(entry, accessList);
    }

    static Key key(String text) {
        try {
            return Key.of(text);
        } catch (InvalidKeyException e) {
            // The bytes may be a part of a secret value, so the message must not show them.
            throw new IllegalArgumentException("an entry has no valid key");
        }
    }

    private static @Nullable Bytes readValue(DataInput in) throws IOException {
        int length = in.readInt();
        if (length == NO_VALUE) {
            return null;
        }
        if (length < 0 || length > MAX_VALUE_BYTES) {
            throw new IllegalArgumentException("a value claims " + length + " bytes");
        }
        byte[] value = new byte[length];
        in.readFully(value);
        return Bytes.of(value);
    }
}
