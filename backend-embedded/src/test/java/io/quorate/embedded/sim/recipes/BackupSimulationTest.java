package io.quorate.embedded.sim.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.support.Full;
import io.quorate.support.Seeds;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The gate runs such schedules in its stage for the simulation. */
@Full
class BackupSimulationTest {

    @Test
    void sameSeedGivesSameSchedule() {
        RecipeRun.Outcome outcome = new BackupRun(Seeds.first()).run();

        assertThat(outcome.failure()).isNull();
        assertThat(new BackupRun(Seeds.first()).run()).isEqualTo(outcome);
    }

    @Test
    void promisesHoldInSchedulesThatReachEachSituation() {
        Set<BackupEvent> missing = EnumSet.allOf(BackupEvent.class);
        Seeds.until(missing::isEmpty, 40).forEach(seed -> {
            BackupRun run = new BackupRun(seed);
            assertThat(run.run().failure()).as("seed %s", seed).isNull();
            run.sightings().forEach(missing::remove);
        });
        assertThat(missing).isEmpty();
    }
}
