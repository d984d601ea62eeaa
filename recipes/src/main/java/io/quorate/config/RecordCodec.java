package io.quorate.config;

import io.quorate.Bytes;
import io.quorate.internal.PlainText;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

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
        KeyTree tree = tree(entries, problems);
        Object decoded = shape.read(tree, "", problems);
        problems.addAll(tree.unknownKeys());
        if (!problems.isEmpty() || decoded == null) {
            throw new InvalidConfigException(problems);
        }
        return type.cast(decoded);
    }

    @Override
    public String canonicalKey(String key) {
        return shape.canonical(key.replace('.', '/'));
    }

    private KeyTree tree(ConfigEntries entries, List<String> problems) {
        KeyTree tree = new KeyTree();
        Map<String, String> spelled = new HashMap<>();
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
