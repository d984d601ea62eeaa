package io.quorate.config;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The builder of a watcher and an update refuse invalid values at once. */
final class ConfigInputTest {

    private final ConfigWatcher.Builder<ConfigEntries> builder = ConfigWatcher.builder("shop", ConfigCodec.raw());

    @Test
    void timeOutOfItsRangeIsRefusedByName() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> builder.fallbackDelay(ChronoUnit.FOREVER.getDuration()))
                .withMessageStartingWith("fallbackDelay must be between 0 s and 365 days");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> builder.fallbackDelay(Duration.ofNanos(-1)))
                .withMessageStartingWith("fallbackDelay must be between 0 s and 365 days");
        assertThatCode(() -> builder.fallbackDelay(Duration.ZERO)).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0", "101%", "1,", "1;2", "-1", "one", "1.5%"})
    void malformedStagesOfARolloutAreRefused(String stages) {
        assertThatIllegalArgumentException().isThrownBy(() -> Rollout.inStages(stages));
    }

    @Test
    void negativeRevisionIsRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ConfigUpdate.create().ifRevision(-1))
                .withMessageContaining("not negative");
    }

    @Test
    void authorAndCommentThatAreTooLongAreRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ConfigUpdate.create().by("x".repeat(129)))
                .withMessage("an author has at most 128 characters, but this one has 129");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ConfigUpdate.create().because("x".repeat(1025)))
                .withMessage("a comment has at most 1024 characters, but this one has 1025");
    }

    @Test
    void limitsOfAnUpdateAreInclusive() {
        ConfigUpdate update = ConfigUpdate.create();

        update.checkWithin(Duration.ofMillis(1))
                .checkWithin(Duration.ofHours(1))
                .asCanaryForPercent(100);
        assertThatIllegalArgumentException().isThrownBy(() -> update.checkWithin(Duration.ofNanos(999_999)));
        assertThatIllegalArgumentException().isThrownBy(() -> update.checkWithin(Duration.ofSeconds(3601)));
        assertThatIllegalArgumentException().isThrownBy(() -> update.keepHistory(0));
        assertThatIllegalArgumentException().isThrownBy(() -> update.keepHistory(1001));
        assertThatIllegalArgumentException().isThrownBy(() -> update.asCanaryFor(List.of()));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> update.asCanaryForPercent(101))
                .withMessageEndingWith("has 101 percent");
    }
}
