package io.quorate.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.testing.RecipeContract;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When an instance declines a shard that fails, and for how long. */
final class ShardFailuresTest extends RecipeContract {

    private final Throwable cause = new IOException("the disk is full");
    private final Set<Integer> unserved = new HashSet<>();

    @ParameterizedTest
    @CsvSource({"119, true", "120, false"})
    void failuresAreInARowIfLessThanTwoMinutesApart(int seconds, boolean isDeclined) {
        ShardFailures failures = failures();
        for (int i = 0; i < 4; i++) {
            failures.failed(0, cause);
            failures.began(0);
            pass(seconds);
        }

        failures.failed(0, cause);

        assertThat(failures.declined().contains(0)).isEqualTo(isDeclined);
        failures.close();
    }

    @Override
    public BackendFixture newFixture() {
        return new ModelFixture(1, Duration.ZERO);
    }

    @Test
    void failuresStayInARowAcrossAPauseOfTheProcess() {
        ShardFailures failures = failures();
        for (int i = 0; i < 4; i++) {
            failures.failed(0, cause);
        }
        pass(600);

        failures.failed(0, cause);

        assertThat(failures.declined()).containsExactly(0);
        failures.close();
    }

    @Test
    void pauseDoublesOnlyDuringTwoMinutesOfProbation() {
        ShardFailures failures = failures();
        failures.blocked(0, cause);
        assertPauseAfterLeaving(failures, 30);
        failures.failed(0, cause);
        assertPauseAfterLeaving(failures, 60);

        pass(120);
        failures.failed(0, cause);
        assertThat(failures.declined()).isEmpty();
        failures.blocked(0, cause);
        assertPauseAfterLeaving(failures, 30);
    }

    @Test
    void shardThatNoOtherInstanceTakesBeginsAnotherPause() {
        ShardFailures failures = failures();
        failures.blocked(0, cause);
        pass(30);

        assertPauseAfterLeaving(failures, 60);
    }

    @Test
    void unservedShardReturnsEarlyUnlessAnotherOneWorked() {
        ShardFailures failures = failures();
        failures.blocked(0, cause);
        assertPauseAfterLeaving(failures, 30);
        unserved.add(0);
        failures.began(1);
        failures.failed(0, cause);
        failures.left(0);

        pass(30);
        assertThat(failures.declined()).containsExactly(0);

        failures.left(1);
        failures.acceptUnserved();
        assertThat(failures.declined()).isEmpty();
    }

    @Test
    void failureOfAShardThatHasMovedIsNoLongerReported() {
        ShardFailures failures = failures();
        failures.failed(0, cause);
        failures.failed(1, cause);

        failures.left(0);

        assertThat(failures.causes()).containsOnlyKeys(1);
    }

    private ShardFailures failures() {
        return new ShardFailures(
                open("a").context(), Runnable::run, "carts", Duration.ofSeconds(30), () -> unserved, () -> {});
    }

    private void assertPauseAfterLeaving(ShardFailures failures, int seconds) {
        failures.left(0);
        pass(seconds - 1);
        assertThat(failures.declined()).containsExactly(0);
        pass(1);
        assertThat(failures.declined()).isEmpty();
    }

    private void pass(int seconds) {
        fixture().virtualTime().orElseThrow().advance(Duration.ofSeconds(seconds));
    }
}
