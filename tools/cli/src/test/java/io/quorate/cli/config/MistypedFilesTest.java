package io.quorate.cli.config;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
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
    @ValueSource(strings = {"db1 \n", "hunter2\t\r\n", "db1 ", "db1\\\\ \n", "a,\\\n  b \n"})
    void spaceAfterAValueIsRefused(String value) {
        assertRefused(ConfigFormat.PROPERTIES, "host=" + value, "host has a space or a tab after its value");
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
