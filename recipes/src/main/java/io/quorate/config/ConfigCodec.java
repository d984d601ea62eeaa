package io.quorate.config;

import io.quorate.ForAuthors;
import io.quorate.Incubating;
import io.quorate.config.internal.binding.RecordCodec;
import java.util.Map;

/**
 * Converts the keys and values of a configuration into your own type. Use {@link #ofRecord} for a record, or write a
 * codec as a lambda:
 *
 * <pre>{@code
 * ConfigCodec<Duration> codec = entries -> entries.getDuration("timeout", Duration.ofSeconds(5));
 * }</pre>
 *
 * <p>Each watcher calls its codec on one thread at a time. A codec must not block. The messages of its exceptions are
 * logged and sent to publishers, so they must not contain secrets.
 *
 * @param <T> an immutable type
 */
@FunctionalInterface
public interface ConfigCodec<T> {

    /**
     * Decodes a whole configuration.
     *
     * @throws InvalidConfigException if the configuration is invalid. The exception lists each problem with the path of
     *     its key. If a codec throws any other exception, the watcher reports that as a single problem
     */
    T decode(ConfigEntries entries);

    /**
     * Decodes a whole configuration, and reports how your application uses each key. A watcher calls this method. An
     * implementation should report and ignore unknown keys, because they may be meant for another release of your
     * application.
     *
     * <p>The default implementation calls {@link #decode(ConfigEntries)} and reports nothing. Unless decoding fails,
     * Quorate then assumes that the codec knows every key. Tools such as the inspector hide the values, because the
     * codec has not marked any of them as safe to show.
     *
     * @param keys receives the codec's reports about the keys. The reports count even if this method then throws
     * @throws InvalidConfigException if the configuration has any problem other than an unknown key
     */
    @Incubating
    default T decode(ConfigEntries entries, KeyReport keys) {
        return decode(entries);
    }

    /**
     * Returns whether decoding an empty configuration gives your application's default values. If so,
     * {@link ConfigWatcher#current()} may return these defaults when the backend is unreachable at startup. A codec
     * from {@link #ofRecord} returns true. The default implementation returns false.
     */
    @Incubating
    default boolean hasDefaults() {
        return false;
    }

    /**
     * Collects a codec's reports about the keys of a configuration. Use this object only during the {@code decode} call
     * that receives it.
     */
    @Incubating
    interface KeyReport {

        /**
         * Reports a key that the codec does not know, and therefore ignores.
         *
         * @param key a configuration key, or a slash-separated path within a document
         * @param reason a readable explanation that contains neither the key nor its value, such as {@code unknown key;
         *     expected min or max}
         */
        void unknown(String key, String reason);

        /** Reports that the value of a configuration key is not secret, so tools may show the value. */
        void plain(String key);

        /**
         * Reports that the value of a configuration key is secret. Tools hide the value, even if another instance
         * reports the same key as {@link #plain}.
         */
        void secret(String key);

        /**
         * Reports that the application may need a restart before a change or removal of this key takes effect. The
         * results of {@link ConfigPublisher#check} and {@link ConfigPublisher#status()} list such keys.
         *
         * @param key a key, or a path within a document
         */
        void needsRestart(String key);

        /**
         * Reports a key that may need a restart, and lets {@link ConfigPublisher#status()} say why.
         *
         * @param reason a readable explanation that contains no value, or an empty string if there is none
         */
        default void needsRestart(String key, String reason) {
            needsRestart(key);
        }

        /**
         * Reports that the application may use a key, but that the codec cannot validate the key's value. For example,
         * the codec may not know which code reads the key, or validating the value may have side effects. The publisher
         * receives a warning about the first 100 keys that you report in this way.
         *
         * @param key a key, or a path within a document
         */
        default void unchecked(String key) {}

        /**
         * Reports all configuration values that actually take effect in this instance. Call this method if some known
         * keys have no effect here, for example because a command-line argument overrides them. A
         * {@linkplain ConfigPublisher#rollOut rollout} then tests an update on this instance only if the update changes
         * the reported values. Quorate never sends the reported values to another process.
         *
         * @param values a map from each key to its value. If the configuration is one document, use the paths within
         *     that document as the keys
         */
        default void inEffect(Map<String, String> values) {}

        /**
         * Reports that no older revision may take the place of the one that the codec is about to refuse. A watcher
         * that has a snapshot keeps it. A watcher without one waits for a valid revision.
         */
        @ForAuthors
        default void forbidFallback() {}
    }

    /**
     * Returns a codec that fills each component of a record from the key with the same name.
     *
     * <p>For a nested record, join the names with a slash or a dot, as in {@code pool/maxSize}. The codec ignores case,
     * hyphens and underscores in these names, so {@code pool/max-size} sets the same component. Two keys for one
     * component are an error. The keys of a {@code Map} keep their exact spelling. If a map key contains a dot or a
     * slash, put it in brackets: {@code hosts[https://example.org]}.
     *
     * <p>You write all values as strings. A component can have these types:
     *
     * <ul>
     *   <li>{@code String}, the primitives and their wrappers, {@code BigDecimal}, {@code URI}; a boolean is
     *       {@code true} or {@code false};
     *   <li>enums: the name of the constant, in upper or lower case, with {@code -} or {@code _};
     *   <li>{@code Duration}, such as {@code 250ms}, {@code 30s}, {@code 5m}, {@code 2h}, {@code 1d} or {@code PT30S};
     *       {@link DataSize}, such as {@code 512B}, {@code 64KiB}, {@code 10MiB}, {@code 2GiB}; {@link Secret};
     *   <li>the dates, times, zones and periods of {@code java.time}, in their ISO 8601 forms;
     *   <li>{@code Optional} of any type, empty if the key is missing;
     *   <li>{@code List}: one entry with the elements separated by commas, or the elements at {@code hosts/0},
     *       {@code hosts/1} and so on; the list is empty if no such key exists;
     *   <li>{@code Set}: written as a {@code List}; it keeps the order and drops repeated elements;
     *   <li>{@code Map} with {@code String} keys: each nested key, such as {@code limits/gold}, becomes one map entry;
     *       the map is empty if no such key exists.
     * </ul>
     *
     * <p>If a key is missing, the component gets its {@link DefaultValue}. A component without a default is
     * {@code null} if it has a {@code @Nullable} annotation that is retained at run time, such as JSpecify's. Otherwise
     * the missing key is an error.
     *
     * <p>If a key matches no component, a watcher ignores and reports the key, whereas a direct call of
     * {@link #decode(ConfigEntries)} throws an exception. If a record's constructor throws an exception, the codec
     * reports an error with the path of that record. The codec reports all errors together.
     *
     * @throws IllegalArgumentException if the type is not a record, if a component has an unsupported type, or if the
     *     record's package is not open to the module {@code io.quorate.recipes}
     */
    static <T> ConfigCodec<T> ofRecord(Class<T> type) {
        return RecordCodec.of(type);
    }

    /** Returns a codec that passes the entries on unchanged, so that you can read them by key. */
    static ConfigCodec<ConfigEntries> raw() {
        return entries -> entries;
    }
}
