package io.quorate.embedded.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.embedded.sim.recipes.RecipeBug;
import io.quorate.mutation.testing.Mutation;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Reports at once if a change of the sources breaks a mutant. Only the full tier compiles and runs the mutants. */
class MutantPatchesTest {

    @ParameterizedTest
    @EnumSource
    void patchOfTheProtocolApplies(ProtocolBug bug) {
        assertThat(Mutation.sources(bug.mutations)).isNotEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void patchOfTheEngineApplies(SourceBug bug) {
        assertThat(Mutation.sources(bug.mutations)).isNotEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void patchOfARecipeApplies(RecipeBug bug) {
        assertThat(Mutation.sources(bug.mutations())).isNotEmpty();
    }

    @Test
    void seedsArePinnedForExactlyThePresentMutants() throws IOException {
        assertThat(MutantSeeds.read().keySet())
                .as("run %s", MutantSeeds.COMMAND)
                .containsExactlyInAnyOrderElementsOf(
                        ScheduleMutant.all().stream().map(ScheduleMutant::name).toList());
    }
}
