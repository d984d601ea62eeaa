package io.quorate.linearizability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.linearizability.testing.CheckReport;
import io.quorate.linearizability.testing.LinearizabilityChecker;
import io.quorate.linearizability.testing.Model;
import io.quorate.linearizability.testing.Operation;
import io.quorate.linearizability.testing.OperationHistory;
import io.quorate.linearizability.testing.PartitionReport;
import io.quorate.linearizability.testing.Verdict;
import io.quorate.linearizability.testing.VersionedStore;
import io.quorate.linearizability.testing.VersionedStore.Absent;
import io.quorate.linearizability.testing.VersionedStore.Committed;
import io.quorate.linearizability.testing.VersionedStore.Create;
import io.quorate.linearizability.testing.VersionedStore.Found;
import io.quorate.linearizability.testing.VersionedStore.Get;
import io.quorate.linearizability.testing.VersionedStore.Input;
import io.quorate.linearizability.testing.VersionedStore.Output;
import io.quorate.linearizability.testing.VersionedStore.Update;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LinearizabilityCheckerTest {

    private static final String STALE = """
            1 [1, 2] create "k" "a" -> committed 1
            2 [3, 4] create "other" "x" -> committed 2
            1 [5, 6] update "k" "b" any -> committed 3
            2 [7, 8] get "k" -> found "a" 1 1
            3 [7, 9] update "k" "c" 3 -> committed 4
            """;

    private final LinearizabilityChecker<Input, Output> registers =
            LinearizabilityChecker.of(VersionedStore.registers());

    @Test
    void exhaustedStepLimitIsUnknownAndNeverASuccess() {
        OperationHistory<Input, Output> hard = duplicateAmongConcurrent(12);
        LinearizabilityChecker<Input, Output> checker = registers.withStepLimit(10);
        CheckReport<Input, Output> report = checker.check(hard);
        assertThat(report.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(report.steps()).isEqualTo(10);
        assertThatThrownBy(() -> checker.assertLinearizable(hard))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("UNKNOWN");
    }

    @Test
    void exhaustedStepLimitOfALinearizableHistoryIsUnknownToo() {
        OperationHistory<Input, Output> history = VersionedStore.format().parse("""
                1 [1, 2] create "k" "a" -> committed 1
                1 [3, 4] get "k" -> found "a" 1 1
                """);
        assertThat(registers.withStepLimit(1).check(history).verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(registers.withStepLimit(2).check(history).verdict()).isEqualTo(Verdict.LINEARIZABLE);
    }

    @Test
    void refutationOutweighsAnObjectThatIsNotDecided() {
        List<Operation<Input, Output>> operations =
                new ArrayList<>(duplicateAmongConcurrent(12).operations());
        operations.add(Operation.returned(1, 1, 2, new Get("wrong"), new Found("a", 1, 1)));
        CheckReport<Input, Output> report = registers.withStepLimit(10).check(OperationHistory.of(operations));
        assertThat(report.verdict()).isEqualTo(Verdict.NOT_LINEARIZABLE);
        assertThat(report.first(Verdict.UNKNOWN)).isPresent();
    }

    @Test
    void stepLimitMustBePositive() {
        assertThatThrownBy(() -> registers.withStepLimit(0)).isInstanceOf(IllegalArgumentException.class);
    }

    /** Without the memo, eleven concurrent operations have forty million orders, and each would be tried. */
    @Test
    void memoKeepsTheEffortFarBelowTheNumberOfOrders() {
        List<Operation<String, Integer>> operations = new ArrayList<>();
        for (int client = 0; client < 11; client++) {
            operations.add(Operation.returned(client, 1, 2, "add", 0));
        }
        operations.add(Operation.returned(11, 3, 4, "sum", 5));
        CheckReport<String, Integer> report =
                LinearizabilityChecker.of(new SilentAdder()).check(OperationHistory.of(operations));
        assertThat(report.verdict()).isEqualTo(Verdict.NOT_LINEARIZABLE);
        assertThat(report.steps()).isLessThan(20_000);
    }

    /** Each subset of the reads would be a new configuration, were the order of reads that change nothing tried. */
    @Test
    void concurrentReadsCostOneStepEach() {
        List<Operation<Input, Output>> operations = new ArrayList<>();
        for (int client = 0; client < 30; client++) {
            operations.add(Operation.returned(client, 1, 2, new Get("c"), new Absent()));
        }
        operations.add(Operation.returned(30, 3, 4, new Get("c"), new Found("a", 1, 1)));
        CheckReport<Input, Output> report = registers.check(OperationHistory.of(operations));
        assertThat(report.verdict()).isEqualTo(Verdict.NOT_LINEARIZABLE);
        assertThat(report.steps()).isEqualTo(31);
    }

    @Test
    void longHistoriesOfOneKeyTakeFewSteps() {
        for (int seed = 0; seed < 20; seed++) {
            OperationHistory<Input, Output> history =
                    new StoreWorkload(new Random(seed), "k").registers(1_000, 8, 0.02);
            CheckReport<Input, Output> report = registers.withStepLimit(100_000).check(history);
            assertThat(report.verdict()).as("seed %d: %s", seed, report).isEqualTo(Verdict.LINEARIZABLE);
        }
    }

    @Test
    void transactionalHistoriesOfSixtyOperationsTakeFewSteps() {
        for (int seed = 0; seed < 200; seed++) {
            OperationHistory<Input, Output> history =
                    new StoreWorkload(new Random(seed), "a", "b", "c").transactions(60, 5, 0.05);
            CheckReport<Input, Output> report = LinearizabilityChecker.of(VersionedStore.transactional())
                    .withStepLimit(100_000)
                    .check(history);
            assertThat(report.verdict()).as("seed %d: %s", seed, report).isEqualTo(Verdict.LINEARIZABLE);
        }
    }

    @Test
    void nondeterministicModelMayTakeAnyOfItsBranches() {
        LinearizabilityChecker<String, Integer> checker = LinearizabilityChecker.of(new Coin());
        assertThat(checker.check(tosses(1, 1)).verdict()).isEqualTo(Verdict.LINEARIZABLE);
        assertThat(checker.check(tosses(0, 0)).verdict()).isEqualTo(Verdict.LINEARIZABLE);
        assertThat(checker.check(tosses(0, 1)).verdict()).isEqualTo(Verdict.NOT_LINEARIZABLE);
    }

    @Test
    void reportShowsThePrefixTheStateAndTheStuckOperations() {
        PartitionReport<Input, Output> report = registers
                .check(VersionedStore.format().parse(STALE))
                .first(Verdict.NOT_LINEARIZABLE)
                .orElseThrow();
        assertThat(report.toString()).isEqualTo("""
                NOT_LINEARIZABLE: k, 4 operations, 5 steps
                  longest linearizable prefix found, 3 operations:
                    1 [1, 2] create "k" "a" -> committed 1
                    1 [5, 6] update "k" "b" any -> committed 3
                    3 [7, 9] update "k" "c" 3 -> committed 4
                  which leaves: {k="c" created 1 modified 4} after revision 4
                  and none of these can follow:
                    2 [7, 8] get "k" -> found "a" 1 1
                """);
    }

    @Test
    void assertionShowsTheShrunkHistory() {
        assertThatThrownBy(() ->
                        registers.assertLinearizable(VersionedStore.format().parse(STALE)))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("NOT_LINEARIZABLE, 2 objects")
                .hasMessageContaining("shrunk:")
                .hasMessageContaining("whole history:");
    }

    /** Concurrent writes of which two have the same revision: only an exhaustive search can tell. */
    private static OperationHistory<Input, Output> duplicateAmongConcurrent(int n) {
        List<Operation<Input, Output>> operations = new ArrayList<>();
        operations.add(Operation.returned(0, 1, 2, new Create("c", "a"), new Committed(1)));
        for (int i = 2; i <= n; i++) {
            operations.add(Operation.returned(
                    i, 1, 2, new Update("c", "a", VersionedStore.ANY), new Committed(Math.min(i, n - 1))));
        }
        return OperationHistory.of(operations);
    }

    private static OperationHistory<String, Integer> tosses(int... sides) {
        List<Operation<String, Integer>> operations = new ArrayList<>();
        for (int i = 0; i < sides.length; i++) {
            operations.add(Operation.returned(1, 2L * i, 2L * i + 1, "look", sides[i]));
        }
        return OperationHistory.of(operations);
    }

    /** A sum whose additions answer nothing that would fix their order. */
    private static final class SilentAdder implements Model<Integer, String, Integer> {
        @Override
        public Integer initial() {
            return 0;
        }

        @Override
        public Set<Integer> step(Integer state, String input, Integer output) {
            if (input.equals("add")) {
                return Set.of(state + 1);
            }
            return state.equals(output) ? Set.of(state) : Set.of();
        }

        @Override
        public Set<Integer> stepUnknown(Integer state, String input) {
            return Set.of();
        }

        @Override
        public boolean isReadOnly(String input) {
            return input.equals("sum");
        }
    }

    /** A coin that was tossed once, before the first read. */
    private static final class Coin implements Model<Integer, String, Integer> {
        @Override
        public Integer initial() {
            return -1;
        }

        @Override
        public Set<Integer> step(Integer state, String input, Integer output) {
            return state == -1 || state.equals(output) ? Set.of(output) : Set.of();
        }

        @Override
        public Set<Integer> stepUnknown(Integer state, String input) {
            return state == -1 ? Set.of(0, 1) : Set.of();
        }

        @Override
        public boolean isReadOnly(String input) {
            return false;
        }
    }
}
