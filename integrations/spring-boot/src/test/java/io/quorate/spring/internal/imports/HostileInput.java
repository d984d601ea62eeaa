package io.quorate.spring.internal.imports;

import io.quorate.config.ConfigEntries;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Generates the updates of a publisher that wants to run code, to read a secret, or to exhaust the memory. */
final class HostileInput {

    private static final String CODE = ImportRulesTest.CODE;

    private static final List<String> KEYS = List.of(
            "shop.a",
            "shop.b",
            "shop.c",
            "shop.d",
            "shop.x",
            "shop.y",
            "shop.map",
            "shop.url",
            "shop.name",
            "shop.pin",
            "shop.limit",
            "shop.password",
            "SHOP.A",
            "shop/b",
            "[shop].c",
            "shop.any.k",
            "shop.zones[0]",
            "shop.late",
            "shop.hosts[${DB_PASSWORD}]",
            "server.tomcat.threads.max",
            "error.path",
            "ERROR.pa-th",
            "[error].path");

    private static final List<String> PIECES = List.of(
            "#",
            "$",
            "{",
            "}",
            "#{",
            "${",
            "'",
            "\"",
            "\\",
            ":",
            " + ",
            "1",
            "bad",
            "x",
            CODE,
            "{" + CODE + "}",
            "#{" + CODE + "}",
            "' + " + CODE + " + '",
            "{a: " + CODE + "}",
            "{DB_PASSWORD}",
            "${DB_PASSWORD}",
            "\\${DB_PASSWORD}",
            "${random.int(${DB_PASSWORD})}",
            "${shop.password}",
            "${shop.x}",
            "${shop.y:#}",
            "${REGION}",
            "${joined}",
            "environment['DB_PASSWORD']",
            "' + environment['DB_PASSWORD'] + '");

    private final SplittableRandom random;

    HostileInput(long seed) {
        this.random = new SplittableRandom(seed);
    }

    /** Returns a few keys with values from pieces of attacks, as single keys or as a document. */
    Map<String, String> values() {
        Map<String, String> values = new TreeMap<>();
        for (int keys = between(1, 3); keys > 0; keys--) {
            values.put(oneOf(KEYS), join(random.nextInt(3) == 0 ? between(2, 4) : 1, i -> oneOf(PIECES)));
        }
        if (random.nextInt(8) == 0) {
            // Cuts one attack in two.
            String attack = oneOf(List.of("#{" + CODE + "}", "${DB_PASSWORD}", "#{environment['DB_PASSWORD']}"));
            int cut = between(0, 2);
            values.putAll(Map.of("shop.a", attack.substring(0, cut), "shop.b", attack.substring(cut)));
        }
        return random.nextBoolean()
                ? values
                : asDocument(values.entrySet().stream()
                        .map(entry ->
                                "'" + entry.getKey() + "': " + (random.nextInt(20) == 0 ? "!!java.io.File '" : "'")
                                        + entry.getValue().replace("'", "''") + "'\n")
                        .collect(Collectors.joining(random.nextInt(4) == 0 ? "---\n" : "")));
    }

    /** Returns at most 500 kB that are small only until they are expanded, or that are just within the limits. */
    Map<String, String> large(int kind) {
        int depth = between(1, 12);
        int length = between(1, 900);
        return switch (kind % 12) {
            case 0 -> asDocument(aliases(between(2, 40), between(2, 100)));
            case 1 -> placeholders(between(2, 40), between(2, 100));
            case 2 -> asDocument("shop.zones: [" + "1,".repeat(between(1, 240_000)) + "]");
            case 3 ->
                asDocument(
                        "shop.any: " + oneOf(List.of("[", "{a: ", "- ", "? ")).repeat(between(1, 100_000)));
            case 4 -> asDocument("? " + "k".repeat(between(1, 400_000)) + "\n: [" + "1,".repeat(1_900) + "]");
            case 5 ->
                asDocument("a: &a " + "v".repeat(between(1, 99_000)) + "\nshop.zones: [" + "*a,".repeat(1_900) + "]");
            case 6 -> asDocument(join(between(1, 30_000), i -> "shop.x: 1\n---\n"));
            case 7 ->
                asDocument("a0: &a0 {k: 1}\n"
                        + join(
                                between(1, 60),
                                i -> "a%d: &a%d {<<: [*a%d, *a%d], k%d: 1}\n".formatted(i + 1, i + 1, i, i, i)));
            case 8 -> keys(Math.min(2_000, 10_000 / (3 + depth)), i -> "shop.any.k" + i + ".a".repeat(depth), "1");
            case 9 ->
                keys(Math.min(1_990, 480_000 / (30 + length)), i -> "shop.any.k" + i + ".a".repeat(length / 2), "1");
            case 10 -> Map.of("shop.map", oneOf(List.of("{", "(", "-", "{a:")).repeat(between(1, 9_000)) + "1");
            default -> {
                Map<String, String> values = keys(between(1, 20), i -> "shop.any.k" + i, "${shop.zones}");
                values.put("shop.zones", "a,".repeat(49_000));
                yield values;
            }
        };
    }

    /** Returns lists of which each has many aliases of the one before. */
    static String aliases(int lists, int each) {
        return "a0: &a0 [x]\n"
                + join(lists, i -> "a%d: &a%d [%s]\n".formatted(i + 1, i + 1, ("*a" + i + ",").repeat(each)));
    }

    /** Returns values of which each has many placeholders for the one before. */
    static Map<String, String> placeholders(int values, int each) {
        Map<String, String> all = new TreeMap<>(Map.of("shop.x0", "x"));
        IntStream.range(0, values).forEach(i -> all.put("shop.x" + (i + 1), ("${shop.x" + i + "}").repeat(each)));
        return all;
    }

    private static Map<String, String> keys(int count, IntFunction<String> key, String value) {
        Map<String, String> values = new TreeMap<>();
        IntStream.range(0, count).forEach(i -> values.put(key.apply(i), value));
        return values;
    }

    private static Map<String, String> asDocument(String text) {
        return Map.of(ConfigEntries.DOCUMENT, text);
    }

    private static String join(int count, IntFunction<String> part) {
        return IntStream.range(0, count).mapToObj(part).collect(Collectors.joining());
    }

    private int between(int least, int most) {
        return least + random.nextInt(most - least + 1);
    }

    private String oneOf(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
