package io.quorate.embedded.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.mutation.testing.Mutants;
import io.quorate.support.Gate;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The tests must detect each mutant of the sources. */
@Gate
class SourceMutantsTest {

    @Test
    void everyMutantIsCaught() throws Exception {
        Mutants mutants = new Mutants();
        for (SourceBug bug : Mutants.ofThisRun(List.of(SourceBug.values()), bug -> bug.mutations)) {
            mutants.report(bug.name(), bug.noticedBy());
        }
        assertThat(mutants.missed()).isEmpty();
    }
}
