package io.quorate.config;

import io.quorate.internal.PlainText;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decodes a record from one entry for each component. */
final class RecordCodec<T> implements ConfigCodec<T> {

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
    static <T> RecordCodec<T> of(Class<T> type) {
        return new RecordCodec<>(type, Shapes.of(type));
    }

    @Override
    public T decode(ConfigEntries entries) {
        List<String> problems = new ArrayList<>();
        KeyUsage usage = new KeyUsage();
        Object decoded = read(entries, usage, problems);
        problems.addAll(usage.problems());
        return result(decoded, problems);
    }

    @Override
    public T decode(ConfigEntries entries, KeyReport keys) {
        List<String> problems = new ArrayList<>();
        return result(read(entries, keys, problems), problems);
    }

    private T result(@Nullable Object decoded, List<String> problems) {
        if (!problems.isEmpty() || decoded == null) {
            throw new InvalidConfigException(problems);
        }
        return type.cast(decoded);
    }

    private @Nullable Object read(ConfigEntries entries, KeyReport keys, List<String> problems) {
        KeyTree tree = new KeyTree();
        entries.asMap().forEach((key, value) -> {
            List<String> path = new ArrayList<>(KeyTree.segments(key));
            shape.respell(path);
            try {
                tree.put(path, key, PlainText.decode(value.toByteArray()))
                        .ifPresent(other -> problems.add(String.join("/", path) + ": occurs twice, as '" + other
                                + "' and as '" + key + "'; remove one"));
            } catch (IllegalArgumentException e) {
                problems.add(String.join("/", path) + ": the value is not UTF-8");
            }
        });
        Object decoded = shape.read(tree, "", problems);
        tree.report(keys);
        return decoded;
    }
}
