package io.quorate.linearizability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.linearizability.testing.HistoryFormat;
import io.quorate.linearizability.testing.HistoryRecorder;
import io.quorate.linearizability.testing.HistoryRecorder.Invocation;
import io.quorate.linearizability.testing.Operation;
import io.quorate.linearizability.testing.OperationHistory;
import io.quorate.linearizability.testing.Outcome;
import io.quorate.linearizability.testing.VersionedStore;
import io.quorate.linearizability.testing.VersionedStore.Create;
import io.quorate.linearizability.testing.VersionedStore.Entries;
import io.quorate.linearizability.testing.VersionedStore.Found;
import io.quorate.linearizability.testing.VersionedStore.Input;
import io.quorate.linearizability.testing.VersionedStore.Output;
import io.quorate.linearizability.testing.VersionedStore.Snapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HistoryTest {

    @Test
    void recorderKeepsTimesInputsAndOutcomes() {
        AtomicLong clock = new AtomicLong(-500);
        HistoryRecorder<String, Long> recorder = HistoryRecorder.timedBy(clock::get);
        clock.set(-490);
        Invocation<String, Long> first = recorder.call(1, "next");
        clock.set(-480);
        Invocation<String, Long> second = recorder.call(2, "next");
        Invocation<String, Long> third = recorder.call(3, "next");
        recorder.call(4, "current");
        clock.set(-470);
        first.returned(1L);
        second.unknown();
        third.failed();
        assertThat(recorder.history().toString()).isEqualTo("""
                1 [10, 30] next -> 1
                2 [20, -] next unknown
                3 [20, 30] next failed
                4 [20, -] current unknown""");
    }

    @Test
    void countingRecorderOrdersWhatAClockWouldCallSimultaneous() {
        HistoryRecorder<String, Long> recorder = HistoryRecorder.counting();
        recorder.call(1, "next").returned(1L);
        recorder.call(2, "next").returned(2L);
        assertThat(recorder.history().toString()).isEqualTo("""
                1 [1, 2] next -> 1
                2 [3, 4] next -> 2""");
    }

    @Test
    void historyAlreadyTakenDoesNotChange() {
        HistoryRecorder<String, Long> recorder = HistoryRecorder.counting();
        Invocation<String, Long> call = recorder.call(1, "next");
        OperationHistory<String, Long> before = recorder.history();
        call.returned(1L);
        assertThat(before.operations().get(0).outcome()).isInstanceOf(Outcome.Unknown.class);
        assertThat(recorder.history().operations().get(0).outcome()).isInstanceOf(Outcome.Returned.class);
    }

    @Test
    void invocationIsSettledOnce() {
        Invocation<String, Long> call = HistoryRecorder.<String, Long>counting().call(1, "next");
        call.unknown();
        assertThatThrownBy(() -> call.returned(1L))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("unknown");
    }

    @Test
    void operationsAreOrderedByTheirCalls() {
        Operation<String, Long> early = Operation.returned(1, 1, 9, "next", 1L);
        Operation<String, Long> late = Operation.returned(2, 2, 3, "next", 2L);
        assertThat(OperationHistory.of(late, early).operations()).containsExactly(early, late);
    }

    @Test
    void operationThatContradictsItselfIsRefused() {
        assertThatThrownBy(() -> Operation.returned(1, 5, 4, "next", 1L)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> Operation.returned(1, 5, Operation.NEVER, "next", 1L))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new Operation<>(1, 5, 6, "next", new Outcome.Unknown<Long>()))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void everyHistorySurvivesItsFile(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("history.txt");
        for (int seed = 0; seed < 100; seed++) {
            survives(VersionedStore.format(), SmallHistories.transactions(new Random(seed)), file);
            survives(VersionedStore.format(), SmallHistories.register(new Random(seed)), file);
        }
    }

    @Test
    void anyTextSurvivesItsFile(@TempDir Path directory) throws IOException {
        String odd = "a b\tc\nd\r \"e\" \\s -> unknown\u0000\u007f7 ü \uD83D\uDE00 failed";
        OperationHistory<Input, Output> history = OperationHistory.of(
                Operation.unknown(1, 1, new Create(odd, odd)),
                Operation.failed(1, 1, 2, new Create("", null)),
                Operation.returned(
                        1,
                        2,
                        3,
                        new Snapshot(),
                        new Entries(4, Map.of(odd, new Found("", 1, 2), "", new Found(null, 3, 4)))));
        survives(VersionedStore.format(), history, directory.resolve("history.txt"));
    }

    @Test
    void commentsAndEmptyLinesAreSkipped() {
        assertThat(VersionedStore.format()
                        .parse("# seed 42\n\n1 [1, 2] get \"c\" -> absent\n")
                        .size())
                .isEqualTo(1);
    }

    @Test
    void malformedLineIsNamed() {
        for (String line : new String[] {
            "nonsense",
            "1 [1, 2] get \"c\"",
            "1 [1, 2] get c -> absent",
            "1 [1, 2] get \"c\" more -> absent",
            "1 [1, 2] get -> absent",
            "1 [1, 2] get null -> absent",
            "1 [1, 2] jump \"c\" -> absent",
            "1 [2, 1] get \"c\" -> absent",
            "1 [1, -] get \"c\" -> absent",
            "1 [1, 2] get \"c\" -> one"
        }) {
            assertThatThrownBy(() -> VersionedStore.format().parse(line))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining(line);
        }
    }

    private static <I, O> void survives(HistoryFormat<I, O> format, OperationHistory<I, O> history, Path file)
            throws IOException {
        format.write(history, file);
        assertThat(format.read(file)).isEqualTo(history);
    }
}
