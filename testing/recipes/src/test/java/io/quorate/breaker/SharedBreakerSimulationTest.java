package io.quorate.breaker;

import io.quorate.support.Seeds;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Many instances of a breaker over the model backend, in virtual time. */
final class SharedBreakerSimulationTest {

    /** The number of worlds for a scenario, which differ in their random delays. */
    private static final int SEEDS = 4;

    /** The number of worlds for the scenario with random faults. */
    private static final int CHAOTIC_SEEDS = 40;

    @ParameterizedTest(name = "{0}, seed {1}")
    @MethodSource("stories")
    void scenarioEndsAsExpected(Scenario scenario, long seed) {
        scenario.run(seed);
    }

    static Stream<Arguments> stories() {
        return Stream.of(Scenario.values())
                .flatMap(scenario -> Seeds.stream(
                                scenario == Scenario.ALL_INSTANCES_AGREE_AFTER_RANDOM_FAULTS ? CHAOTIC_SEEDS : SEEDS)
                        .mapToObj(seed -> Arguments.of(scenario, seed)));
    }
}
