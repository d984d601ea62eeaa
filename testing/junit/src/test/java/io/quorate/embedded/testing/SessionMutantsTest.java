package io.quorate.embedded.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.mutation.testing.FirstFailure;
import io.quorate.mutation.testing.MutatedClasses;
import io.quorate.support.Full;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The tests in virtual time must detect each {@link SessionBug}. */
@Full
class SessionMutantsTest {

    @ParameterizedTest
    @EnumSource
    void namedTestDetectsTheMutant(SessionBug bug) throws Exception {
        MutatedClasses classes = MutatedClasses.with(bug.mutations, Quorate.class, EmbeddedEnsemble.class);

        assertThat(FirstFailure.in(classes.loadClass(bug.test.getName())))
                .as("the failure of %s", bug)
                .isNotNull();
    }

    static List<String> tests() {
        return Stream.of(SessionBug.values())
                .map(bug -> bug.test.getName())
                .distinct()
                .toList();
    }

    @ParameterizedTest
    @MethodSource("tests")
    void namedTestPassesWithoutAMutant(String test) throws Exception {
        assertThat(FirstFailure.in(MutatedClasses.unchanged().loadClass(test))).isNull();
    }
}
