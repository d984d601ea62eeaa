package io.quorate.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.support.Gate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Those who hold a lock at one instant are allowed to together, whatever happens to them and to the queue, and every
 * user is granted in the end.
 */
@Gate
final class LockSimulationTest {

    private static final int SEEDS = 30;

    static LongStream seeds() {
        return LongStream.rangeClosed(1, SEEDS);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void lockIsExclusiveThoughItsQueueIsDeleted(long seed) {
        new LockSimulation(seed).run();
    }

    @Test
    void worldsAreLively() {
        int grants = LongStream.rangeClosed(1, 9)
                .mapToInt(seed -> new LockSimulation(seed).run())
                .sum();

        assertThat(grants).isGreaterThan(300);
    }
}
