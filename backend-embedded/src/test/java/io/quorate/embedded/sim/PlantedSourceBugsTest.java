package io.quorate.embedded.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.mutation.testing.PlantedMistakes;
import io.quorate.support.Thorough;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The tests must detect each mistake that is planted into the sources. */
@Thorough
class PlantedSourceBugsTest {

    @Test
    void everyPlantedBugIsCaught() throws Exception {
        PlantedMistakes planted = new PlantedMistakes();
        for (SourceBug bug : PlantedMistakes.ofThisRun(List.of(SourceBug.values()), bug -> bug.mutations)) {
            planted.report(bug.name(), bug.noticedBy());
        }
        assertThat(planted.missed()).isEmpty();
    }
}
