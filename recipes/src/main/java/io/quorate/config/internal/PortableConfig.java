package io.quorate.config.internal;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.recipe.Fields;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * Adds the revision and the time of an entry to the stored values of a configuration, because a restored entry has new
 * ones. {@code Head} and {@code PublicationRecord} read the results.
 */
public final class PortableConfig {

    /** The heading of a configuration's root. */
    public static final String HEAD = "quorate configuration 1";

    /** The heading of a record in the history. */
    public static final String PUBLICATION = "quorate publication 1";

    /** The heading of a record from a backup. The revision and the time follow it, and then the original record. */
    public static final String RESTORED_PUBLICATION = "quorate restored publication 1";

    private PortableConfig() {}

    /** Returns the value of a root or of a record in the history for a backup. Empty for any other entry. */
    public static Optional<Bytes> portableValue(Entry entry) {
        return entry.optionalValue().flatMap(value -> head(entry, value).or(() -> publication(entry, value)));
    }

    private static Optional<Bytes> head(Entry entry, Bytes value) {
        return Optional.of(value)
                .filter(text -> beginsWith(text.toByteArray(), HEAD.getBytes(US_ASCII)))
                .flatMap(text -> Fields.parse(HEAD, text))
                .map(fields ->
                        fields.find("revision").isPresent() ? fields : fields.put("revision", entry.modRevision()))
                .map(fields -> fields.format(HEAD));
    }

    private static Optional<Bytes> publication(Entry entry, Bytes value) {
        byte[] record = value.toByteArray();
        byte[] heading = withLength(PUBLICATION);
        if (!beginsWith(record, heading)) {
            return Optional.empty();
        }
        byte[] restored = withLength(RESTORED_PUBLICATION);
        int rest = record.length - heading.length;
        return Optional.of(Bytes.of(ByteBuffer.allocate(restored.length + 2 * Long.BYTES + rest)
                .put(restored)
                .putLong(entry.createRevision())
                .putLong(entry.createdAt().toEpochMilli())
                .put(record, heading.length, rest)
                .array()));
    }

    /** Returns a heading as {@link java.io.DataOutput#writeUTF} writes it. */
    private static byte[] withLength(String heading) {
        return ByteBuffer.allocate(Short.BYTES + heading.length())
                .putShort((short) heading.length())
                .put(heading.getBytes(US_ASCII))
                .array();
    }

    private static boolean beginsWith(byte[] value, byte[] prefix) {
        return value.length >= prefix.length && Arrays.equals(value, 0, prefix.length, prefix, 0, prefix.length);
    }
}
