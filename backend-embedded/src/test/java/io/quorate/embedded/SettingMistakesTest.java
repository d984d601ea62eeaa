package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A member refuses a setting that it would read differently from what the operator means. */
final class SettingMistakesTest {

    @TempDir
    private Path directory;

    private Path file(String text) throws IOException {
        return Files.writeString(directory.resolve("member.properties"), text + "\n");
    }

    private Path directoryOf(String value) throws IOException {
        return SettingsReader.ofFile(file("directory = " + value)).path("directory");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            data\\member1     | backslash
            data\\node1       | backslash
            \\new             | backslash
            C:\\users\\ana    | backslash
            data # on the SSD | comment
            data // SSD       | comment
            "data"            | quotes
            \u00a0data        | no-break space
            'data'            | quotes
            """)
    void mistakeInAnySettingIsRefused(String value, String cause) {
        for (String key : List.of("directory", "backup.directory", "key.file", "tls.member.1", "addresses")) {
            assertThatThrownBy(() -> SettingsReader.ofFile(file(key + " = " + value)))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContainingAll("member.properties: " + key + " has ", cause)
                    .hasMessageNotContaining(value);
        }
    }

    @Test
    void oneRunNamesAllMistakesOfAFile() throws IOException {
        Path file = file("cluster = a\ncluster = b\nbind = \"x\"\nkey.file = k # old\nvoters = '3'\nvotres = 3");

        assertThatThrownBy(() -> SettingsReader.ofFile(file))
                .hasMessageContainingAll(
                        "cluster is there twice",
                        "bind has quotes",
                        "key.file has a comment",
                        "voters has the same mistake as bind",
                        "unknown keys: [votres]");
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void escapesAndSpacesAfterAValueWork() throws IOException {
        assertThat(directoryOf("data\\\\new  ")).isEqualTo(directory.resolve("data\\new"));
        assertThat(directoryOf("disk \\#2")).isEqualTo(directory.resolve("disk #2"));
        assertThat(directoryOf("ana's#2\t")).isEqualTo(directory.resolve("ana's#2"));
        assertThat(directoryOf("\\\"data\\\"")).isEqualTo(directory.resolve("\"data\""));
    }

    @ParameterizedTest
    @DisabledOnOs(OS.WINDOWS)
    @CsvSource(delimiter = '|', textBlock = """
            data\\member1     | datamember1
            data # on the SSD | data # on the SSD
            "data"            | "data"
            """)
    void directoryThatHasTheMembersDataStillOpens(String value, String name) throws Exception {
        Path misread = Files.createDirectory(directory.resolve(name));
        assertThatThrownBy(() -> directoryOf(value)).hasMessageContaining("directory has ");

        MemberSecurity key = new MemberSecurity.SharedKey(Bytes.utf8("0f".repeat(32)));
        MemberOptions options = MemberOptions.builder("orders", 1, Map.of(1, "127.0.0.1:0"), misread, key)
                .bootstrap(true)
                .build();
        try (EnsembleMember member = EnsembleMember.of(options).start()) {
            assertThat(member.awaitServing(Duration.ofMinutes(1))).isTrue();
        }

        assertThat(directoryOf(value)).isEqualTo(misread);
    }

    @Test
    void pathInAVariableIsChecked() {
        for (String value : List.of("\"data\"", "data # SSD", "data\node1")) {
            assertThatThrownBy(() -> SettingsReader.of(Map.of("QUORATE_MEMBER_DIRECTORY", value)))
                    .hasMessageStartingWith("QUORATE_MEMBER_DIRECTORY has ");
        }
    }

    @Test
    void overriddenLineIsNotChecked() throws IOException {
        Map<String, String> variables = Map.of(
                "QUORATE_MEMBER_CONFIG", file("directory = \"data\"").toString(),
                "QUORATE_MEMBER_DIRECTORY", directory.toString());

        assertThat(SettingsReader.of(variables).path("directory")).isEqualTo(directory);
    }
}
