package io.quorate.config.jackson;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.dataformat.yaml.YAMLAnchorReplayingFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.quorate.config.ConfigCodec;
import io.quorate.config.ConfigEntries;
import io.quorate.config.DefaultValue;
import io.quorate.config.InvalidConfigException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The parts of YAML that keys do not have mean what the text says, or are refused. */
final class YamlDocumentTest {

    record Hosts(String primary, String reports) {}

    /** The mapper binds this one. */
    record Renamed(@JsonProperty("primary") String first, String reports) {}

    record Extras(
            @DefaultValue("a") List<String> zones,
            @DefaultValue("b") Optional<String> note,
            @DefaultValue("c") @Nullable String proxy,
            @DefaultValue("d") String name,
            Map<String, List<String>> routes) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes(@JsonSubTypes.Type(value = Disk.class, name = "disk"))
    interface Store {}

    record Disk(String path) implements Store {}

    record Backup(Store store) {}

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        primary: &db hunter2;reports: *db        | reports: Jackson's parser does not expand an alias
        primary: a;<<: {reports: hunter2}        | a merge key is not supported
        primary: a;reports: !env hunter2         | reports: a tag is not supported
        primary: a;reports: !!binary aHVudGVyMg==| reports: a tag is not supported
        primary: a;reports: b;---;reports: c     | a second document
        primary: a;reports: b;reports: hunter2   | a key occurs twice
        primary: a;reports:                      | reports: missing
        primary: a;reports: &none ~              | reports:
        primary: a;reports: null                 | reports: missing
        primary: a;reports: []                   | reports: missing
        primary: a;reports: {}                   | reports: missing
        primary: a;reports: b;other:             | other: unknown key
        primary: a;reports: b;other: []          | other: unknown key
        primary: [hunter2                        | malformed
        """)
    void textThatWouldBeMisreadIsRefused(String lines, String reason) {
        for (Class<?> type : List.of(Hosts.class, Renamed.class)) {
            for (ConfigCodec<?> codec : codecs(type)) {
                assertThatThrownBy(() -> decode(codec, lines), "%s, %s", type, codec)
                        .message()
                        .contains(reason)
                        .doesNotContain("hunter2");
            }
        }
    }

    @Test
    void mapKeepsTheOrderOfTheDocument() {
        for (ConfigCodec<Extras> codec : codecs(Extras.class)) {
            Extras extras = decode(codec, "routes:;  /admin/**: [admin];  /**: [guest]");

            assertThat(extras.routes().keySet()).containsExactly("/admin/**", "/**");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "~", "null", "NULL"})
    void nullNeverBecomesTheDefault(String none) {
        for (ConfigCodec<Extras> codec : codecs(Extras.class)) {
            assertThat(decode(codec, "zones: %1$s;note: %1$s;proxy: %1$s;routes: %1$s".formatted(none)))
                    .isEqualTo(new Extras(List.of(), Optional.empty(), null, "d", Map.of()));
            assertThatThrownBy(() -> decode(codec, "name: " + none)).hasMessageContaining("name: missing");
            assertThatThrownBy(() -> decode(codec, "zones:;- " + none)).hasMessageContaining("zones/0: missing");
        }
    }

    @Test
    void emptyListIsKeptAndAListIsNoMap() {
        for (ConfigCodec<Extras> codec : codecs(Extras.class)) {
            assertThat(decode(codec, "routes: {a: []}").routes()).isEqualTo(Map.of("a", List.of()));
            assertThatThrownBy(() -> decode(codec, "routes: [a]")).hasMessageContaining("routes: the value is a list");
            assertThatThrownBy(() -> decode(codec, "# nothing")).hasMessageContaining("empty");
            assertThat(codec.decode(ConfigEntries.EMPTY)).isEqualTo(decode(codec, "{}"));
        }
    }

    @Test
    void mapperGetsTagsOfSubtypesButNoOctalNumber() {
        for (ConfigCodec<Backup> codec : codecs(Backup.class)) {
            assertThat(decode(codec, "store: !<disk>;  path: a")).isEqualTo(new Backup(new Disk("a")));
        }
        assertThatThrownBy(() -> decode(JacksonCodec.of(new YAMLMapper(), Backup.class), "store: !<disk>;  path: 010"))
                .hasMessageContaining("leading zero");
    }

    @Test
    void replayingParserExpandsAliasesWithinBounds() {
        StringBuilder bomb = new StringBuilder("a0: &a0 " + "x".repeat(100_000));
        for (int i = 1; i < 12; i++) {
            bomb.append(";a%d: &a%1$d [*a%d, *a%2$d, *a%2$d, *a%2$d]".formatted(i, i - 1));
        }
        ConfigCodec<Hosts> codec = Jackson3Codec.of(
                new tools.jackson.dataformat.yaml.YAMLMapper(
                        new tools.jackson.dataformat.yaml.YAMLAnchorReplayingFactory()),
                Hosts.class);

        assertThat(decode(codec, "primary: &db a;reports: *db")).isEqualTo(new Hosts("a", "a"));
        assertThatThrownBy(() -> decode(codec, bomb.toString()))
                .isInstanceOf(InvalidConfigException.class)
                .hasMessageContaining("too large");
        assertThatThrownBy(() -> JacksonCodec.of(new YAMLMapper(new YAMLAnchorReplayingFactory()), Hosts.class))
                .hasMessageContaining("drops an alias");
    }

    private static <T> List<ConfigCodec<T>> codecs(Class<T> type) {
        return List.of(
                JacksonCodec.of(new YAMLMapper(), type),
                Jackson3Codec.of(new tools.jackson.dataformat.yaml.YAMLMapper(), type));
    }

    private static <T> T decode(ConfigCodec<T> codec, String lines) {
        return codec.decode(ConfigEntries.ofText(Map.of("document", lines.replace(';', '\n'))));
    }
}
