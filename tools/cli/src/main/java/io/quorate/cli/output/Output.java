package io.quorate.cli.output;

import io.quorate.internal.Printable;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** Prints results as a table for people, or as JSON for scripts. */
public final class Output {

    private final PrintWriter out;
    private final boolean json;

    public Output(PrintWriter out, boolean json) {
        this.out = out;
        this.json = json;
    }

    public boolean isJson() {
        return json;
    }

    /** Prints rows with the same columns. The keys are the heads of the table, in order. */
    public void rows(List<Map<String, Object>> rows) {
        if (json) {
            value(rows);
        } else if (rows.isEmpty()) {
            out.println("none");
        } else {
            table(rows);
        }
    }

    /** Prints one line of text; its JSON is the value. */
    public void line(String text, Object value) {
        if (json) {
            value(value);
        } else {
            out.println(escaped(text));
        }
    }

    /** Prints one thing: each value on a line, and each list of rows as a table below its name. */
    public void item(Map<String, Object> item) {
        if (json) {
            value(item);
            return;
        }
        int width = item.keySet().stream().mapToInt(String::length).max().orElse(0);
        item.forEach((name, value) -> {
            if (!(value instanceof List<?>)) {
                out.println(name + ":" + " ".repeat(width - name.length() + 1) + text(value));
            }
        });
        item.forEach((name, value) -> {
            if (value instanceof List<?> rows) {
                out.println();
                out.println(rows.isEmpty() ? name + ": none" : name + ":");
                table(rows.stream().map(Output::row).toList());
            }
        });
    }

    private static Map<String, Object> row(Object row) {
        Map<String, Object> copy = new LinkedHashMap<>();
        ((Map<?, ?>) row).forEach((name, value) -> copy.put(String.valueOf(name), value));
        return copy;
    }

    private void value(Object value) {
        // Jackson escapes line breaks in strings. Other unprintable characters occur only in strings, where JSON has
        // the same escapes as Java.
        JsonMapper.builder()
                .enable(SerializationFeature.INDENT_OUTPUT)
                .build()
                .writeValueAsString(value)
                .lines()
                .map(Output::escaped)
                .forEach(out::println);
    }

    private void table(List<Map<String, Object>> rows) {
        if (rows.isEmpty()) {
            return;
        }
        List<String> heads = List.copyOf(rows.get(0).keySet());
        List<List<String>> lines = new ArrayList<>();
        lines.add(heads.stream().map(head -> head.toUpperCase(Locale.ROOT)).toList());
        for (Map<String, Object> row : rows) {
            lines.add(heads.stream().map(head -> text(row.get(head))).toList());
        }
        int[] widths = new int[heads.size()];
        for (List<String> line : lines) {
            for (int i = 0; i < widths.length; i++) {
                widths[i] = Math.max(widths[i], line.get(i).length());
            }
        }
        for (List<String> line : lines) {
            StringBuilder text = new StringBuilder();
            for (int i = 0; i < widths.length; i++) {
                text.append(line.get(i))
                        .append(" ".repeat(widths[i] - line.get(i).length() + 2));
            }
            out.println(text.toString().stripTrailing());
        }
    }

    private static String text(@Nullable Object value) {
        if (value instanceof Instant instant) {
            return Times.text(instant, Instant.now());
        }
        return value instanceof Duration duration ? Times.text(duration) : escaped(String.valueOf(value));
    }

    /** Returns a text in which no character can move the cursor, change colours or reverse the line. */
    public static String escaped(String text) {
        return Printable.printable(text, Integer.MAX_VALUE);
    }
}
