package io.quorate.spring.cloud;

import static org.assertj.core.api.Assertions.assertThat;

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
    private static final Path GUIDE = Path.of("../../docs/guide/discovery.md");
    private static final Pattern ROW =
            Pattern.compile("(?m)^\\| `((?:quorate\\.discovery|spring\\.cloud)\\.[a-z.-]+)` \\| (?:`([^`]+)`|–) \\|");

    @Test
    void guideListsEveryPropertyWithItsDefault() throws IOException {
        Map<String, String> documented = new TreeMap<>();
        ROW.matcher(Files.readString(GUIDE))
                .results()
                .forEach(row -> documented.put(row.group(1), String.valueOf(row.group(2))));
        assertThat(documented).isEqualTo(described());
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
