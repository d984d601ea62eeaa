package io.quorate.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.discovery.ServiceSnapshot.Instance;
import io.quorate.group.Membership;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ServiceNoteTest {

    private static Instance instance(Map<String, String> metadata) {
        return new Instance(
                new Endpoint("h".repeat(253), 65_535),
                Optional.of("€".repeat(64)),
                1_000,
                false,
                7,
                ServiceNote.checkMetadata(metadata));
    }

    @Test
    void metadataCannotReplaceOtherFields() {
        Instance instance = instance(Map.of("port", "1", "note", "a\\n\nhost=other", "empty", ""));
        assertThat(ServiceNote.read(ServiceNote.of(instance), 7)).isEqualTo(instance);
    }

    @Test
    void largestMetadataFitsIntoTheEntry() {
        assertThat(ServiceNote.of(instance(Map.of("a", "x".repeat(2_988)))).size())
                .isLessThanOrEqualTo(Membership.MAX_DATA_BYTES);
        assertThatThrownBy(() -> instance(Map.of("a", "x".repeat(2_989)))).hasMessageContaining("takes 3001");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a=b", "a\nhost"})
    void invalidNameIsRefused(String name) {
        assertThatThrownBy(() -> instance(Map.of(name, ""))).hasMessageContaining("a name in the metadata");
    }
}
