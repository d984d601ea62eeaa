package io.quorate.embedded.sim.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.support.Full;
import io.quorate.support.Seeds;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each tier replays the seeds that once failed. The gate searches with new seeds in its stage {@code schedules}. */
class RecipeSimulationTest {

    @Full
    @Test
    void contractsOfRecipesHoldInRandomSchedules() {
        Seeds.stream(40)
                .forEach(seed -> assertThat(
                                new RecipeRun(seed).run(RecipeRun.EVENTS).failure())
                        .as("seed %s", seed)
                        .isNull());
    }

    /** Only one of eleven schedules has a configuration, so the test above runs too few of them. */
    @Full
    @Test
    void publishersOfAConfigurationLoseNoChange() {
        runUntilSighted(
                "Config",
                "PUBLISH CONFIRMED",
                "PUBLISH CANCELLED",
                "PUBLISH FAILED",
                "ROLLBACK CONFIRMED",
                "CANARY CONFIRMED",
                "PROMOTE CONFIRMED",
                "WITHDRAW CONFIRMED",
                "ROLLOUT CONFIRMED",
                "ROLLOUT CANCELLED",
                "harmful ROLLOUT WITHDRAWN");
    }

    /** The check of progress needs a schedule whose faults end while the breaker is open. */
    @Full
    @Test
    void breakerClosesAfterTheFaults() {
        runUntilSighted("Breaker", "OPEN after the faults", "HALF_OPEN after the faults");
    }

    private static void runUntilSighted(String workload, String... situations) {
        Set<String> missing = new HashSet<>(List.of(situations));
        Seeds.until(missing::isEmpty, 440).forEach(seed -> {
            RecipeRun run = new RecipeRun(seed);
            if (run.hasWorkload(workload)) {
                assertThat(run.run(RecipeRun.EVENTS).failure())
                        .as("seed %s", seed)
                        .isNull();
                run.sightings().forEach(missing::remove);
            }
        });
        assertThat(missing).isEmpty();
    }

    /** Seeds that once revealed a mistake in a recipe, in the engine, or in the simulation. */
    @ParameterizedTest
    @ValueSource(
            longs = {
                69,
                148,
                758,
                6975,
                20058,
                36817,
                76481,
                84803,
                91775,
                103438,
                116464,
                20417386,
                420000612,
                420000772,
                421003100,
                421011061,
                80074784,
                946770823710L,
                946770829342L,
                34668986757L,
                20261224149830L,
                20261224177860L,
                20261224603472L,
                20261224701325L,
                20261224737127L,
                20261225112852L,
                20261225227972L
            })
    void seedThatOnceFailedPasses(long seed) {
        assertThat(new RecipeRun(seed).run(RecipeRun.EVENTS).failure()).isNull();
    }

    @Full
    @Test
    void schedulesInjectEachApplicationFault() {
        Set<ApplicationFault> missing = EnumSet.allOf(ApplicationFault.class);
        for (long seed = 1; seed <= 40 && !missing.isEmpty(); seed++) {
            RecipeRun run = new RecipeRun(seed);
            run.run(RecipeRun.EVENTS);
            run.applicationFaults().forEach(missing::remove);
        }
        assertThat(missing).isEmpty();
    }

    @Full
    @Test
    void sameSeedGivesSameTrace() {
        for (long seed = 1; seed <= 4; seed++) {
            List<String> first = new ArrayList<>();
            List<String> second = new ArrayList<>();
            RecipeRun.Outcome outcome = new RecipeRun(seed)
                    .trace(line -> first.add(withoutIdentities(line)))
                    .run(RecipeRun.EVENTS);
            assertThat(new RecipeRun(seed)
                            .trace(line -> second.add(withoutIdentities(line)))
                            .run(RecipeRun.EVENTS))
                    .isEqualTo(outcome);
            assertThat(second).isEqualTo(first);
            assertThat(new RecipeRun(seed).run(RecipeRun.EVENTS))
                    .as("tracing has no influence")
                    .isEqualTo(outcome);
        }
    }

    /** Removes the identities of arrays, which differ in each run. */
    private static String withoutIdentities(String line) {
        return line.replaceAll("\\[B@[0-9a-f]+", "bytes");
    }
}
