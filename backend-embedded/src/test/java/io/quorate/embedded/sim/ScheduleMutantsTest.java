package io.quorate.embedded.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.support.Full;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Random schedules must detect the mutants of the protocol, the storage, the sessions and the leases. */
@Full
class ScheduleMutantsTest {

    /**
     * The length of the search after a stale seed. It finds most mutants again, so that not every change of a schedule
     * needs new seeds. For the others, the test fails after seconds instead of searching for minutes.
     */
    private static final int SCHEDULES = 100;

    /**
     * The length of that search for a mutant of the recipes. Most changes of a recipe change its schedules, and some
     * mutants show in only one of a hundred. The search ends at the first detection, or after about half a minute.
     */
    private static final int RECIPE_SCHEDULES = 1_000;

    @ParameterizedTest
    @MethodSource("io.quorate.embedded.sim.ScheduleMutant#all")
    void scheduleFailsOnlyWithTheMutant(ScheduleMutant mutant) throws Exception {
        long pinned = MutantSeeds.read().getOrDefault(mutant.name(), 1L);
        String stale = "The seed of " + mutant + " is stale. Run " + MutantSeeds.COMMAND;

        ScheduleMutant.Detection found =
                mutant.search(pinned, mutant.kind() == ScheduleMutant.Kind.RECIPES ? RECIPE_SCHEDULES : SCHEDULES);

        assertThat(found).withFailMessage(stale).isNotNull();
        if (Objects.requireNonNull(found).seed() != pinned) {
            System.err.println(stale);
        }
    }
}
