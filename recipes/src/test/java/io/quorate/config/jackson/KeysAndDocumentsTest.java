package io.quorate.config.jackson;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.ConfigCodec;
import io.quorate.config.ConfigEntries;
import io.quorate.config.DataSize;
import io.quorate.config.DefaultValue;
import io.quorate.config.InvalidConfigException;
import io.quorate.config.Secret;
import io.quorate.support.Full;
import io.quorate.support.Seeds;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * A record gets the same value or the same refusal from keys, JSON and YAML, in each allowed spelling. The control is
 * the same content as keys in the record's own spelling.
 *
 * <p>One difference is intended: a refusal names an unknown key as it was spelled.
 */
@Full
final class KeysAndDocumentsTest {

    enum Mode {
        READ_ONLY,
        READ_WRITE
    }

    record Pool(
            int maxSize,
            @DefaultValue("30s") Duration idleTimeout,
            @Nullable Mode mode) {
        Pool {
            if (maxSize == 0) {
                throw new IllegalArgumentException("maxSize must not be 0");
            }
        }
    }

    record Shop(
            String shopName,
            Pool mainPool,
            @DefaultValue("1MiB") DataSize upload,
            Optional<Secret> password,
            @DefaultValue("true") boolean isOpen,
            @Nullable BigDecimal price,
            Optional<Double> ratio,
            @Nullable LocalDate firstDay,
            @DefaultValue("80,443") List<Long> ports,
            List<String> tags,
            Set<Mode> modes,
            List<Pool> otherPools,
            Map<String, String> perHost,
            Map<String, Pool> namedPools,
            Optional<Pool> sparePool) {}

    private static final List<String> ODD = List.of(
            "1.10",
            "010",
            "1e3",
            "0x1F",
            "1_000",
            "-0",
            "0",
            "no",
            "on",
            "True",
            "null",
            "~",
            "",
            " a ",
            "*db",
            "a: b",
            "a, b",
            "12:30",
            ".inf",
            "Größe",
            "9".repeat(400),
            "0." + "1".repeat(400));

    private static final Map<Type, List<String>> VALID = Map.of(
            int.class, List.of("8", "010", "+3", "-1"),
            Long.class, List.of("80", "9007199254740993"),
            Double.class, List.of("1.10", "1e3", "2"),
            BigDecimal.class, List.of("1.10", "1e3", "9".repeat(400)),
            boolean.class, List.of("true", "False", "TRUE"),
            Duration.class, List.of("30s", "250ms", "PT1M"),
            DataSize.class, List.of("10MiB", "4096"),
            LocalDate.class, List.of("2030-12-24"),
            Mode.class, List.of("READ_ONLY", "read-write"));

    private static final List<String> MAP_KEYS = List.of("a-b", "aB", "example.org", "https://a/b", "010", "no");

    /** A name of a component, which has several spellings. A key of a map is a plain string. */
    private record Name(String text) {}

    private SplittableRandom random = new SplittableRandom(0);

    @Test
    void recordIsTheSameFromKeysJsonAndYaml() {
        ConfigCodec<Shop> keys = ConfigCodec.ofRecord(Shop.class);
        List<ConfigCodec<Shop>> json = List.of(
                JacksonCodec.of(new com.fasterxml.jackson.databind.ObjectMapper(), Shop.class),
                Jackson3Codec.of(new tools.jackson.databind.ObjectMapper(), Shop.class));
        List<ConfigCodec<Shop>> yaml = List.of(
                JacksonCodec.of(new com.fasterxml.jackson.dataformat.yaml.YAMLMapper(), Shop.class),
                Jackson3Codec.of(new tools.jackson.dataformat.yaml.YAMLMapper(), Shop.class));
        List<Boolean> accepted = new ArrayList<>();
        Seeds.stream(4000).forEach(seed -> {
            random = new SplittableRandom(seed);
            Object content = generate(Shop.class);
            Object control = outcome(keys, asKeys(content, "", false));
            accepted.add(control instanceof Shop);

            assertSame(control, seed, keys, asKeys(content, "", true));
            json.forEach(codec -> assertSame(control, seed, codec, Map.of("document", asJson(content))));
            yaml.forEach(codec -> assertSame(control, seed, codec, Map.of("document", asJson(content))));
            yaml.forEach(codec -> assertSame(control, seed, codec, Map.of("document", asYaml(content, "\n"))));
        });
        assertThat(accepted).contains(true, false);
    }

    private static void assertSame(Object control, long seed, ConfigCodec<Shop> codec, Map<String, String> entries) {
        assertThat(outcome(codec, entries))
                .as("QUORATE_SEED=%d, %s of %s", seed, codec.getClass().getSimpleName(), entries)
                .isEqualTo(control);
    }

    private static Object outcome(ConfigCodec<Shop> codec, Map<String, String> entries) {
        try {
            return codec.decode(ConfigEntries.ofText(entries));
        } catch (InvalidConfigException e) {
            return e.problems().stream()
                    .map(problem -> problem.replaceFirst(".*(typo: unknown key)", "$1"))
                    .sorted()
                    .toList();
        }
    }

    /** Returns a string, a list, or a map of such values. Some are missing, misplaced or invalid. */
    private Object generate(Type type) {
        if (type instanceof ParameterizedType generic) {
            Type element = generic.getActualTypeArguments()[generic.getActualTypeArguments().length - 1];
            if (generic.getRawType() == Optional.class) {
                return generate(element);
            }
            if (generic.getRawType() == Map.class) {
                Map<Object, Object> map = new TreeMap<>();
                random.ints(1 + random.nextInt(2)).forEach(any -> map.put(any(MAP_KEYS), generate(element)));
                return map;
            }
            return element == Long.class && random.nextBoolean()
                    ? "1, 2"
                    : random.ints(random.nextInt(element == Pool.class ? 1 : 0, 3))
                            .mapToObj(any -> generate(element))
                            .toList();
        }
        if (type != Shop.class && type != Pool.class) {
            return any(random.nextInt(15) == 0 ? ODD : VALID.getOrDefault(type, ODD));
        }
        Map<Object, Object> group = new LinkedHashMap<>();
        for (RecordComponent component : ((Class<?>) type).getRecordComponents()) {
            boolean isRequired = List.of("shopName", "mainPool", "maxSize").contains(component.getName());
            if (random.nextInt(100) < (isRequired ? 97 : 50)) {
                group.put(new Name(component.getName()), generate(component.getGenericType()));
            }
        }
        if (group.isEmpty() || random.nextInt(30) == 0) {
            group.put(new Name("typo"), "1");
        }
        return group;
    }

    private Map<String, String> asKeys(Object content, String path, boolean varies) {
        Map<String, String> keys = new HashMap<>();
        String above = path.isEmpty() ? "" : path + (varies ? any(List.of("/", ".")) : "/");
        if (content instanceof Map<?, ?> map) {
            map.forEach((name, value) -> keys.putAll(asKeys(
                    value,
                    name instanceof Name own ? above + (varies ? spell(own) : own.text()) : path + "[" + name + "]",
                    varies)));
        } else if (content instanceof List<?> list && !list.isEmpty()) {
            for (int i = 0; i < list.size(); i++) {
                keys.putAll(
                        asKeys(list.get(i), varies && random.nextBoolean() ? path + "[" + i + "]" : above + i, varies));
            }
        } else {
            keys.put(path, content instanceof String text ? text : "");
        }
        return keys;
    }

    private String asJson(Object content) {
        if (content instanceof Map<?, ?> map) {
            return properties(map).entrySet().stream()
                    .map(entry -> '"' + entry.getKey() + "\": " + asJson(entry.getValue()))
                    .collect(Collectors.joining(", ", "{", "}"));
        }
        if (content instanceof List<?> list) {
            return list.stream().map(this::asJson).collect(Collectors.joining(", ", "[", "]"));
        }
        return quoted(content.toString(), "true|-?(0|[1-9]\\d*)(\\.\\d+)?(e\\d)?");
    }

    private String asYaml(Object content, String line) {
        if (content instanceof Map<?, ?> map) {
            return properties(map).entrySet().stream()
                    .map(entry ->
                            line + quoted(entry.getKey(), "[\\w./-]+") + ": " + asYaml(entry.getValue(), line + "  "))
                    .collect(Collectors.joining());
        }
        if (content instanceof List<?> list) {
            return list.isEmpty()
                    ? "[]"
                    : list.stream()
                            .map(each -> line + "- " + asYaml(each, line + "  "))
                            .collect(Collectors.joining());
        }
        return quoted(content.toString(), "(?!null)[-+.]?\\w[\\w.:ößü-]*");
    }

    /** Spells the names of a group, and writes the keys of some inner records as paths. */
    private Map<String, Object> properties(Map<?, ?> group) {
        Map<String, Object> properties = new LinkedHashMap<>();
        group.forEach((name, value) -> {
            if (!(name instanceof Name own)) {
                boolean inBrackets = name.toString().contains(".") && random.nextBoolean();
                properties.put(inBrackets ? "[" + name + "]" : name.toString(), value);
            } else if (own.text().endsWith("Pool") && random.nextBoolean()) {
                properties((Map<?, ?>) value)
                        .forEach((inner, each) -> properties.put(spell(own) + any(List.of("/", ".")) + inner, each));
            } else {
                properties.put(spell(own), value);
            }
        });
        return properties;
    }

    private String quoted(String text, String plain) {
        return text.matches(plain) && random.nextInt(4) > 0 ? text : '"' + text + '"';
    }

    private String spell(Name name) {
        String kebab = name.text().replaceAll("([A-Z])", "-$1").toLowerCase(Locale.ROOT);
        String snake = kebab.replace('-', '_');
        return name.text().equals("typo")
                ? "typo"
                : any(List.of(name.text(), kebab, snake, snake.toUpperCase(Locale.ROOT), kebab.replace("-", "")));
    }

    private String any(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
