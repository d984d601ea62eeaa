package io.quorate.spring.internal.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.embedded.MemberOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.springframework.boot.json.JsonParserFactory;

final class PropertiesTest {

    private static final Path METADATA = Path.of("target/classes/META-INF/spring-configuration-metadata.json");
    private static final Path PAGE = Path.of("../../docs/spring-properties.md");
    private static final String MEMBER = "quorate.member.";
    private static final Pattern ROW = Pattern.compile("(?m)^\\| `([a-z.-]+)` \\| (?:`([^`]+)`|–) \\|");

    @Test
    void guideListsEveryPropertyWithItsDefault() throws IOException {
        Map<String, String> documented = new TreeMap<>();
        ROW.matcher(Files.readString(PAGE))
                .results()
                .forEach(row -> documented.put(row.group(1), String.valueOf(row.group(2))));
        Map<String, String> described = described();
        // The page about circuit breakers has their options, under their names in Java.
        String options = Files.readString(PAGE.resolveSibling("guide/circuit-breaker.md"));
        assertThat(described.keySet())
                .filteredOn(name -> name.startsWith("quorate.breakers.defaults."))
                .isNotEmpty()
                .map(name -> name.substring(name.lastIndexOf('.') + 1)
                        .replace("exceptions", "exception")
                        .replace("-", ""))
                .allSatisfy(name -> assertThat(options).containsIgnoringCase("`" + name + "`"));
        described.keySet().removeIf(name -> name.startsWith("quorate.breakers."));
        // The page about operations has the other settings of a member.
        described.keySet().removeIf(name -> name.startsWith(MEMBER) && !documented.containsKey(name));
        assertThat(documented).isEqualTo(described);
    }

    @Test
    void everySettingOfAMemberHasMetadataAndIsDocumented() throws IOException {
        String refusal = String.valueOf(catchThrowable(() -> MemberOptions.from(Map.of(MEMBER + "unknown", ""))));
        List<String> keys = List.of(refusal.replaceAll(".*\\[|]", "").split(", "));
        List<String> described = described().keySet().stream()
                .filter(name -> name.startsWith(MEMBER) && !name.endsWith(".config"))
                .map(name -> name.substring(MEMBER.length()).replace('-', '.'))
                .toList();

        assertThat(keys.stream().map(key -> key.equals("member") ? "id" : key.replace(".ID", "")))
                .containsExactlyInAnyOrderElementsOf(described);
        assertThat(Files.readString(PAGE.resolveSibling("operations/settings.md")))
                .contains(keys.stream()
                        .map(key -> "`" + key.replace("ID", "1") + "`")
                        .toList());
    }

    /** Returns the defaults by property, as editors show them. */
    private static Map<String, String> described() throws IOException {
        Map<String, Object> metadata = JsonParserFactory.getJsonParser().parseMap(Files.readString(METADATA));
        Map<String, String> defaults = new TreeMap<>();
        for (Object each : (List<?>) Objects.requireNonNull(metadata.get("properties"))) {
            Map<?, ?> property = (Map<?, ?>) each;
            assertThat(property.get("description")).asString().endsWith(".");
            defaults.put(String.valueOf(property.get("name")), String.valueOf(property.get("defaultValue")));
        }
        return defaults;
    }
}
