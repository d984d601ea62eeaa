package io.quorate.embedded.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.mutation.testing.MutatedClasses;
import io.quorate.support.Full;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The tests of the engine must detect each {@link SourceBug}. */
@Full
class SourceMutantsTest {

    @ParameterizedTest
    @EnumSource
    void namedTestDetectsTheMutant(SourceBug bug) throws Exception {
        MutatedClasses classes = MutatedClasses.with(bug.mutations, Quorate.class, EmbeddedEnsemble.class);

        assertThat(bug.check.firstFailure(classes)).as("the failure of %s", bug).isNotNull();
    }

    @ParameterizedTest
    @EnumSource
    void namedTestPassesWithoutAMutant(SourceBug.Check check) throws Exception {
        assertThat(check.firstFailure(MutatedClasses.unchanged())).isNull();
    }
}
