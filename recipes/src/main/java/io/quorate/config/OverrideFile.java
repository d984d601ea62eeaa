package io.quorate.config;

import static java.util.Objects.requireNonNull;

import io.quorate.Bytes;
import io.quorate.internal.PlainText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Reads an operator's file with overrides. */
final class OverrideFile {

    private static final long MAX_BYTES = 16L << 20;

    private final Path path;
    private final boolean singleEntry;

    OverrideFile(Path path, boolean singleEntry) {
        this.path = path;
        this.singleEntry = singleEntry;
    }

    /**
     * Reads the file. Returns no entries if it does not exist.
     *
     * @throws InvalidConfigException if it is malformed; the message never repeats a value
     * @throws IOException if it cannot be read
     */
    ConfigEntries read() throws IOException {
        byte[] bytes;
        try {
            if (Files.size(path) > MAX_BYTES) {
                throw refused("is larger than " + MAX_BYTES + " bytes");
            }
            bytes = Files.readAllBytes(path);
        } catch (NoSuchFileException e) {
            return ConfigEntries.EMPTY;
        }
        return singleEntry ? ConfigEntries.of(Map.of(ConfigEntries.DOCUMENT, Bytes.of(bytes))) : keys(bytes);
    }

    /**
     * Returns the overrides with the keys as they are spelled in the base. If two overrides have the same target, they
     * keep their spellings, and the codec refuses them.
     */
    static ConfigEntries matching(ConfigEntries overrides, ConfigEntries base, ConfigCodec<?> codec) {
        if (overrides.isEmpty()) {
            return overrides;
        }
        Map<String, String> baseKeys = new TreeMap<>();
        base.keys().forEach(key -> baseKeys.put(codec.canonicalKey(key), key));
        Map<String, List<String>> byTarget =
                overrides.keys().stream().collect(Collectors.groupingBy(key -> target(key, base, baseKeys, codec)));
        Map<String, Bytes> matched = new TreeMap<>();
        byTarget.forEach((target, keys) -> {
            for (String key : keys) {
                matched.put(
                        keys.size() == 1 ? target : key,
                        requireNonNull(overrides.asMap().get(key)));
            }
        });
        return ConfigEntries.of(matched);
    }

    private static String target(String key, ConfigEntries base, Map<String, String> baseKeys, ConfigCodec<?> codec) {
        String canonical = codec.canonicalKey(key);
        return base.keys().contains(key) ? key : baseKeys.getOrDefault(canonical, canonical);
    }

    private ConfigEntries keys(byte[] bytes) {
        Map<String, String> values;
        try {
            values = PlainText.parseProperties(bytes);
        } catch (IllegalArgumentException e) {
            throw refused(String.valueOf(e.getMessage()));
        }
        return ConfigEntries.ofText(values);
    }

    private InvalidConfigException refused(String why) {
        return new InvalidConfigException("the override file " + path + " " + why);
    }

    @Override
    public String toString() {
        return path.toString();
    }
}
