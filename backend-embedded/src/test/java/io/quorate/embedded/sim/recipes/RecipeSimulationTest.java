package io.quorate.embedded.sim.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.support.Full;
import io.quorate.support.Gate;
import io.quorate.support.Seeds;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Runs the recipes in fixed schedules. The gate searches with new seeds in its stage {@code schedules}. */
@Gate
class RecipeSimulationTest {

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
