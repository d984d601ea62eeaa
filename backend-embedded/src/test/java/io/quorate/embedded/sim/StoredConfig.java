package io.quorate.embedded.sim;

import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.config.ConfigEntries;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;

/** A revision of a configuration as the backend has committed it. It shares no code with the recipe that it checks. */
public record StoredConfig(String comment, ConfigEntries entries) {

    /** The first line of a stored revision. */
    public static final String HEADING = "quorate configuration revision 1\n";

    /** Returns the key of a revision. */
    public static Key keyOf(String name, long revision) {
        return Key.of("/config-revisions/" + name + "/" + revision);
    }

    /** Reads the entry of a revision. */
    public static StoredConfig of(Entry entry) {
        byte[] bytes = entry.optionalValue().orElseThrow().toByteArray();
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
            // The heading, the time and the author do not matter here.
            in.skipNBytes(HEADING.length() + (long) Long.BYTES);
            in.readUTF();
            String comment = in.readUTF();
            Map<String, String> values = new TreeMap<>();
            for (int left = in.readInt(); left > 0; left--) {
                values.put(in.readUTF(), new String(in.readNBytes(in.readInt()), StandardCharsets.UTF_8));
            }
            return new StoredConfig(comment, ConfigEntries.ofText(values));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
