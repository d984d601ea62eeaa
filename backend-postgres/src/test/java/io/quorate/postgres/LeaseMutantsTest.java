package io.quorate.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.mutation.testing.MutatedClasses;
import io.quorate.support.Full;
import io.quorate.support.NeedsPostgres;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;
import org.postgresql.PGConnection;

/** The named tests must detect each {@link SqlLeaseBug} and each {@link ClientLeaseBug}. */
@Full
@NeedsPostgres
@Isolated("changes the shared database, and starts threads that tests of the whole process would count")
final class LeaseMutantsTest {

    @ParameterizedTest
    @EnumSource
    void namedTestDetectsTheSqlMutant(SqlLeaseBug bug) {
        SqlTest.DATABASE.mutant = bug.applyTo(Schema.script());
        try {
            assertDetected(failuresOf(bug.test, bug.method));
        } finally {
            SqlTest.DATABASE.mutant = null;
        }
    }

    @ParameterizedTest
    @EnumSource
    void namedTestDetectsTheClientMutant(ClientLeaseBug bug) throws Exception {
        MutatedClasses classes =
                MutatedClasses.with(bug.mutations, Quorate.class, PostgresBackend.class, PGConnection.class);

        assertDetected(failuresOf(classes.loadClass(bug.test.getName()), bug.method));
    }

    @Test
    void namedTestsPassWithoutAMutant() throws Exception {
        for (SqlLeaseBug bug : SqlLeaseBug.values()) {
            assertThat(failuresOf(bug.test, bug.method)).isEmpty();
        }
        MutatedClasses classes = MutatedClasses.unchanged();
        for (ClientLeaseBug bug : ClientLeaseBug.values()) {
            assertThat(failuresOf(classes.loadClass(bug.test.getName()), bug.method))
                    .isEmpty();
        }
    }

    /** An SQLSTATE of class 42 means that the mutant is no valid SQL, which is no detection. */
    private static void assertDetected(List<Throwable> failures) {
        assertThat(failures)
                .isNotEmpty()
                .allSatisfy(failure ->
                        assertThat(failure).isInstanceOf(AssertionError.class).hasMessageNotContaining("SQLSTATE 42"));
    }

    private static List<Throwable> failuresOf(Class<?> test, String name) {
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LauncherDiscoveryRequestBuilder request = LauncherDiscoveryRequestBuilder.request();
        Stream.of(test.getDeclaredMethods())
                .filter(method -> method.getName().equals(name))
                .forEach(method -> request.selectors(DiscoverySelectors.selectMethod(test, method)));
        LauncherFactory.create().execute(request.build(), listener);
        TestExecutionSummary summary = listener.getSummary();
        assertThat(summary.getTestsStartedCount()).as("runs of %s", name).isPositive();
        return summary.getFailures().stream()
                .map(TestExecutionSummary.Failure::getException)
                .toList();
    }
}
