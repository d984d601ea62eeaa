package io.quorate.cli.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Bytes;
import io.quorate.config.ConfigCodec;
import io.quorate.config.ConfigEntries;
import io.quorate.support.Seeds;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Reads and writes the files of {@code apply} and {@code export}. */
public final class ConfigFormatTest {

    private static final List<String> IN_KEYS = List.of(
            "a", "n", "u0041", " ", "=", ":", "#", "!", "\\", "[", "]", ".", "/", "$0", "\"", "ö", "\u00a0", "日", "😀");
    private static final List<String> IN_VALUES = Stream.concat(
                    IN_KEYS.stream(), Stream.of("\n", "\r", "\t", "\f", "\0", "\u0085", "\u2028", "\uFEFF", "\uFFFD"))
            .toList();

    /** Returns up to six odd keys with odd values, and sometimes a document among them. */
    public static ConfigEntries generate(long seed) {
        Random random = new Random(seed);
        Map<String, String> values = new HashMap<>();
        for (int left = 1 + random.nextInt(6); left > 0; left--) {
            values.put(text(random, IN_KEYS, 1), text(random, IN_VALUES, 0));
        }
        if (random.nextBoolean()) {
            values.put(ConfigEntries.DOCUMENT, "pool:\r\n  size: 3 \n# " + text(random, IN_VALUES, 0));
        }
        return ConfigEntries.ofText(values);
    }

    private static String text(Random random, List<String> parts, int shortest) {
        return random.ints(shortest + random.nextInt(6), 0, parts.size())
                .mapToObj(parts::get)
                .collect(Collectors.joining());
    }

    @Test
    void generatedPropertiesAreReadBack() {
        Seeds.stream(16_000)
                .mapToObj(ConfigFormatTest::generate)
                .forEach(entries -> assertThat(ConfigFormat.PROPERTIES.read(ConfigFormat.PROPERTIES.write(entries)))
                        .isEqualTo(entries));
    }

    @Test
    void contentThatCannotBeReadBackIsRefused() {
        ConfigEntries binary = ConfigEntries.of(Map.of("document", Bytes.of(new byte[] {(byte) 0xC3, 0x28})));
        ConfigEntries mixed = ConfigEntries.ofText(Map.of("document", "a: 1", "b", "2"));

        assertThatThrownBy(() -> ConfigFormat.PROPERTIES.write(binary)).hasMessage("cannot hold [document] as UTF-8");
        assertThat(ConfigFormat.RAW.write(binary)).containsExactly(0xC3, 0x28);
        assertThatThrownBy(() -> ConfigFormat.YAML.write(mixed)).hasMessageContaining(".properties");
        assertThatThrownBy(() -> ConfigFormat.JSON.write(ConfigEntries.ofText(Map.of("document", "a: 1"))))
                .hasMessageContaining("not valid JSON");
        assertThatThrownBy(() -> ConfigFormat.PROPERTIES.write(ConfigEntries.EMPTY))
                .hasMessage("would be empty");
    }

    @Test
    void yamlAndJsonFlattenToTheSameKeys() {
        String yaml = """
                base: &base {size: 1.10, country: NO}
                pool:
                  <<: *base
                  size: 2.50
                  hosts: [a, {port: 80}]
                  "[https://example.org]": x
                admins: []
                note:
                """;
        String json = """
                {"base": {"size": 1.10, "country": "NO"}, "admins": [], "note": null,
                \t"pool": {"size": 2.50, "country": "NO", "hosts": ["a", {"port": 80}], "[https://example.org]": "x"}}
                """;

        assertThat(ConfigFormat.YAML.flatten(yaml.getBytes(UTF_8)))
                .isEqualTo(ConfigFormat.JSON.flatten(json.getBytes(UTF_8)))
                .isEqualTo(ConfigEntries.ofText(Map.of(
                        "base.size", "1.10",
                        "base.country", "NO",
                        "pool.size", "2.50",
                        "pool.country", "NO",
                        "pool.hosts[0]", "a",
                        "pool.hosts[1].port", "80",
                        "pool[https://example.org]", "x",
                        "admins", "")));
    }

    @Test
    void flattenedNameWithADotIsAKeyOfAMapOrAPathInARecord() {
        record Pool(int size) {}
        record Site(Pool pool, Map<String, Set<String>> roles) {}
        record Shop(Map<String, Integer> quotas, Map<String, Site> sites, Pool spare) {}
        byte[] file = """
                {"quotas": {"example.org": 5, "example": 6, "[a.b]": 7}, "spare.size": 1,
                 "sites": {"10.0.0.1": {"pool.size": 2, "roles": {"/api/v1": ["ann"]}}}}
                """.getBytes(UTF_8);

        for (ConfigFormat format : List.of(ConfigFormat.YAML, ConfigFormat.JSON)) {
            assertThat(ConfigCodec.ofRecord(Shop.class).decode(format.flatten(file)))
                    .isEqualTo(new Shop(
                            Map.of("example.org", 5, "example", 6, "a.b", 7),
                            Map.of("10.0.0.1", new Site(new Pool(2), Map.of("/api/v1", Set.of("ann")))),
                            new Pool(1)));
            assertThat(format.sections(file).get(0)).containsKey("quotas.example.org");
        }
    }

    @Test
    void aliasesAreBounded() {
        StringBuilder lists = new StringBuilder("a0: &a0 [x]\n");
        StringBuilder merges = new StringBuilder("a0: &a0 {}\n");
        for (int i = 1; i <= 12; i++) {
            String aliases = ("*a" + (i - 1) + ", ").repeat(10);
            lists.append("a%d: &a%d [%s]\n".formatted(i, i, aliases));
            merges.append("a%d: &a%d {<<: [%s]}\n".formatted(i, i, aliases));
        }

        for (CharSequence bomb : List.of(lists, merges, "&a [*a]", "&a {<<: *a}", "[".repeat(10_000))) {
            assertThatThrownBy(() -> ConfigFormat.YAML.read(bomb.toString().getBytes(UTF_8)))
                    .hasMessageContaining("too large or too deep");
        }
    }

    @Test
    void malformedDocumentIsRefusedWithoutItsValues() {
        for (String yaml : List.of("a: 1\nb: [hunter2", "a: 1\na: hunter2", "a: 1\n---\nb: 2")) {
            assertThatThrownBy(() -> ConfigFormat.YAML.flatten(yaml.getBytes(UTF_8)))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageNotContaining("hunter2");
        }
        for (String json : List.of("{\"a\": hunter2}", "{\"a\": 1, \"a\": 2}", "[1", "{\"a\": 1", "{} {}")) {
            assertThatThrownBy(() -> ConfigFormat.JSON.read(json.getBytes(UTF_8)))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageNotContaining("hunter2");
        }
    }
}
