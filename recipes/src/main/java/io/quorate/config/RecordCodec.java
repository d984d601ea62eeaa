package io.quorate.config;

import io.quorate.Bytes;
import io.quorate.internal.PlainText;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Decodes a record from one entry for each component. */
final class RecordCodec<T extends Record> implements ConfigCodec<T> {

    private final Class<T> type;
    private final Shape shape;

    private RecordCodec(Class<T> type, Shape shape) {
        this.type = type;
        this.shape = shape;
    }

    /**
     * Returns the codec of a type.
     *
     * @throws IllegalArgumentException if it has a component that cannot be decoded
     */
    static <T extends Record> RecordCodec<T> of(Class<T> type) {
        return new RecordCodec<>(type, Shapes.of(type));
    }

    @Override
    public T decode(ConfigEntries entries) {
        List<String> problems = new ArrayList<>();
        KeyTree tree = tree(entries, new HashMap<>(), problems);
        Object decoded = shape.read(tree, "", problems);
        KeyUsage usage = new KeyUsage();
        tree.report(path -> path, usage);
        problems.addAll(usage.problems(key -> true));
        return result(decoded, problems);
    }

    @Override
    public T decode(ConfigEntries entries, KeyReport keys) {
        List<String> problems = new ArrayList<>();
        Map<String, String> spelled = new HashMap<>();
        KeyTree tree = tree(entries, spelled, problems);
        Object decoded = shape.read(tree, "", problems);
        tree.report(path -> spelled.getOrDefault(path, path), keys);
        return result(decoded, problems);
    }

    private T result(@Nullable Object decoded, List<String> problems) {
        if (!problems.isEmpty() || decoded == null) {
            throw new InvalidConfigException(problems);
        }
        return type.cast(decoded);
    }

    @Override
    public String canonicalKey(String key) {
        return shape.canonical(key.replace('.', '/'));
    }

    /** Builds the tree of the entries, and notes the key of each path in {@code spelled}. */
    private KeyTree tree(ConfigEntries entries, Map<String, String> spelled, List<String> problems) {
        KeyTree tree = new KeyTree();
        for (Map.Entry<String, Bytes> entry : entries.asMap().entrySet()) {
            String path = canonicalKey(entry.getKey());
            String other = spelled.putIfAbsent(path, entry.getKey());
            if (other != null) {
                problems.add(path + ": occurs twice, as '" + other + "' and as '" + entry.getKey() + "'; remove one");
                continue;
            }
            try {
                tree.put(path, PlainText.decode(entry.getValue().toByteArray()));
            } catch (IllegalArgumentException e) {
                problems.add(path + ": the value is not UTF-8");
            }
        }
        return tree;
    }
}
