package io.quorate.cli.config;

import io.quorate.Bytes;
import io.quorate.config.ConfigEntries;
import io.quorate.config.ConfigPublisher.Content;
import io.quorate.config.ConfigPublisher.Difference;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Lists the keys that differ between two configurations. Each path in a YAML or JSON document counts as a key. */
final class ConfigChanges {

    private static final String PATH = ConfigEntries.DOCUMENT + ":";

    private final Difference keys;

    ConfigChanges(Difference difference) {
        Content from = expanded(difference.from());
        Content to = expanded(difference.to());
        // Documents may differ only in their comments or their layout.
        keys = from.entries().equals(to.entries()) ? difference : new Difference(from, to);
    }

    /**
     * Replaces the key {@code document}, which holds a whole YAML or JSON file, by one key for each value in it, such
     * as {@code document:pool.size}. Later sections of a YAML file get their number, as in
     * {@code document:2:pool.size}.
     */
    private static Content expanded(Content content) {
        Map<String, Bytes> values = new TreeMap<>(content.entries().asMap());
        List<Map<String, String>> sections = Optional.ofNullable(values.get(ConfigEntries.DOCUMENT))
                .map(ConfigChanges::sections)
                .orElse(List.of());
        for (int i = 0; i < sections.size(); i++) {
            String prefix = i == 0 ? PATH : PATH + (i + 1) + ":";
            values.remove(ConfigEntries.DOCUMENT);
            sections.get(i).forEach((path, value) -> values.put(prefix + path, Bytes.utf8(value)));
        }
        return new Content(content.revision(), ConfigEntries.of(values));
    }

    private static List<Map<String, String>> sections(Bytes document) {
        for (ConfigFormat format : List.of(ConfigFormat.JSON, ConfigFormat.YAML)) {
            try {
                return format.sections(document.toByteArray());
            } catch (IllegalArgumentException e) {
                // A document that no format can read counts as one key.
            }
        }
        return List.of();
    }

    /** Returns the keys by the kind of their change. */
    Map<String, Set<String>> byKind() {
        Map<String, Set<String>> kinds = new LinkedHashMap<>();
        kinds.put("changed", keys.modified());
        kinds.put("added", keys.added());
        kinds.put("removed", keys.removed());
        return kinds;
    }

    /** Returns a line without values, such as {@code 2 keys changed, 1 removed}. */
    String summary() {
        String counts = byKind().entrySet().stream()
                .filter(kind -> !kind.getValue().isEmpty())
                .map(kind -> kind.getValue().size() + " " + kind.getKey())
                .collect(Collectors.joining(", "));
        return counts.isEmpty()
                ? "no key changed"
                : counts.replaceFirst(" ", counts.startsWith("1 ") ? " key " : " keys ");
    }

    /** Returns a row for each change, with both values. */
    List<Map<String, Object>> rows() {
        List<Map<String, Object>> rows = new ArrayList<>();
        byKind().forEach((kind, names) -> names.forEach(key -> {
            Map<String, Object> row = new LinkedHashMap<>();
            row.put("key", key);
            row.put("change", kind);
            row.put("from", keys.from().entries().text(key).orElse(""));
            row.put("to", keys.to().entries().text(key).orElse(""));
            rows.add(row);
        }));
        return rows;
    }

    /**
     * Returns the rows for a log. They show values only for {@code plainKeys}, which an instance reads and none treats
     * as a secret.
     */
    List<Map<String, Object>> rows(Set<String> plainKeys) {
        List<Map<String, Object>> rows = rows();
        for (Map<String, Object> row : rows) {
            String key = String.valueOf(row.get("key"));
            // The instances say nothing about a removed key, so it may have been a secret.
            boolean isPlain = keys.after(key).isPresent()
                    && plainKeys.contains(key.startsWith(PATH) ? ConfigEntries.DOCUMENT : key);
            if (!isPlain) {
                row.put("from", keys.before(key).isPresent() ? "***" : "");
                row.put("to", keys.after(key).isPresent() ? "***" : "");
            }
        }
        return rows;
    }
}
