package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A changed script reaches existing databases only with a higher version. */
final class SchemaVersionTest {

    /** Has the version of the script, its digest, and the release that it belongs to. */
    private static final Path RECORD = Path.of("schema-version.txt");

    @Test
    void changedScriptHasANewVersion() throws IOException {
        int version = Schema.versionOf(Schema.script());
        String code = Schema.script().replaceAll("(?m)^\\s*--.*", "").replaceAll("\\s+", " ");
        String present = version + " " + UUID.nameUUIDFromBytes(code.getBytes(StandardCharsets.UTF_8)) + " ";
        String recorded = Files.readString(RECORD).strip();
        if (recorded.startsWith(present)) {
            return;
        }

        String[] fields = recorded.split(" ", -1);
        String unpublished = unpublishedRelease();
        if (!fields[2].equals(unpublished)) {
            assertThat(version)
                    .as("the script differs from that of release %s; raise v_version in schema.sql", fields[2])
                    .isGreaterThan(Integer.parseInt(fields[0]));
        }
        assertThat(System.getProperty("schema.rewrite"))
                .as("the script has changed; run this test with -Dschema.rewrite")
                .isNotNull();
        Files.writeString(RECORD, present + unpublished + "\n");
    }

    private static String unpublishedRelease() throws IOException {
        return Files.readAllLines(Path.of("../CHANGELOG.md")).stream()
                .filter(line -> line.matches("## \\S+ \\(not published yet\\)"))
                .map(line -> line.split(" ", -1)[1])
                .findFirst()
                .orElseThrow(() -> new AssertionError(
                        "the script has changed; add '## <release> (not published yet)' to the changelog"));
    }
}
