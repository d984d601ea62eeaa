package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A changed script reaches existing databases only with a higher version. */
final class SchemaVersionTest {

    private final int version = Schema.versionOf(Schema.script());

    @Test
    void changedScriptHasANewVersion() throws IOException {
        Path frozen = FrozenScripts.of(version);
        assertThat(frozen)
                .withFailMessage(
                        "Version %d is not frozen yet. Once its script is final, run in backend-postgres:%n"
                                + "  gzip -9n <target/classes/db/quorate/schema.sql >%s",
                        version, frozen)
                .exists();

        assertThat(code(Schema.script()))
                .withFailMessage(
                        "The script differs from %s, which users have installed. Raise v_version in schema.sql.",
                        frozen)
                .isEqualTo(code(FrozenScripts.read(frozen)));
    }

    @Test
    void versionIsAboveAllEarlierOnes() throws IOException {
        assertThat(FrozenScripts.earlier())
                .isNotEmpty()
                .allSatisfy(file ->
                        assertThat(Schema.versionOf(FrozenScripts.read(file))).isLessThan(version));
    }

    private static List<String> code(String script) {
        return script.lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("--"))
                .toList();
    }
}
