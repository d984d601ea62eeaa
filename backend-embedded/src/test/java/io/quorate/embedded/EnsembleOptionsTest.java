package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.spi.kit.BackendText;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A configuration that cannot work is refused when it is made, by the name of what is wrong. */
final class EnsembleOptionsTest {

    private final EnsembleOptions config = EnsembleOptions.builder(3).build();

    @ParameterizedTest
    @ValueSource(ints = {Integer.MIN_VALUE, -1, 0, 8, Integer.MAX_VALUE})
    void numberOfMembersOutsideOfItsRangeIsRefused(int members) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> EmbeddedEnsemble.inMemory(members))
                .withMessage("members must be 1 to 7, not " + members);
    }

    @ParameterizedTest
    @ValueSource(strings = {"PT-1S", "PT0S", "PT0.049S", "PT30.001S", "PT2562047788015215H"})
    void electionTimeoutOutsideOfItsRangeIsRefused(Duration timeout) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> config.toBuilder().electionTimeout(timeout).build())
                .withMessage("electionTimeout must be 50 ms to 30 s, not " + BackendText.format(timeout));
    }

    @ParameterizedTest
    @ValueSource(strings = {"PT-1S", "PT0S", "PT0.0009S", "PT24H0.001S", "PT2562047788015215H"})
    void otherTimesOutsideOfTheirRangeAreRefused(Duration timeout) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> config.toBuilder().connectionTimeout(timeout).build())
                .withMessage("connectionTimeout must be 1 ms to 1 day, not " + BackendText.format(timeout));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> config.toBuilder().startTimeout(timeout).build())
                .withMessage("startTimeout must be 1 ms to 1 day, not " + BackendText.format(timeout));
    }

    @Test
    void snapshotsNeedAPositiveInterval() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> config.toBuilder().snapshotRecords(0).build())
                .withMessageContaining("snapshotRecords must be positive");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> config.toBuilder().snapshotBytes(-1).build())
                .withMessageContaining("snapshotBytes must be positive");
    }

    @Test
    void limitsOfTheRangesAreTaken() {
        assertThatCode(() -> config.toBuilder()
                        .electionTimeout(Duration.ofMillis(50))
                        .electionTimeout(Duration.ofSeconds(30))
                        .connectionTimeout(Duration.ofMillis(1))
                        .startTimeout(Duration.ofDays(1))
                        .snapshotBytes(1)
                        .snapshotRecords(1)
                        .build())
                .doesNotThrowAnyException();
    }

    @Test
    void otherValuesStayWhenOneIsChanged() {
        EnsembleOptions changed = config.toBuilder()
                .startTimeout(Duration.ofSeconds(3))
                .snapshotBytes(7)
                .build();
        assertThat(changed)
                .usingRecursiveComparison()
                .ignoringFields("startTimeout", "snapshotBytes")
                .isEqualTo(config);
        assertThat(changed.startTimeout()).isEqualTo(Duration.ofSeconds(3));
        assertThat(changed.snapshotBytes()).isEqualTo(7);
    }
}
