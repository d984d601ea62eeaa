package io.quorate.config.internal.storage;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.recipe.Fields;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Prepares the stored values of a configuration for a backup, whose entries get new times and meet new sessions. */
public final class PortableConfig {

    /** The heading of a head. */
    public static final String HEAD = "quorate configuration 1";

    /** The field of a head that lists the sessions of the canary. */
    public static final String SESSIONS = "sessions";

    /** The beginning of a revision. Eight bytes for its time follow. */
    public static final String REVISION = "quorate configuration revision 1\n";

    private PortableConfig() {}

    /** Returns the value of a head or a revision for a backup. Empty for any other entry. */
    public static Optional<Bytes> portableValue(Entry entry) {
        byte[] value = entry.optionalValue().orElse(Bytes.EMPTY).toByteArray();
        String start = new String(value, 0, Math.min(value.length, REVISION.length()), StandardCharsets.US_ASCII);
        if (start.startsWith(HEAD)) {
            // Another backend may give the same numbers to other sessions.
            return Fields.parse(HEAD, Bytes.of(value))
                    .filter(fields -> fields.find(SESSIONS).isPresent())
                    .map(fields -> fields.put(SESSIONS, "").format(HEAD));
        }
        ByteBuffer buffer = ByteBuffer.wrap(value);
        int time = REVISION.length();
        if (!start.equals(REVISION) || value.length < time + Long.BYTES || buffer.getLong(time) != 0) {
            return Optional.empty();
        }
        return Optional.of(
                Bytes.of(buffer.putLong(time, entry.createdAt().toEpochMilli()).array()));
    }
}
