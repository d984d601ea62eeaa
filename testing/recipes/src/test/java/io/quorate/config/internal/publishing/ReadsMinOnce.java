package io.quorate.config.internal.publishing;

import io.quorate.config.ConfigCodec;
import io.quorate.config.ConfigEntries;
import java.util.Optional;

/** The codec of an application that has read the key {@code min} at its start, and never reads it again. */
record ReadsMinOnce(String atStart) implements ConfigCodec<ConfigEntries> {

    @Override
    public ConfigEntries decode(ConfigEntries entries) {
        return entries;
    }

    @Override
    public ConfigEntries decode(ConfigEntries entries, KeyReport keys) {
        if (!entries.text("min").equals(Optional.of(atStart))) {
            keys.needsRestart("min");
        }
        return entries;
    }
}
