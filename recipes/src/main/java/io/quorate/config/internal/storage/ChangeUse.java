package io.quorate.config.internal.storage;

import io.quorate.config.ConfigEntries;
import io.quorate.config.internal.binding.KeyUsage;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The part of a change that one instance uses. The instance works it out, because only its codec knows what a removed
 * key or a document means to it.
 *
 * @param keys the changed keys of the entries that it uses
 * @param kind tells instances apart that use those keys differently, such as other parts of a document. It is empty if
 *     the instance uses their whole values
 */
public record ChangeUse(Set<String> keys, String kind) {

    static final ChangeUse NONE = new ChangeUse(Set.of(), "");

    /** The kind of a codec that reports nothing. It may use any key, but does not replace a known user of that key. */
    private static final String UNREPORTED = "unreported";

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
            return ofValues(changed, before, after);
        }
        changed.removeIf(key -> !before.knows(key) && !after.knows(key));
        if (before.usage().isEmpty() && after.usage().isEmpty()) {
            return new ChangeUse(changed, UNREPORTED);
        }
        Set<String> ignored =
                Stream.concat(before.unknownPaths(), after.unknownPaths()).collect(Collectors.toSet());
        // A document may have changed only in the parts that this instance ignores.
        return !ignored.isEmpty() && before.value().equals(after.value())
                ? NONE
                : new ChangeUse(changed, kindOf(ignored));
    }

    private static ChangeUse ofValues(Set<String> changed, Decoded before, Decoded after) {
        Map<String, String> old = before.usage().valuesInEffect().orElse(Map.of());
        Map<String, String> next = after.usage().valuesInEffect().orElseThrow();
        Set<String> used = new HashSet<>(old.keySet());
        used.addAll(next.keySet());
        used.removeIf(name -> Objects.equals(old.get(name), next.get(name)));
        Set<String> paths = new HashSet<>(used);
        paths.removeAll(before.entries().keys());
        paths.removeAll(after.entries().keys());
        changed.removeIf(key -> !used.contains(key) && (paths.isEmpty() || !key.equals(ConfigEntries.DOCUMENT)));
        // An instance that knows no reader of a key may not use it, so it does not replace a known user of that key.
        boolean isRead = used.stream()
                .allMatch(name -> before.usage().isPlain(name) || after.usage().isPlain(name));
        return new ChangeUse(changed, (isRead ? "" : UNREPORTED) + kindOf(paths));
    }

    /** Returns a hash, because a document may have more paths than fit into a status. */
    private static String kindOf(Set<String> paths) {
        return paths.isEmpty()
                ? ""
                : Integer.toHexString(new TreeSet<>(paths).toString().hashCode());
    }
}
