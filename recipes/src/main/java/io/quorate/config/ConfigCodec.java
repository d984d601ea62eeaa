package io.quorate.config;

import io.quorate.Incubating;
import io.quorate.config.internal.binding.RecordCodec;
import java.util.Map;

/**
 * Decodes the entries of a configuration.
 *
 * <p>Each watcher calls it on one thread at a time. It must not block. The messages of its exceptions are logged and
 * published, so they must not contain secrets.
 *
 * @param <T> an immutable type
 */
@FunctionalInterface
public interface ConfigCodec<T> {

    /**
     * Decodes a whole configuration.
     *
     * @throws InvalidConfigException if anything is wrong, naming each problem with its path. Any other exception
     *     counts as a single problem
     */
    T decode(ConfigEntries entries);

    /**
     * Decodes a whole configuration, ignores the keys that this release does not know, and reports how it uses each
     * key. A watcher calls this method. By default it calls {@link #decode(ConfigEntries)} and reports nothing: the
     * codec then counts as knowing every key that it does not refuse, and the inspector shows none of its values.
     *
     * @param keys receives the reports, also if the method throws afterwards
     * @throws InvalidConfigException if anything else than an unknown key is wrong
     */
    @Incubating
    default T decode(ConfigEntries entries, KeyReport keys) {
        return decode(entries);
    }

    /**
     * Returns whether a value that is decoded from no entries consists of defaults, which
     * {@link ConfigWatcher#current()} may return while the backend cannot be reached. True for the codecs of records,
     * and otherwise false by default.
     */
    @Incubating
    default boolean hasDefaults() {
        return false;
    }

    /** Receives how a codec uses the keys of a configuration. Valid only during the call that it was passed to. */
    @Incubating
    interface KeyReport {

        /**
         * Reports a key that the codec ignores.
         *
         * @param key a key of the entries, or a path with slashes within a document
         * @param reason a text for people without the key and its value, such as {@code unknown key; there are min,
         *     max}
         */
        void unknown(String key, String reason);

        /** Reports a key of the entries whose value tools may show. */
        void plain(String key);

        /** Reports a key of the entries whose value tools must not show, even if another release calls it plain. */
        void secret(String key);

        /**
         * Reports that only a restart is certain to apply the new value of a key, or its removal. The answer to a check
         * and the status then say so.
         *
         * @param key a key, or a path within a document
         */
        void needsRestart(String key);

        /**
         * Reports a key that the application may use, but whose value the codec cannot try. It may know no reader of
         * the key, or a trial may have side effects. The publisher then gets a warning for the first 100.
         *
         * @param key a key, or a path within a document
         */
        default void unchecked(String key) {}

        /**
         * Reports all values that take effect. A codec calls this if it knows keys that have no effect, for example
         * because an argument of the program overrides them. A rollout then tries a change only on the instances for
         * which these values differ. They never leave the process.
         *
         * @param values the values by their keys, or by their paths within the key {@value ConfigEntries#DOCUMENT}
         */
        default void inEffect(Map<String, String> values) {}
    }

    /**
     * Returns a codec of records, one entry for each component.
     *
     * <p>The key of a component is its name. The name of a nested component follows after a slash or a dot:
     * {@code pool/maxSize}. Other spellings may differ in upper and lower case, {@code -} and {@code _}:
     * {@code pool/max-size} also sets {@code pool/maxSize}. Two keys for one component are an error. The keys of a
     * {@code Map} have only one spelling. Put one in brackets if it contains a dot or a slash:
     * {@code hosts[https://example.org]}. Values are text:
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
     *       {@code hosts/1} and so on; empty if there is none;
     *   <li>{@code Set}: written as a {@code List}; it keeps the order and drops repeated elements;
     *   <li>{@code Map} from {@code String}: one element for each key; empty if there is none.
     * </ul>
     *
     * <p>A missing component gets its {@link DefaultValue}. Without one it is {@code null} if it has an annotation
     * {@code @Nullable} that is kept at run time, such as JSpecify's, and otherwise an error. A watcher ignores and
     * reports a key without a component; {@link #decode(ConfigEntries)} refuses it. An exception of the record's
     * constructor is an error at its path. All errors are reported at once.
     *
     * @throws IllegalArgumentException if the type is no record, if a component has a type that cannot be decoded, or
     *     if the package of the record is not open to {@code io.quorate.recipes}
     */
    static <T> ConfigCodec<T> ofRecord(Class<T> type) {
        return RecordCodec.of(type);
    }

    /** Returns a codec whose value is the entries themselves. */
    static ConfigCodec<ConfigEntries> raw() {
        return entries -> entries;
    }
}
