package io.quorate.config.jackson;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.Bytes;
import io.quorate.config.ConfigCodec;
import io.quorate.config.ConfigEntries;
import io.quorate.config.InvalidConfigException;
import io.quorate.config.Secret;
import io.quorate.value.ValueCodec;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** With both versions of Jackson, the mapper binds documents strictly, and no error repeats a value. */
@ParameterizedClass
@MethodSource("codecs")
final class JacksonCodecTest {

    /** The annotation makes the mapper bind it. */
    record Pool(@JsonProperty int maxSize, List<String> hosts) {
        Pool {
            if (maxSize < 1) {
                throw new IllegalArgumentException("maxSize must be positive");
            }
        }
    }

    record App(String name, @Nullable Pool pool) {}

    @Parameter
    private ConfigCodec<App> codec = JacksonCodec.of(new ObjectMapper(), App.class);

    static List<ConfigCodec<App>> codecs() {
        return List.of(
                JacksonCodec.of(new ObjectMapper(), App.class),
                Jackson3Codec.of(new tools.jackson.databind.ObjectMapper(), App.class));
    }

    @Test
    void valueIsEncodedAsADocument() {
        App app = new App("shop", new Pool(3, List.of("a", "b")));
        @SuppressWarnings("unchecked") // Both codecs are for values, too.
        ValueCodec<App> values = (ValueCodec<App>) codec;

        Bytes document = values.encode(app);

        assertThat(document.utf8()).startsWith("{\"name\":\"shop\"");
        assertThat(values.decode(document)).isEqualTo(app);
    }

    @Test
    void valueOfAnEarlierReleaseMayLackAProperty() {
        @SuppressWarnings("unchecked") // Both codecs are for values, too.
        ValueCodec<App> values = (ValueCodec<App>) codec;

        assertThat(values.decode(Bytes.utf8("{\"name\": \"shop\"}")).pool()).isNull();
        assertRefused("{\"name\": \"shop\"}", "pool");
    }

    /** An update by the older release would otherwise drop the property without notice. */
    @Test
    void valueOfALaterReleaseWithMorePropertiesIsRefused() {
        @SuppressWarnings("unchecked") // Both codecs are for values, too.
        ValueCodec<App> values = (ValueCodec<App>) codec;

        assertThatThrownBy(() -> values.decode(Bytes.utf8("{\"name\": \"shop\", \"pool\": null, \"x\": 1}")))
                .hasMessageContaining("x: unknown key");
    }

    @Test
    void documentIsDecodedHoweverAnEditorSavedIt() {
        String document = "{\r\n\"name\": \"Größe\",  \r\n\"pool\": {\"maxSize\": 3, \"hosts\": []}}  \r\n";
        for (Charset charset : List.of(UTF_8, UTF_16LE, UTF_16BE)) {
            Bytes bytes = Bytes.of(("\uFEFF" + document).getBytes(charset));

            assertThat(codec.decode(ConfigEntries.of(Map.of("app", bytes))))
                    .isEqualTo(new App("Größe", new Pool(3, List.of())));
        }
    }

    @Test
    void errorNamesThePathAndNeverTheValue() {
        assertRefused(
                "{\"name\": \"shop\", \"pool\": {\"maxSize\": \"hunter2\", \"hosts\": []}}",
                "pool/maxSize: missing, or not a int");
        assertRefused(
                "{\"name\": \"shop\", \"pool\": {\"maxSize\": 3, \"hosts\": [], \"x\": \"hunter2\"}}",
                "pool/x: unknown key");
        assertRefused("{\"name\": \"hunter2\", \"pool\": {\"hosts\": []}}", "pool");
        assertRefused(
                "{\"name\": \"shop\", \"pool\": {\"maxSize\": 0, \"hosts\": []}}", "pool: maxSize must be positive");
        assertRefused("{\"name\": hunter2", "malformed at line 1");
        assertRefused("{\"name\": \"hunter2\", \"pool\": null} {}", "a second document");
    }

    @Test
    void documentInAnotherEncodingIsRefused() {
        Bytes latin1 = Bytes.of("{\"name\": \"Größe\"}".getBytes(StandardCharsets.ISO_8859_1));

        assertThatThrownBy(() -> codec.decode(ConfigEntries.of(Map.of("app", latin1))))
                .isInstanceOf(InvalidConfigException.class)
                .message()
                .doesNotContain("Gr");
    }

    @Test
    void watcherIgnoresAndReportsUnknownProperties() {
        Reports reports = new Reports();
        String document = """
        {"early": {"a": [1]}, "pool": {"first": 1, "maxSize": 3, "hosts": [], "last": [2]},
         "name": "shop", "late": 1}""";

        App app = codec.decode(ConfigEntries.ofText(Map.of("app", document)), reports);

        assertThat(app).isEqualTo(new App("shop", new Pool(3, List.of())));
        assertThat(reports.lines)
                .containsExactlyInAnyOrder(
                        "early: unknown key; there are name, pool",
                        "late: unknown key; there are name, pool",
                        "pool/first: unknown key; there are hosts, maxSize",
                        "pool/last: unknown key; there are hosts, maxSize");
    }

    @Test
    void documentIsPlainOnlyIfItsTypeHasNoSecret() {
        record Login(Map<String, Secret> passwords) {}
        Reports reports = new Reports();

        codec.decode(ConfigEntries.ofText(Map.of("app", "{\"name\": \"a\", \"pool\": null}")), reports);
        assertThatThrownBy(() -> codecOf(Login.class).decode(ConfigEntries.ofText(Map.of("login", "[]")), reports))
                .isInstanceOf(InvalidConfigException.class);

        assertThat(reports.lines).containsExactly("app: plain", "login: secret");
    }

    @Test
    void moreThanOneEntryIsNoDocument() {
        assertThatThrownBy(() -> codec.decode(ConfigEntries.ofText(Map.of("a", "{}", "b", "{}"))))
                .hasMessageContaining("[a, b]");
    }

    @Test
    void documentWhoseTypeIsOpenCountsAsASecret() {
        record Wildcard(@Nullable List<?> values) {}
        record Anything(@Nullable Map<String, Object> values) {}

        for (Class<?> type : List.of(Wildcard.class, Anything.class)) {
            Reports reports = new Reports();
            codecOf(type).decode(ConfigEntries.ofText(Map.of("app", "{\"values\": null}")), reports);

            assertThat(reports.lines).containsExactly("app: secret");
        }
    }

    @Test
    void watcherReportsAtMostAHundredUnknownProperties() {
        Reports reports = new Reports();
        String document = IntStream.range(0, 102)
                .mapToObj(i -> "\"k" + i + "\": 1")
                .collect(Collectors.joining(",", "{\"name\": \"a\", \"pool\": null,", "}"));

        assertThat(codec.decode(ConfigEntries.ofText(Map.of("app", document)), reports)
                        .name())
                .isEqualTo("a");
        assertThat(reports.lines).hasSize(100);
    }

    @Test
    void nullIsNeitherADocumentNorANumber() {
        assertRefused("null", "the document is null");
        assertRefused("{\"name\": \"a\", \"pool\": {\"maxSize\": null, \"hosts\": []}}", "pool/maxSize: missing");
    }

    @Test
    void typeThatJacksonCannotCreateIsNamedByItsPath() {
        record Job(Runnable task) {}

        assertThatThrownBy(() -> codecOf(Job.class).decode(ConfigEntries.ofText(Map.of("app", "{\"task\": {}}"))))
                .hasMessageEndingWith("task: does not fit");
    }

    /** Returns a codec with the version of Jackson that this run tests. */
    private <T> ConfigCodec<T> codecOf(Class<T> type) {
        return codec instanceof JacksonCodec
                ? JacksonCodec.of(new ObjectMapper(), type)
                : Jackson3Codec.of(new tools.jackson.databind.ObjectMapper(), type);
    }

    private void assertRefused(String document, String reason) {
        assertThatThrownBy(() -> decode(document)).message().contains(reason).doesNotContain("hunter2");
    }

    private App decode(String document) {
        return codec.decode(ConfigEntries.ofText(Map.of("app.json", document)));
    }

    private static final class Reports implements ConfigCodec.KeyReport {
        final List<String> lines = new ArrayList<>();

        @Override
        public void unknown(String key, String reason) {
            lines.add(key + ": " + reason);
        }

        @Override
        public void plain(String key) {
            lines.add(key + ": plain");
        }

        @Override
        public void needsRestart(String key) {
            throw new AssertionError("a document needs no restart");
        }

        @Override
        public void secret(String key) {
            lines.add(key + ": secret");
        }
    }
}
