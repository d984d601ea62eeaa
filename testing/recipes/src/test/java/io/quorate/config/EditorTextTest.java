package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Bytes;
import io.quorate.Quorate;
import io.quorate.breaker.CircuitBreakerOptions;
import io.quorate.internal.PropertiesFile;
import io.quorate.spi.testing.ModelFixture;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Files and published texts are read as editors write them, wherever Quorate takes text. */
final class EditorTextTest {

    /** A way in which an editor saves a text. */
    private enum Saved {
        PLAIN(StandardCharsets.UTF_8, "", "\n", ""),
        WITH_A_BYTE_ORDER_MARK(StandardCharsets.UTF_8, "\uFEFF", "\n", ""),
        ON_WINDOWS(StandardCharsets.UTF_8, "\uFEFF", "\r\n", ""),
        WITH_TRAILING_SPACES(StandardCharsets.UTF_8, "", "\n", " \t "),
        IN_UTF_16_LITTLE_ENDIAN(StandardCharsets.UTF_16LE, "\uFEFF", "\r\n", " "),
        IN_UTF_16_BIG_ENDIAN(StandardCharsets.UTF_16BE, "\uFEFF", "\n", "");

        private final Charset charset;
        private final String mark;
        private final String lineEnd;
        private final String trailing;

        Saved(Charset charset, String mark, String lineEnd, String trailing) {
            this.charset = charset;
            this.mark = mark;
            this.lineEnd = lineEnd;
            this.trailing = trailing;
        }

        byte[] bytes(String text) {
            return (mark + text.replace("\n", trailing + lineEnd)).getBytes(charset);
        }
    }

    record Shop(String name, int max, double ratio, Duration pause, char grade) {}

    private static final Shop SHOP = new Shop("Größe", 8, 0.5, Duration.ofSeconds(3), 'A');
    private static final Map<String, String> TEXTS =
            new TreeMap<>(Map.of("name", "Größe", "max", "8", "ratio", "0.5", "pause", "3s", "grade", "A"));
    private static final String JSON = "{\n\"name\": \"Größe\",\n\"max\": 8\n}\n";

    record Small(String name, int max) {}

    private final ModelFixture model = new ModelFixture(1, Duration.ZERO);
    private final Quorate client = model.await(Quorate.builder()
            .callbackExecutor(model.time().newEventLoop("callbacks"))
            .openAsync(model.backend()));

    @AfterEach
    void close() {
        model.await(client.closeAsync());
        model.close();
    }

    @ParameterizedTest
    @EnumSource
    void propertiesFileIsReadHoweverItWasSaved(Saved saved) {
        StringBuilder lines = new StringBuilder();
        TEXTS.forEach(
                (key, value) -> lines.append(key).append(" = ").append(value).append('\n'));

        for (String comment : List.of("", "# of ana\n")) {
            // A member strips its values in this way.
            assertThat(PropertiesFile.read(saved.bytes(comment + lines)).lines().stream()
                            .collect(Collectors.toMap(
                                    PropertiesFile.Line::key,
                                    line -> line.value().strip())))
                    .isEqualTo(TEXTS);
        }
    }

    @ParameterizedTest
    @EnumSource
    void publishedValuesAreReadHoweverTheyWereSaved(Saved saved) {
        ConfigUpdate update = ConfigUpdate.create();
        for (Map.Entry<String, String> entry : TEXTS.entrySet()) {
            // A text is kept as it is, spaces and line ends included; all other types are read without them.
            String end = entry.getKey().equals("name") ? "" : "\n";
            update = update.set(entry.getKey(), Bytes.of(saved.bytes(entry.getValue() + end)));
        }
        model.await(client.configPublisher("shop").publishAsync(update));

        assertThat(read(ConfigWatcher.builder("shop", Shop.class))).isEqualTo(SHOP);
    }

    @ParameterizedTest
    @EnumSource
    void publishedDocumentIsReadHoweverItWasSaved(Saved saved) {
        ConfigUpdate update =
                ConfigUpdate.replaceAll(ConfigEntries.of(Map.of(ConfigEntries.DOCUMENT, Bytes.of(saved.bytes(JSON)))));
        model.await(client.configPublisher("shop").publishAsync(update));

        assertThat(read(documents())).isEqualTo("{\"name\":\"Größe\",\"max\":8}");
    }

    /** The program loads these files itself, and does not know of the mark. */
    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"IN_UTF_16_LITTLE_ENDIAN", "IN_UTF_16_BIG_ENDIAN"})
    void parametersOfABreakerAreReadHoweverTheFileWasSaved(Saved saved) throws IOException {
        for (String comment : new String[] {"", "# of ana\n", "\n"}) {
            byte[] file = saved.bytes(comment + "failureRateThreshold = 30\ntrialTimeout = 7s\n");
            CircuitBreakerOptions expected = CircuitBreakerOptions.builder()
                    .failureRateThreshold(30)
                    .trialTimeout(Duration.ofSeconds(7))
                    .build();
            Properties read = new Properties();
            read.load(new InputStreamReader(new ByteArrayInputStream(file), StandardCharsets.UTF_8));
            Properties readAsLatin1 = new Properties();
            readAsLatin1.load(new ByteArrayInputStream(file));

            assertThat(CircuitBreakerOptions.builder().properties(read).build()).isEqualTo(expected);
            assertThat(CircuitBreakerOptions.builder().properties(readAsLatin1).build())
                    .isEqualTo(expected);
        }
    }

    @Test
    void firstKeyOfALoadedFileIsPublishedWithoutItsMark() {
        model.await(client.configPublisher("shop")
                .publishAsync(ConfigUpdate.create().setAll(Map.of("\uFEFFname", "x", "max", "1"))));

        assertThat(read(ConfigWatcher.builder("shop", Small.class))).isEqualTo(new Small("x", 1));
    }

    @Test
    void fileInAnotherEncodingIsRefusedWithAdvice() {
        assertThatThrownBy(() -> PropertiesFile.read("name=Größe\n".getBytes(StandardCharsets.ISO_8859_1)))
                .hasMessageContaining("not UTF-8; save it in that encoding");
    }

    @Test
    void escapedSpaceAtTheEndOfALineIsKept() {
        String file = "escaped = a\\ \nboth = b \\ \nfolder = C:\\\\shop\\\\\n";

        assertThat(PropertiesFile.read(file.getBytes(StandardCharsets.UTF_8)).values())
                .isEqualTo(Map.of("escaped", "a ", "both", "b  ", "folder", "C:\\shop\\"));
    }

    /** Documents without their white space. */
    private static ConfigWatcher.Builder<String> documents() {
        ConfigCodec<String> codec =
                entries -> entries.text(ConfigEntries.DOCUMENT).orElseThrow().replaceAll("\\s", "");
        return ConfigWatcher.builder("shop", codec);
    }

    private <T> T read(ConfigWatcher.Builder<T> builder) {
        return model.await(builder.start(client).awaitAsync(any -> true)).value();
    }
}
