package io.quorate.cli.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.config.ConfigEntries;
import io.quorate.support.Seeds;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code apply} names the mistake in a file that a person has typed, and reads the files that programs write. */
final class MistypedFilesTest {

    private static final List<String> PARTS =
            List.of("C:", ".", "\\", "emp", "t", "u", " ", "\t", "\n", "\r", "\f", "\0", "#", "=", "\"", "ö", "日");

    private static void assertRefused(ConfigFormat format, String text, String... parts) {
        assertThatThrownBy(() -> format.read(text.getBytes(UTF_8)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll(parts)
                .hasMessageNotContaining("hunter2");
    }

    private static ConfigEntries read(String text) {
        return ConfigFormat.PROPERTIES.read(text.getBytes(UTF_8));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "C:\\data\\shop",
                "C:\\temp\\new",
                "c:\\new",
                "file:C:\\reports",
                "copy C:\\temp",
                ".\\temp",
                "C:\\users\\hunter2",
                "C:\\",
                "data\\",
                "\\\\server\\hunter2",
                "\\d+hunter2"
            })
    void singleBackslashIsRefused(String value) {
        assertRefused(
                ConfigFormat.PROPERTIES,
                "# shop\nbackup.path=" + value + "\nsize=10\n",
                "line 2: backup.path has a single backslash");
    }

    @Test
    void repeatedKeyIsRefused() {
        assertRefused(ConfigFormat.PROPERTIES, "size=10\nsize : hunter2\n", "size is there twice, in lines 1 and 2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"db1 \n", "hunter2\t\r\n", "db1 ", "db1\\\\ \n", "a,\\\n  b \n", "123456 \n", "1\\  \n"})
    void spaceAfterAValueIsRefused(String value) {
        assertRefused(ConfigFormat.PROPERTIES, "host=" + value, "host has a space or a tab after its value");
    }

    @ParameterizedTest
    @ValueSource(strings = {"true", "False", "0", "-1", "65535", "0.75"})
    void spaceAfterABooleanOrAShortNumberIsDropped(String value) {
        for (String end : List.of(" \n", "\t\r\n", "  ")) {
            assertThat(read("a=" + value + end)).isEqualTo(read("a=" + value));
        }
        assertThat(read("a=" + value + "\\ \n").text("a")).contains(value + " ");
    }

    @Test
    void oneRunNamesAllMistakes() {
        assertRefused(
                ConfigFormat.PROPERTIES,
                "a=C:\\hunter2\nb=hunter2 \nc=1\nc=2\nd=\\d+ \ne=1\ne=1\n",
                "line 1: a has a single backslash",
                "line 2: b has a space",
                "c is there twice, in lines 3 and 4",
                "line 5: d has the same mistake as a",
                "line 5: d has the same mistake as b",
                "e is there twice, in lines 6 and 7");
    }

    @Test
    void mistakesBeyondTheLimitAreCounted() {
        String file =
                IntStream.rangeClosed(1, 50).mapToObj(i -> "k" + i + "=x \n").collect(Collectors.joining());

        assertThatThrownBy(() -> read(file))
                .hasMessageContaining("line 20: k20 ")
                .hasMessageNotContaining("k21")
                .hasMessageEndingWith("30 more");
    }

    @Test
    void backslashBeforePunctuationMayBeRemoved() {
        assertRefused(ConfigFormat.PROPERTIES, "a=hunter2\\;b\n", "as \\\\", "remove the backslash");
        assertThatThrownBy(() -> read("a=C:\\data\n")).hasMessageNotContaining("remove");
    }

    @Test
    void onlyACommentMayBeInAnotherEncoding() {
        assertThat(ConfigFormat.PROPERTIES.read("# Größe\n! café\nsize=1\n".getBytes(ISO_8859_1)))
                .isEqualTo(read("size=1"));
        for (String line : List.of("a=Größe", "größe=1", "a=b,\\\n# café")) {
            assertThatThrownBy(() -> ConfigFormat.PROPERTIES.read(("# é\n" + line).getBytes(ISO_8859_1)))
                    .hasMessageContainingAll("is not UTF-8", "Line 2");
        }
    }

    @Test
    void replacementCharacterAndEmojiAreValidValues() throws IOException {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        file.write("# Größe\n".getBytes(ISO_8859_1));
        file.write("a=\uFFFD\uD83D\uDC00\n".getBytes(UTF_8));

        assertThat(ConfigFormat.PROPERTIES.read(file.toByteArray()).text("a")).contains("\uFFFD\uD83D\uDC00");
    }

    @Test
    void correctEscapesWork() {
        String file = """
                # C:\\data \\
                path = C:\\\\temp\\\\new\\\\
                url = http\\://a\\=b\\#c\\!
                text = Plan A:\\nfirst\\tsecond \\"\\u00f6\\"
                prompt = >\\\s
                empty =\s
                hosts = a, \\
                    b=c
                """;

        assertThat(read(file))
                .isEqualTo(ConfigEntries.ofText(Map.of(
                        "path", "C:\\temp\\new\\",
                        "url", "http://a=b#c!",
                        "text", "Plan A:\nfirst\tsecond \"ö\"",
                        "prompt", "> ",
                        "empty", "",
                        "hosts", "a, b=c")));
    }

    @Test
    void storedAndExportedFilesAreReadBack() throws IOException {
        for (long seed : Seeds.stream(2_000).toArray()) {
            Random random = new Random(seed);
            Map<String, String> values = Map.of("a" + text(random), text(random), "b", text(random));
            ConfigEntries entries = ConfigEntries.ofText(values);
            Properties properties = new Properties();
            properties.putAll(values);
            StringWriter characters = new StringWriter();
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            properties.store(characters, "shop");
            properties.store(bytes, null);

            assertThat(List.of(
                            read(characters.toString()),
                            ConfigFormat.PROPERTIES.read(bytes.toByteArray()),
                            ConfigFormat.PROPERTIES.read(ConfigFormat.PROPERTIES.write(entries))))
                    .as("seed %d", seed)
                    .containsOnly(entries);
        }
    }

    private static String text(Random random) {
        return random.ints(random.nextInt(6), 0, PARTS.size())
                .mapToObj(PARTS::get)
                .collect(Collectors.joining());
    }

    @Test
    void lineThatIsAddedToAStoredFileIsChecked() {
        assertRefused(ConfigFormat.PROPERTIES, "#Tue Jan 05 12:00:00 UTC 2027\npath=C:\\temp\n", "single backslash");
    }

    @Test
    void tabInYamlIsNamed() {
        assertRefused(ConfigFormat.YAML, "pool:\n\tsize: hunter2\n", "line 2 is indented with a tab");
    }

    @ParameterizedTest
    @ValueSource(strings = {"size:\thunter2", "size: \thunter2", "size:\t", "- max size:\t1", "\"a:b\":\t1"})
    void tabAfterAColonInYamlIsNamed(String line) {
        assertRefused(ConfigFormat.YAML, "pool:\n  " + line + "\n", "line 2 has a tab after a colon");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-\thunter2", "size: \"hunter2\"\t# note", "- 'hunter2'\t", "\t"})
    void otherTabThatYamlRefusesIsNamed(String line) {
        assertRefused(ConfigFormat.YAML, "pool:\n  " + line + "\n", "line 2 has a tab;");
    }

    @ParameterizedTest
    @ValueSource(strings = {"# note:\tx\na: [", "a: 1 # note:\tx\nb: [", "a: \"x:\ty\"\nb: [", "{\"a\":\t1"})
    void tabThatYamlAllowsIsNotBlamed(String text) {
        assertThatThrownBy(() -> ConfigFormat.YAML.read(text.getBytes(UTF_8)))
                .hasMessageContaining("is not valid YAML")
                .hasMessageNotContaining("tab");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "script: |\n  all:\tfoo\n",
                "script: |\r\n  all:\r\n\r\n  \tfoo\r\n",
                "a:\n  - script: !!str >- # note\n      -\tfoo\n      \t\n",
                "a:\n- |2\n    foo\n  all:\tfoo\n",
                "a: \"x\n  all:\tfoo\"\n",
                "a:\n  - 'it''s:\tfoo'\n"
            })
    void tabInsideAScalarIsNotBlamed(String text) {
        assertThatCode(() -> ConfigFormat.YAML.read(text.getBytes(UTF_8))).doesNotThrowAnyException();
        tabThatYamlAllowsIsNotBlamed(text + "b: [1, 2\n");
    }

    @Test
    void tabOutsideABlockScalarIsNamed() {
        assertRefused(ConfigFormat.YAML, "a: |\n  all:\tfoo\nb:\t1\n", "line 3 has a tab after a colon");
        assertRefused(ConfigFormat.YAML, "a:\n- b: |\n  c:\t1\n", "line 3 has a tab after a colon");
        assertRefused(ConfigFormat.YAML, "a: |\n\tfoo\n", "line 2 is indented with a tab");
    }

    @ParameterizedTest
    @ValueSource(strings = {"// hunter2", "/* hunter2 */", "# hunter2"})
    void commentInJsonIsNamed(String comment) {
        assertRefused(
                ConfigFormat.JSON,
                "{\"url\": \"http://a#b\",\n  " + comment + "\n  \"size\": 10\n}\n",
                "line 2 has a comment");
    }

    @ParameterizedTest
    @EnumSource(names = {"PROPERTIES", "YAML", "JSON"})
    void utf16ThatPowerShellHasAppendedIsNamed(ConfigFormat format) throws IOException {
        for (String appended : List.of("open: true\r\n", "name: Größe\r\n")) {
            ByteArrayOutputStream file = new ByteArrayOutputStream();
            file.write("size: 10\n".getBytes(UTF_8));
            file.write(appended.getBytes(UTF_16LE));

            assertThatThrownBy(() -> format.read(file.toByteArray()))
                    .hasMessageContainingAll("line 2", "UTF-16", "PowerShell's >>", "save the file as UTF-8");
        }
    }
}
