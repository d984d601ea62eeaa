package io.quorate.config;

import static io.quorate.internal.Printable.printable;

import io.quorate.Bytes;
import io.quorate.config.internal.binding.RecordCodec;
import io.quorate.internal.KeySpelling;
import io.quorate.internal.PlainText;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a configuration and their undecoded values. Immutable.
 *
 * <pre>{@code
 * ConfigEntries entries = ConfigEntries.ofText(Map.of("pool/size", "16"));
 * int poolSize = entries.getInt("pool/size", 8);
 * }</pre>
 *
 * <p>A key is any string of up to 1,024 characters without control characters. If you publish a configuration as
 * {@linkplain ConfigUpdate#document one document}, it has the single key {@value #DOCUMENT}.
 */
public final class ConfigEntries {

    /** The key under which {@link ConfigUpdate#document} stores a whole JSON or YAML document. */
    public static final String DOCUMENT = "document";

    /** No entries. */
    public static final ConfigEntries EMPTY = new ConfigEntries(new TreeMap<>());

    private final SortedMap<String, Bytes> values;

    /** Built at the first read of a key in another spelling, or of a missing key. */
    private volatile @Nullable Map<List<String>, String> keysByPath;

    private ConfigEntries(SortedMap<String, Bytes> values) {
        this.values = Collections.unmodifiableSortedMap(values);
    }

    /** Returns entries that are a copy of the given map. */
    public static ConfigEntries of(Map<String, Bytes> values) {
        return values.isEmpty() ? EMPTY : new ConfigEntries(new TreeMap<>(values));
    }

    /** Returns entries with the keys and values of the given map. The values are encoded as UTF-8. */
    public static ConfigEntries ofText(Map<String, String> values) {
        SortedMap<String, Bytes> encoded = new TreeMap<>();
        values.forEach((key, value) -> encoded.put(key, Bytes.utf8(value)));
        return of(encoded);
    }

    /** Returns an unmodifiable map, ordered by key. */
    public SortedMap<String, Bytes> asMap() {
        return values;
    }

    /** Returns the keys in sorted order. */
    public Set<String> keys() {
        return values.keySet();
    }

    /** Returns the number of keys. */
    public int size() {
        return values.size();
    }

    /** Returns whether there is no key. */
    public boolean isEmpty() {
        return values.isEmpty();
    }

    /**
     * Returns the value of a key as a string, or empty if the key is missing. The stored bytes are read as UTF-8, or as
     * UTF-16 if they begin with a UTF-16 byte order mark.
     */
    public Optional<String> text(String key) {
        return Optional.ofNullable(values.get(key)).map(value -> PlainText.of(value.toByteArray()));
    }

    /**
     * Returns the value of a key, or the default if the key is missing, and throws if the value is malformed. The
     * default may be null.
     *
     * <p>A dot and a slash in the key mean the same. All other characters must match, so {@code maxSize} does not find
     * {@code max-size}.
     *
     * <p>To keep a malformed value from being published, also call this method in a condition that you pass to
     * {@link ConfigWatcher.Builder#require}. The exception then makes the watcher refuse the update.
     *
     * @param type any type that {@link ConfigCodec#ofRecord} can read from a single string, such as an enum or a URI
     * @throws InvalidConfigException if the value cannot be converted to that type. The message contains the key, but
     *     not the value
     * @throws IllegalArgumentException if the type is not supported
     */
    public <T> T get(String key, Class<T> type, T byDefault) {
        return RecordCodec.convert(key, text(publishedSpelling(key)), type).orElse(byDefault);
    }

    /** A publish of {@code pool/size} replaces {@code pool.size}. */
    private String publishedSpelling(String key) {
        if (values.containsKey(key)) {
            return key;
        }
        Map<List<String>, String> known = keysByPath;
        if (known == null) {
            known = new HashMap<>();
            for (String published : values.keySet()) {
                known.put(KeySpelling.segments(published), published);
            }
            keysByPath = known;
        }
        return known.getOrDefault(KeySpelling.segments(key), key);
    }

    /**
     * Returns the text of a key, or the default if the key is missing. To read a configuration that was published as
     * one document, pass {@link #DOCUMENT} as the key.
     */
    public String getString(String key, String byDefault) {
        return get(key, String.class, byDefault);
    }

    /** Reads an int as {@link #get} does: a missing key gives the default, and a malformed value throws. */
    public int getInt(String key, int byDefault) {
        return get(key, Integer.class, byDefault);
    }

    /** Reads a long as {@link #get} does: a missing key gives the default, and a malformed value throws. */
    public long getLong(String key, long byDefault) {
        return get(key, Long.class, byDefault);
    }

    /** Reads a finite number as {@link #get} does: a missing key gives the default, and a malformed value throws. */
    public double getDouble(String key, double byDefault) {
        return get(key, Double.class, byDefault);
    }

    /**
     * Reads {@code true} or {@code false} as {@link #get} does: a missing key gives the default, and a malformed value
     * throws.
     */
    public boolean getBoolean(String key, boolean byDefault) {
        return get(key, Boolean.class, byDefault);
    }

    /**
     * Reads a duration such as {@code 30s} as {@link #get} does: a missing key gives the default, and a malformed value
     * throws.
     */
    public Duration getDuration(String key, Duration byDefault) {
        return get(key, Duration.class, byDefault);
    }

    /**
     * Returns the keys whose values differ between these entries and the given ones, including keys that only one side
     * has.
     */
    public Set<String> differenceTo(ConfigEntries other) {
        Set<String> different = new TreeSet<>(values.keySet());
        different.addAll(other.values.keySet());
        different.removeIf(key -> {
            Bytes mine = values.get(key);
            return mine != null && Objects.equals(mine, other.values.get(key));
        });
        return different;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof ConfigEntries that && values.equals(that.values);
    }

    @Override
    public int hashCode() {
        return values.hashCode();
    }

    /** Returns the keys and the sizes of their values. The values are left out, because they may be secrets. */
    @Override
    public String toString() {
        return printable(values.toString());
    }
}
