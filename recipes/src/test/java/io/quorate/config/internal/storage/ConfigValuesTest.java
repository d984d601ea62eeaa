package io.quorate.config.internal.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.SessionId;
import io.quorate.config.ConfigEntries;
import io.quorate.config.ConfigPublisher.Canary;
import io.quorate.config.ConfigPublisher.Revision;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.DataSize;
import io.quorate.config.RolloutPlan;
import io.quorate.config.Secret;
import io.quorate.config.UpdateParts;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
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

    @Test
    void eachOptionOfAnUpdateSurvivesLaterCalls() {
        ConfigUpdate first = ConfigUpdate.rollbackTo(3)
                .ifRevision(7)
                .by("ana")
                .because("spring")
                .force()
                .requireAnswer()
                .checkWithin(Duration.ofSeconds(9))
                .forLaterRelease("tax")
                .asCanaryForPercent(5)
                .keepHistory(4)
                .remove("min");

        ConfigUpdate update = first.set("max", "1").forLaterRelease("fee");

        UpdateParts parts = UpdateParts.of(update);
        assertThat(parts.base()).isEqualTo(UpdateParts.Base.HISTORY);
        assertThat(parts.baseRevision()).isEqualTo(3);
        assertThat(parts.isForced()).isTrue();
        assertThat(parts.requiresAnswer()).isTrue();
        assertThat(parts.checkTimeout()).hasValue(Duration.ofSeconds(9));
        assertThat(parts.laterKeys()).containsOnly("fee", "tax");
        assertThat(parts.canaryNames()).isEmpty();
        assertThat(parts.canarySize()).hasValue(new RolloutPlan.Stage(5, true));
        assertThat(parts.historyLimit()).hasValue(4);
        assertThat(parts.expectedRevision()).hasValue(7);
        assertThat(List.of(parts.author(), parts.comment())).containsExactly("ana", "spring");
        assertThat(parts.changes()).containsOnlyKeys("min", "max");
        assertThat(UpdateParts.of(first).laterKeys()).containsExactly("tax");
        assertThat(UpdateParts.of(first).changes()).containsOnlyKeys("min");
    }

    @Test
    void revisionKeepsItsTimeThroughSeveralBackups() {
        Entry original = entry(new StoredRevision(0, "ana", "spring", ENTRIES).format(), 1_000);
        Entry restored = entry(PortableConfig.portableValue(original).orElseThrow(), 2_000);

        for (Entry entry : List.of(original, restored)) {
            StoredRevision stored = StoredRevision.parse(entry).orElseThrow();
            assertThat(stored.entries()).isEqualTo(ENTRIES);
            assertThat(stored.describe(entry, Optional.empty()))
                    .isEqualTo(new Revision(4, "ana", "spring", Instant.ofEpochMilli(1_000), Optional.empty()));
        }
        assertThat(PortableConfig.portableValue(restored)).isEmpty();
    }

    @Test
    void canaryLosesItsSessionsInABackup() {
        Head published = Head.NONE
                .publish(1)
                .withCanary(new Canary(2, List.of(), false, "", ""), "")
                .withdraw("too slow");
        Head head = published.withCanary(new Canary(3, List.of(new SessionId(7)), false, "ana", "spring"), "");

        Bytes portable = PortableConfig.portableValue(entry(head.format(), 1)).orElseThrow();

        assertThat(Head.parse(entry(portable, 2)))
                .isEqualTo(published.withCanary(new Canary(3, List.of(), false, "ana", "spring"), ""));
        assertThat(PortableConfig.portableValue(entry(published.format(), 1))).isEmpty();
    }

    @Test
    void backupLeavesForeignAndTornValuesAlone() {
        for (Bytes value : List.of(Bytes.EMPTY, Bytes.of(new byte[100]), Bytes.utf8(PortableConfig.REVISION + "\0"))) {
            assertThat(PortableConfig.portableValue(entry(value, 1))).isEmpty();
        }
    }

    private static Entry entry(Bytes value, long createdMillis) {
        return new Entry(Key.of("/shop/4"), value, 1, 1, null, Instant.ofEpochMilli(createdMillis));
    }
}
