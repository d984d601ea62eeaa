package io.quorate.recipe;

import static java.util.Objects.requireNonNull;

import io.quorate.Bytes;
import io.quorate.ForAuthors;
import io.quorate.internal.PlainText;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Encodes named strings as one readable value: a heading, then a line {@code name=value} for each. Backslashes and line
 * breaks in a value are escaped. The format is stored in the backend. Not thread-safe.
 */
@ForAuthors
public final class Fields {

    private static final Pattern ESCAPE = Pattern.compile("\\\\(.)");

    private final Map<String, String> values = new LinkedHashMap<>();

    /** Creates a value without fields. */
    public Fields() {}

    /**
     * Adds a field.
     *
     * @param name a constant without equals signs and line breaks
     * @param value any text
     */
    public Fields put(String name, String value) {
        values.put(requireNonNull(name, "name"), requireNonNull(value, "value"));
        return this;
    }

    /** Adds a number. */
    public Fields put(String name, long value) {
        return put(name, Long.toString(value));
    }

    /** Returns the heading, which names the format, and a line for each field. */
    public Bytes format(String heading) {
        StringBuilder text = new StringBuilder(heading).append('\n');
        values.forEach((name, value) -> text.append(name)
                .append('=')
                .append(value.replace("\\", "\\\\").replace("\n", "\\n").replace("\r", "\\r"))
                .append('\n'));
        return Bytes.utf8(text.toString());
    }

    /** Reads a value that {@link #format} wrote; empty if it has another heading. */
    public static Optional<Fields> parse(String heading, Bytes value) {
        List<String> lines = PlainText.of(value.toByteArray()).lines().toList();
        if (lines.isEmpty() || !lines.get(0).equals(heading)) {
            return Optional.empty();
        }
        Fields fields = new Fields();
        lines.stream().skip(1).forEach(line -> {
            int equals = line.indexOf('=');
            if (equals > 0) {
                fields.put(line.substring(0, equals), unescaped(line.substring(equals + 1)));
            }
        });
        return Optional.of(fields);
    }

    /** Returns a text; empty if there is none. */
    public Optional<String> find(String name) {
        return Optional.ofNullable(values.get(name));
    }

    /** Returns a text, or the empty one if there is none. */
    public String get(String name) {
        return find(name).orElse("");
    }

    /** Returns a number, or 0 if there is none. */
    public long number(String name) {
        try {
            return Long.parseLong(get(name));
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    /** Returns all fields in their order, as a view that cannot be changed. */
    public Map<String, String> toMap() {
        return Collections.unmodifiableMap(values);
    }

    private static String unescaped(String value) {
        return ESCAPE.matcher(value).replaceAll(escape -> switch (escape.group(1)) {
            case "n" -> "\n";
            case "r" -> "\r";
            default -> Matcher.quoteReplacement(escape.group(1));
        });
    }
}
