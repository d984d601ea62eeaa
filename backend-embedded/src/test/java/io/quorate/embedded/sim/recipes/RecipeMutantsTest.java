package io.quorate.embedded.sim.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.mutation.testing.Mutants;
import io.quorate.support.Gate;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The schedules must detect the classic mistakes of recipes. {@code .ci/source-mutants} runs all of them. */
@Gate
class RecipeMutantsTest {

    private static final List<RecipeBug> CLASSICAL = List.of(
            RecipeBug.TICKET_OF_THE_FORMER_SESSION_IS_ADOPTED,
            RecipeBug.OWNER_IS_NOT_CHECKED_AFTER_THE_WAIT,
            RecipeBug.RELEASE_DELETES_A_SUCCESSOR,
            RecipeBug.CHILDREN_ARE_STALE,
            RecipeBug.WAKE_UP_IS_LOST,
            RecipeBug.PERMIT_LEAKS,
            RecipeBug.CLAIMED_DUE_TIME_IS_FORGOTTEN,
            RecipeBug.EPOCH_IS_NOT_GUARDED,
            RecipeBug.TWO_REVISIONS_ARE_MIXED,
            RecipeBug.DEADLINE_FROM_RECEIVE_TIME);

    @ParameterizedTest
    @EnumSource
    void mutantAppliesToThePresentSources(RecipeBug bug) {
        assertThat(bug.mutation.source()).isNotEmpty();
    }

    @Test
    void simulationCatchesTheClassicalMistakes() throws Exception {
        assertThat(RecipeMutants.run(Mutants.ofThisRun(CLASSICAL), 5_000)).isEmpty();
    }
}
