package io.quorate.testing.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.mutation.testing.Mutation;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Reports at once if a change of the sources breaks a mutant. Only the full tier compiles and runs the mutants. */
class SessionPatchesTest {

    @ParameterizedTest
    @EnumSource
    void patchApplies(SessionBug mutant) {
        assertThat(Mutation.sources(mutant.mutations)).isNotEmpty();
    }
}
