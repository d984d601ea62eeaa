package io.quorate.config.internal.binding;

import static java.util.Objects.requireNonNull;

import io.quorate.config.ConfigCodec;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Collects the reports of a codec during one decoding: which keys are unknown, secret or need a restart. The watcher
 * copies them into its snapshot, or into its answer to a check. Not thread-safe.
 */
public final class KeyUsage implements ConfigCodec.KeyReport {

    private final SortedMap<String, String> unknown = new TreeMap<>();
    private final Set<String> plain = new HashSet<>();
    private final Set<String> secret = new HashSet<>();
    private final Set<String> restart = new TreeSet<>();
    private final Set<String> restartReasons = new TreeSet<>();
    private final Set<String> unchecked = new LinkedHashSet<>();
    private Optional<Map<String, String>> inEffect = Optional.empty();
    private boolean forbidsFallback;

    @Override
    public void unknown(String key, String reason) {
        unknown.put(key, requireNonNull(reason, "reason"));
    }

    @Override
    public void plain(String key) {
        plain.add(key);
    }

    @Override
    public void secret(String key) {
        secret.add(key);
    }

    @Override
    public void needsRestart(String key) {
        restart.add(key);
    }

    @Override
    public void needsRestart(String key, String reason) {
        restart.add(key);
        if (!reason.isEmpty()) {
            restartReasons.add(reason);
        }
    }

    @Override
    public void unchecked(String key) {
        unchecked.add(key);
    }

    @Override
    public void inEffect(Map<String, String> values) {
        inEffect = Optional.of(Map.copyOf(values));
    }

    @Override
    public void forbidFallback() {
        forbidsFallback = true;
    }

    public boolean forbidsFallback() {
        return forbidsFallback;
    }

    public Optional<Map<String, String>> valuesInEffect() {
        return inEffect;
    }

    /** Returns whether the codec has called no key unknown, plain or secret. */
    public boolean isEmpty() {
        return unknown.isEmpty() && plain.isEmpty() && secret.isEmpty();
    }

    /** Returns the reason for each unknown key. */
    public SortedMap<String, String> unknownKeys() {
        return unknown;
    }

    /** Returns a problem for each unknown key. */
    public List<String> problems() {
        return unknown.keySet().stream()
                .map(key -> key + ": " + unknown.get(key))
                .toList();
    }

    public Set<String> restartKeys() {
        return restart;
    }

    public Set<String> restartReasons() {
        return restartReasons;
    }

    public Set<String> uncheckedKeys() {
        return unchecked;
    }

    public boolean isPlain(String key) {
        return plain.contains(key);
    }

    public boolean isSecret(String key) {
        return secret.contains(key);
    }
}
