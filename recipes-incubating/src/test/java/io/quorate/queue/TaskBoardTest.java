package io.quorate.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.SessionId;
import io.quorate.queue.internal.StoredTask;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.WatchBatch.Change;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Several clients look at the same queue: which tasks does each of them take? */
class TaskBoardTest {

    private static final Key QUEUE = Key.of("/open");
    private static final long MILLI = 1_000_000;

    private final List<String> tickets = new ArrayList<>();
    private long revision;

    private Entry entry(Key key, @Nullable Bytes value, @Nullable SessionId owner) {
        revision++;
        return new Entry(key, value, revision, revision, owner, Instant.EPOCH);
    }

    private Change ticket() {
        String name = String.format("c-%032x-%010d", tickets.size(), tickets.size());
        tickets.add(name);
        return new Change.Put(entry(QUEUE.child(name), null, new SessionId(tickets.size())));
    }

    private Change task(int slot) {
        StoredTask task = new StoredTask(
                QUEUE,
                "a-" + revision,
                0,
                0,
                Instant.EPOCH,
                slot,
                0,
                5,
                0,
                Duration.ZERO,
                Optional.empty(),
                Optional.of(Bytes.EMPTY));
        return new Change.Put(entry(task.key(), task.value(), null));
    }

    private static TaskBoard board(List<Change> changes) {
        TaskBoard board = new TaskBoard(QUEUE, 0);
        board.apply(new WatchBatch(1_000, true, false, changes), 0);
        return board;
    }

    private static List<Integer> slots(List<StoredTask> tasks) {
        return tasks.stream().map(StoredTask::slot).toList();
    }

    @Test
    void onlyConsumerTakesAllTasksInOrder() {
        List<Change> changes = new ArrayList<>(List.of(ticket()));
        for (int slot : List.of(7, 3, 5)) {
            changes.add(task(slot));
        }
        TaskBoard board = board(changes);

        assertThat(slots(board.due(tickets.get(0), 0))).containsExactly(7, 3, 5);
    }

    @Test
    void consumersDoNotRaceForTheSameTask() {
        List<Change> changes = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            changes.add(ticket());
        }
        changes.add(task(123));
        TaskBoard board = board(changes);

        List<Integer> racing = new ArrayList<>();
        Set<String> before = new HashSet<>();
        for (long millis = 0; before.size() < 20; millis += 10) {
            long now = millis * MILLI;
            List<String> due = tickets.stream()
                    .filter(ticket -> !board.due(ticket, now).isEmpty())
                    .toList();
            racing.add(due.size() - before.size());
            before.addAll(due);
        }

        // If the first one is busy, the next one follows after 10 ms, and so on.
        assertThat(racing).containsExactly(1, 1, 2, 4, 8, 4);
    }

    @Test
    void consumerThatLostARaceWaitsForOthersAgain() {
        TaskBoard board = board(List.of(ticket(), ticket(), task(1)));

        board.contended(100 * MILLI);

        assertThat(board.due(tickets.get(0), 109 * MILLI)).isEmpty();
        assertThat(board.due(tickets.get(0), 110 * MILLI)).hasSize(1);
    }

    @Test
    void takenTaskIsFreeOnlyWithoutItsConsumer() {
        TaskBoard board = board(List.of(ticket()));

        board.apply(batch(ticket(), takenTask("~a-1.1", tickets.get(1))), 0);
        assertThat(board.untilDue(0)).isEmpty();
        board.apply(batch(new Change.Removed(QUEUE.child(tickets.get(1)))), 0);

        assertThat(board.due(tickets.get(0), 0)).hasSize(1);
    }

    @Test
    void taskOfAConsumerThatWasNeverSeenIsFree() {
        TaskBoard board = board(List.of(ticket()));

        board.apply(batch(takenTask("~a-1.1", "c-unseen")), 0);

        assertThat(board.due(tickets.get(0), 0)).singleElement().satisfies(task -> {
            assertThat(task.failures()).isOne();
            assertThat(task.payload()).contains(Bytes.utf8("42"));
        });
    }

    /** Returns a task that a consumer has taken. */
    private Change takenTask(String name, String consumer) {
        Bytes value = Bytes.utf8("quorate task 2 7 0 1 5 " + consumer + " here 0 0\n42");
        return new Change.Put(entry(Key.of("/taken").child(name), value, null));
    }

    private static WatchBatch batch(Change... changes) {
        return new WatchBatch(1_001, false, false, List.of(changes));
    }

    @Test
    void tasksThatABusyConsumerLeavesDoNotWaitForever() {
        List<Change> changes = new ArrayList<>(List.of(ticket(), ticket()));
        // The first 128 tasks come first to the second consumer, which is busy.
        for (int i = 0; i < 128; i++) {
            changes.add(task(1));
        }
        changes.add(task(0));
        TaskBoard board = board(changes);

        assertThat(board.due(tickets.get(0), 0)).isEmpty();
        assertThat(board.due(tickets.get(0), 10 * MILLI)).hasSize(129);
    }

    @Test
    void entriesOfOtherProgramsAreNoTasks() {
        List<Change> changes = new ArrayList<>(List.of(ticket()));
        changes.add(new Change.Put(entry(QUEUE.child("~note"), Bytes.utf8("remember the milk"), null)));
        changes.add(new Change.Put(entry(QUEUE.child("~a-1.0"), Bytes.utf8("quorate task 3 new\n"), null)));
        changes.add(new Change.Put(entry(QUEUE.child("~a-2.0"), null, null)));

        assertThat(board(changes).untilDue(0)).isEmpty();
    }
}
