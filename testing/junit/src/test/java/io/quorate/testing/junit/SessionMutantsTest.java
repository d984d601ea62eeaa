package io.quorate.testing.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.mutation.testing.MutatedClasses;
import io.quorate.support.Full;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.testkit.engine.EngineTestKit;
import org.junit.platform.testkit.engine.Events;

/** The tests in virtual time must detect each {@link SessionBug}. */
@Full
class SessionMutantsTest {

    @ParameterizedTest
    @EnumSource
    void namedTestDetectsTheMutant(SessionBug bug) throws Exception {
        MutatedClasses classes = MutatedClasses.with(bug.mutations, Quorate.class, EmbeddedEnsemble.class);

        assertThat(run(classes.loadClass(bug.test.getName())).failed().stream())
                .as("the failures of %s", bug)
                .isNotEmpty()
                .allSatisfy(event -> assertThat(event.getRequiredPayload(TestExecutionResult.class)
                                .getThrowable())
                        .containsInstanceOf(AssertionError.class));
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
        Events events = run(MutatedClasses.unchanged().loadClass(test));

        events.assertStatistics(statistics -> statistics.failed(0));
        assertThat(events.succeeded().count()).isPositive();
    }

    private static Events run(Class<?> test) {
        return EngineTestKit.engine("junit-jupiter")
                .selectors(DiscoverySelectors.selectClass(test))
                .execute()
                .testEvents();
    }
}
