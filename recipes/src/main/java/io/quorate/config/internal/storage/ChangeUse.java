package io.quorate.config.internal.storage;

import io.quorate.config.ConfigEntries;
import io.quorate.config.internal.binding.KeyUsage;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The part of a change that one instance uses. The instance works it out, because only its codec knows what a removed
 * key or a document means to it. A rollout tests the change on instances that use it.
 *
 * <p>For example, a configuration has the keys {@code min}, {@code max} and {@code colour}, and a change sets the last
 * two. The result depends on what the instance's codec reports:
 *
 * <pre>
 * report of the codec                                 keys          kind
 * min and max are plain, colour is unknown            max           WHOLE_VALUES
 * nothing                                             colour, max   UNREPORTED
 * only min is in effect, because max is overridden    none          WHOLE_VALUES
 * </pre>
 *
 * <p>If the same values are one document, the only key is {@code document}. An instance that ignores {@code colour}
 * then uses that key, and its kind has a hash of the ignored path. It uses nothing if only {@code colour} changes.
 *
 * @param keys the changed keys of the entries that it uses
 * @param kind tells instances apart that use those keys differently, such as other parts of a document
 */
public record ChangeUse(Set<String> keys, Kind kind) {

    static final ChangeUse NONE = new ChangeUse(Set.of(), Kind.WHOLE_VALUES);

    /**
     * The way in which an instance uses the changed keys.
     *
     * @param isReported false if the instance cannot tell whether it reads them. It then does not replace a known user
     * @param pathsHash identifies the paths within a document that set this instance apart; empty if there are none
     */
    public record Kind(boolean isReported, String pathsHash) {

        static final Kind WHOLE_VALUES = new Kind(true, "");

        /** The kind of a codec that reports nothing. */
        static final Kind UNREPORTED = new Kind(false, "");

        private static final String UNREPORTED_PREFIX = "unreported";

        /** Keeps only a hash, because a document may have more paths than fit into a status. */
        static Kind of(boolean isReported, Set<String> paths) {
            int hash = new TreeSet<>(paths).toString().hashCode();
            return new Kind(isReported, paths.isEmpty() ? "" : Integer.toHexString(hash));
        }

        static Kind parse(String text) {
            return text.startsWith(UNREPORTED_PREFIX)
                    ? new Kind(false, text.substring(UNREPORTED_PREFIX.length()))
                    : new Kind(true, text);
        }

        /** Returns the stored form. */
        String format() {
            return isReported ? pathsHash : UNREPORTED_PREFIX + pathsHash;
        }
    }

    /**
     * The result of decoding some entries.
     *
     * @param value empty if they are invalid
     */
    public record Decoded(ConfigEntries entries, KeyUsage usage, Optional<?> value) {

        private boolean knows(String key) {
            return entries.keys().contains(key) && !usage.unknownKeys().containsKey(key);
        }

        private Stream<String> unknownPaths() {
            return usage.unknownKeys().keySet().stream()
                    .filter(path -> !entries.keys().contains(path));
        }
    }

    /** Compares the published revision with a candidate. */
    public static ChangeUse between(Decoded before, Decoded after) {
        Set<String> changed = before.entries().differenceTo(after.entries());
        if (after.usage().valuesInEffect().isPresent()) {
            return ofValuesInEffect(changed, before, after);
        }
        changed.removeIf(key -> !before.knows(key) && !after.knows(key));
        boolean reportsNothing = before.usage().isEmpty() && after.usage().isEmpty();
        if (reportsNothing) {
            return new ChangeUse(changed, Kind.UNREPORTED);
        }
        Set<String> ignoredPaths =
                Stream.concat(before.unknownPaths(), after.unknownPaths()).collect(Collectors.toSet());
        boolean changesOnlyIgnoredPaths =
                !ignoredPaths.isEmpty() && before.value().equals(after.value());
        return changesOnlyIgnoredPaths ? NONE : new ChangeUse(changed, Kind.of(true, ignoredPaths));
    }

    /** Compares the values that are in effect. Each has a name, which is a key or a path within the document. */
    private static ChangeUse ofValuesInEffect(Set<String> changed, Decoded before, Decoded after) {
        Set<String> changedNames = namesOfChangedValues(before, after);
        Set<String> changedPaths = pathsAmong(changedNames, before, after);
        boolean usesDocument = !changedPaths.isEmpty();
        Predicate<String> isUsed =
                key -> changedNames.contains(key) || (usesDocument && key.equals(ConfigEntries.DOCUMENT));
        changed.removeIf(isUsed.negate());
        // An instance that knows no reader of a key may not use it, so it does not replace a known user of that key.
        boolean isRead = changedNames.stream()
                .allMatch(name -> before.usage().isPlain(name) || after.usage().isPlain(name));
        return new ChangeUse(changed, Kind.of(isRead, changedPaths));
    }

    /**
     * Returns the keys and paths that the change alters, and that need a restart. A publisher cannot work that out for
     * a path, because it does not read the document.
     */
    public static Set<String> alteredRestartKeys(Decoded before, Decoded after) {
        Set<String> keys = new TreeSet<>(after.usage().restartKeys());
        keys.retainAll(after.usage().valuesInEffect().isPresent() ? namesOfChangedValues(before, after) : Set.of());
        return keys;
    }

    /** Returns the names of the values in effect that the change adds, removes or alters. */
    private static Set<String> namesOfChangedValues(Decoded before, Decoded after) {
        Map<String, String> old = before.usage().valuesInEffect().orElse(Map.of());
        Map<String, String> next = after.usage().valuesInEffect().orElseThrow();
        Set<String> names = new HashSet<>(old.keySet());
        names.addAll(next.keySet());
        names.removeIf(name -> Objects.equals(old.get(name), next.get(name)));
        return names;
    }

    /** Returns the names that are not keys of entries, and so must be paths within the document. */
    private static Set<String> pathsAmong(Set<String> names, Decoded before, Decoded after) {
        Set<String> paths = new HashSet<>(names);
        paths.removeAll(before.entries().keys());
        paths.removeAll(after.entries().keys());
        return paths;
    }
}
