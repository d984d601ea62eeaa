package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The small values of a configuration, and its stored form. */
final class ConfigValuesTest {

    private static final ConfigEntries ENTRIES = ConfigEntries.ofText(Map.of("password", "hunter2", "suffix", ""));

    @Test
    void entriesAndSecretsAreComparedButNeverShown() {
        ConfigEntries other = ConfigEntries.ofText(Map.of("password", "hunter3", "suffix", ""));

        assertThat(ENTRIES).isEqualTo(ConfigEntries.of(ENTRIES.asMap())).isNotEqualTo(other);
        assertThat(ENTRIES).hasSameHashCodeAs(ConfigEntries.of(ENTRIES.asMap())).doesNotHaveSameHashCodeAs(other);
        assertThat(ENTRIES.toString()).contains("password").doesNotContain("hunter2");
        assertThat(Secret.of("a")).isEqualTo(Secret.of("a")).isNotEqualTo(Secret.of("b"));
        assertThat(Secret.of("a")).hasSameHashCodeAs(Secret.of("a")).doesNotHaveSameHashCodeAs(Secret.of("b"));
        assertThat(Secret.of("a")).hasToString("******");
    }

    @Test
    void storedRevisionThatIsCutOrExtendedIsRefused() {
        StoredRevision revision = new StoredRevision(0, "ana", "spring", ENTRIES);
        byte[] stored = revision.format().toByteArray();

        for (int length = 0; length <= stored.length + 1; length++) {
            assertThat(StoredRevision.parse(Arrays.copyOf(stored, length)))
                    .isEqualTo(length == stored.length ? Optional.of(revision) : Optional.empty());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0B", "1025B", "3KiB", "1025KiB", "3MiB", "1025MiB", "3GiB"})
    void sizeIsWrittenInTheLargestUnitThatDividesIt(String text) {
        assertThat(DataSize.parse(text)).hasToString(text).isLessThan(DataSize.parse("1TiB"));
    }
}
