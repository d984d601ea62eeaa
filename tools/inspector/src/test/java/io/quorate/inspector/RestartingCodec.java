package io.quorate.inspector;

import io.quorate.config.ConfigCodec;
import io.quorate.config.ConfigEntries;
import java.util.Map;
import java.util.Optional;

/** The codec of an application that reads its values only at startup. The key {@code gateway} is a secret. */
record RestartingCodec(Map<String, String> atStartup) implements ConfigCodec<ConfigEntries> {

    @Override
    public ConfigEntries decode(ConfigEntries entries) {
        return entries;
    }

    @Override
    public ConfigEntries decode(ConfigEntries entries, KeyReport keys) {
        keys.plain("limit");
        keys.secret("gateway");
        atStartup.forEach((key, value) -> {
            if (!entries.text(key).equals(Optional.of(value))) {
                keys.needsRestart(key);
            }
        });
        return entries;
    }
}
