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
 * <p>A key is any text of up to 1,024 characters without control characters. A configuration that is
 * {@linkplain ConfigUpdate#document one document} has the single key {@value #DOCUMENT}.
 */
public final class ConfigEntries {

    /** The key of a configuration that is one document. */
    public static final String DOCUMENT = "document";

    /** No entries. */
    public static final ConfigEntries EMPTY = new ConfigEntries(new TreeMap<>());

    private final SortedMap<String, Bytes> values;

    /** Built at the first read of a key in another spelling, or of a missing key. */
    private volatile @Nullable Map<List<String>, String> keysByPath;

    private ConfigEntries(SortedMap<String, Bytes> values) {
        this.values = Collections.unmodifiableSortedMap(values);
    }

    /** Copies a map. */
    public static ConfigEntries of(Map<String, Bytes> values) {
        return values.isEmpty() ? EMPTY : new ConfigEntries(new TreeMap<>(values));
    }

    /** Encodes the values of a map as UTF-8. */
    public static ConfigEntries ofText(Map<String, String> values) {
        SortedMap<String, Bytes> encoded = new TreeMap<>();
        values.forEach((key, value) -> encoded.put(key, Bytes.utf8(value)));
        return of(encoded);
    }

    /** Returns an unmodifiable map, ordered by key. */
    public SortedMap<String, Bytes> asMap() {
        return values;
    }

    /** Returns the keys in order. */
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

    /** Returns the value of a key as text. The value is UTF-8, or UTF-16 with a byte order mark. */
    public Optional<String> text(String key) {
        return Optional.ofNullable(values.get(key)).map(value -> PlainText.of(value.toByteArray()));
    }

    /**
     * Returns the value of a key, or the default if the key is missing, and throws if the value is malformed. A dot and
     * a slash in the key mean the same. All other characters must match, so {@code maxSize} does not find
     * {@code max-size}. The default may be null. To refuse a malformed value before it is published, read it in a
     * {@linkplain ConfigWatcher.Builder#require rule} of the watcher.
     *
     * @param type a type that a {@linkplain ConfigCodec#ofRecord record} reads from one text, such as an enum or a URI
     * @throws InvalidConfigException if the value does not have that type. It names the key, but not the value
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

    /** Returns the text of a key, or the default if the key is missing. A document has the key {@link #DOCUMENT}. */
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

    /** Returns the keys that only one of both has, or whose values differ. */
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

    /** Names the keys and the sizes of the values. A value may be a secret that must not reach a log. */
    @Override
    public String toString() {
        return printable(values.toString());
    }
}
