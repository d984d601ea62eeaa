package io.quorate.embedded.sim.recipes;

import static org.assertj.core.api.Assertions.assertThatCode;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class RecipeBugTest {

    @ParameterizedTest
    @EnumSource
    void patchMatchesTheSource(RecipeBug bug) {
        assertThatCode(bug.mutation::source).doesNotThrowAnyException();
    }
}
