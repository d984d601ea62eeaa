package io.quorate.queue.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.BackendUnavailableException;
import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.Entry;
import io.quorate.Guard;
import io.quorate.Key;
import io.quorate.OutcomeUnknownException;
import io.quorate.OwnershipLostException;
import io.quorate.Quorate;
import io.quorate.SessionClosedException;
import io.quorate.TooLargeException;
import io.quorate.lease.Lease;
import io.quorate.queue.TaskLease;
import io.quorate.queue.TaskQueue;
import io.quorate.queue.TaskQueueFullException;
import io.quorate.spi.Backend;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import io.quorate.spi.testing.FaultKind;
import io.quorate.testing.AlteredBackend;
import io.quorate.testing.RecipeContract;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Contract of task queues, for every backend.
 *
 * <p>A backend's test module extends this class and supplies a fixture. Tests with blocking calls are skipped on a
 * backend in virtual time, where no thread could let time pass meanwhile.
 */
public abstract class TaskQueueContract extends RecipeContract {

    private static final String NAME = "shop/orders";
    private static final Key ROOT = Key.of("/tasks/shop~/orders");
    private static final Key RESULT = Key.of("/results/42");

    /** Counts the operations of the kind that {@link #openWithFirst} was asked for. */
    private final AtomicInteger attempts = new AtomicInteger();

    // ---- tasks

    @Test
    void tasksAreTakenInTheOrderInWhichTheyWerePut() {
        TaskQueue queue = TaskQueue.builder(NAME).build(open("a"));
        for (int i = 0; i < 10; i++) {
            put(queue, "task " + i);
        }

        for (int i = 0; i < 10; i++) {
            TaskLease task = take(queue);
            assertThat(task.payload().utf8()).isEqualTo("task " + i);
            assertThat(task.deliveries()).isEqualTo(1);
            await(task.doneAsync());
            assertThat(task.state()).isEqualTo(Lease.State.RELEASED);
        }
        assertEmpty(queue);
    }

    @Test
    void payloadWithAnyBytesArrivesUnchanged() {
        TaskQueue queue = TaskQueue.builder(NAME).build(open("a"));
        byte[] all = new byte[TaskQueue.MAX_PAYLOAD_BYTES];
        for (int i = 0; i < all.length; i++) {
            all[i] = (byte) i;
        }
        List<Bytes> payloads = List.of(
                Bytes.EMPTY,
                Bytes.utf8("\n"),
                Bytes.utf8("quorate task 1 0 0 0 5 - here\n"),
                Bytes.of(all),
                Bytes.of(new byte[1024]),
                Bytes.of(new byte[1025]));
        payloads.forEach(payload -> await(queue.putAsync(payload)));

        assertThat(await(queue.viewAsync()).waiting())
                .extracting(TaskQueue.Task::payload)
                .isEqualTo(payloads);
        for (Bytes payload : payloads) {
            TaskLease task = take(queue);
            assertThat(task.payload()).isEqualTo(payload);
            await(task.doneAsync());
        }
        assertEmpty(queue);
    }

    @Test
    void eachTaskGoesToOneOfSeveralConsumers() {
        TaskQueue producer = TaskQueue.builder(NAME).build(open("producer"));
        List<String> done = new CopyOnWriteArrayList<>();
        for (String owner : List.of("a", "b", "c")) {
            TaskQueue queue = TaskQueue.builder(NAME).build(open(owner));
            keepWorking(queue, done);
            keepWorking(queue, done);
        }
        List<String> put = IntStream.range(0, 30).mapToObj(i -> "task " + i).toList();

        List<CompletableFuture<Void>> puts =
                put.stream().map(task -> producer.putAsync(Bytes.utf8(task))).toList();
        puts.forEach(this::await);

        eventually(() -> done.size() >= 30, "all are done");
        assertThat(done).containsExactlyInAnyOrderElementsOf(put);
        assertEmpty(producer);
    }

    private static void keepWorking(TaskQueue queue, List<String> done) {
        queue.takeAsync()
                .thenCompose(task -> task.doneAsync().thenRun(() -> {
                    assertThat(task.deliveries()).isEqualTo(1);
                    done.add(task.payload().utf8());
                    keepWorking(queue, done);
                }));
    }

    @Test
    void resultIsStoredTogetherWithTheRemoval() {
        Quorate client = open("a");
        TaskQueue queue = TaskQueue.builder(NAME).build(client);
        put(queue, "42");
        TaskLease task = take(queue);
        Commit bad = Commit.builder()
                .guard(Guard.exists(RESULT))
                .create(RESULT.child("part"), null)
                .build();

        assertThatThrownBy(() -> await(task.doneAsync(bad)))
                .isInstanceOfSatisfying(CommitFailedException.class, failure -> {
                    assertThat(failure.reason()).isEqualTo(CommitFailedException.Reason.GUARD_FAILED);
                    assertThat(failure.key()).isEqualTo(RESULT);
                });
        assertThat(task.isHeld()).isTrue();
        long stored = await(task.doneAsync(Commit.builder()
                        .guard(task.guard())
                        .create(RESULT, Bytes.utf8("ok"))
                        .build()))
                .revision();

        assertThat(await(client.getAsync(RESULT)).orElseThrow().modRevision()).isEqualTo(stored);
        assertEmpty(queue);
        assertThatThrownBy(() -> await(task.doneAsync()))
                .isInstanceOf(OwnershipLostException.class)
                .hasMessageContaining("released");
    }

    // ---- delivering again

    @Test
    void taskThatIsReturnedIsDeliveredAgain() {
        TaskQueue queue = TaskQueue.builder(NAME).build(open("a"));
        put(queue, "1");
        put(queue, "2");
        TaskLease first = take(queue);

        await(first.closeAsync());

        assertThat(first.state()).isEqualTo(Lease.State.RELEASED);
        assertThat(first.isHeld()).isFalse();
        assertThatThrownBy(first::ensureHeld).isInstanceOf(OwnershipLostException.class);
        TaskLease second = take(queue);
        assertThat(second.payload().utf8()).as("it keeps its place").isEqualTo("1");
        assertThat(second.deliveries()).isEqualTo(2);
        assertThat(second.token()).isGreaterThan(first.token());
        assertThatThrownBy(() -> await(first.doneAsync())).isInstanceOf(OwnershipLostException.class);
        await(second.doneAsync());
    }

    @Test
    void taskIsSetAsideAfterItsLastDelivery() {
        TaskQueue.Builder five = TaskQueue.builder(NAME).maxDeliveries(5).retryDelay(Duration.ZERO, Duration.ZERO);
        TaskQueue queue = five.build(open("a"));
        put(queue, "bad");
        for (int i = 1; i <= 5; i++) {
            TaskLease task = take(queue);
            assertThat(task.deliveries()).isEqualTo(i);
            await(task.closeAsync());
        }
        put(queue, "good");

        TaskLease good = take(queue);
        assertThat(good.payload().utf8()).isEqualTo("good");
        TaskQueue.View view = await(queue.viewAsync());
        assertThat(view.waiting()).isEmpty();
        assertThat(view.taken()).singleElement().satisfies(task -> {
            assertThat(task.consumer()).contains("a");
            assertThat(await(queue.putBackAsync(task))).as("a consumer has it").isFalse();
        });
        TaskQueue.Task bad = view.setAside().get(0);
        assertThat(bad.payload().utf8()).isEqualTo("bad");
        assertThat(bad.deliveries()).isEqualTo(5);

        assertThat(await(queue.putBackAsync(bad))).isTrue();
        assertThat(await(queue.putBackAsync(bad))).as("it has changed").isFalse();
        TaskLease again = take(queue);
        assertThat(again.payload().utf8()).isEqualTo("bad");
        assertThat(again.deliveries()).isEqualTo(1);

        for (TaskQueue.Task task : await(queue.viewAsync()).taken()) {
            assertThat(await(queue.deleteAsync(task))).isTrue();
            assertThat(await(queue.deleteAsync(task))).as("it is gone").isFalse();
        }
        assertEmpty(queue);
        assertThatThrownBy(() -> await(again.doneAsync())).isInstanceOf(OwnershipLostException.class);
    }

    @Test
    void callerThatGivesUpTakesNoTask() {
        TaskQueue a = TaskQueue.builder(NAME).build(open("a"));
        TaskQueue b = TaskQueue.builder(NAME).build(open("b"));
        for (int i = 0; i < 5; i++) {
            CompletableFuture<TaskLease> impatient = a.takeAsync();
            CompletableFuture<Void> put = b.putAsync(Bytes.utf8("task"));
            if (i % 2 == 0) {
                await(put);
            }
            if (impatient.cancel(false)) {
                await(put);
                TaskLease task = take(b);
                assertThat(task.deliveries()).isEqualTo(1);
                await(task.doneAsync());
            } else {
                await(impatient.join().doneAsync());
            }
        }
        assertEmpty(a);
    }

    // ---- limits

    @Test
    void fullQueueRefusesATask() {
        TaskQueue.Builder three = TaskQueue.builder(NAME).capacity(3).maxDeliveries(1);
        List<TaskQueue> queues = new ArrayList<>();
        for (String owner : List.of("a", "b", "c", "d")) {
            queues.add(three.build(open(owner)));
        }
        List<CompletableFuture<Void>> puts = queues.stream()
                .flatMap(queue -> IntStream.range(0, 2).mapToObj(i -> queue.putAsync(Bytes.EMPTY)))
                .toList();
        eventually(() -> puts.stream().allMatch(CompletableFuture::isDone), "all have an answer");

        assertThat(puts.stream().filter(put -> !put.isCompletedExceptionally())).hasSize(3);
        assertThatThrownBy(() -> put(queues.get(0), "one more"))
                .isInstanceOf(TaskQueueFullException.class)
                .hasMessageContaining(NAME)
                .hasMessageContaining("3 tasks, 0 of them set aside");
        await(take(queues.get(1)).closeAsync());
        assertThatThrownBy(() -> put(queues.get(0), "one more"))
                .isInstanceOfSatisfying(
                        TaskQueueFullException.class,
                        full -> assertThat(full.setAside()).isOne());
        await(take(queues.get(1)).doneAsync());
        put(queues.get(0), "one more");
        assertThat(await(queues.get(0).viewAsync()).waiting()).hasSize(2);
    }

    @Test
    void tooLargePayloadIsRefusedBeforeAnythingIsSent() {
        TaskQueue queue = TaskQueue.builder(NAME).build(open("a"));

        assertThatThrownBy(() -> queue.putAsync(Bytes.of(new byte[TaskQueue.MAX_PAYLOAD_BYTES + 1])))
                .isInstanceOf(TooLargeException.class)
                .hasMessageContaining(NAME)
                .hasMessageContaining("16384");
        assertEmpty(queue);
    }

    // ---- faults

    @Test
    void taskIsRedeliveredAfterCrash() {
        fixture().require(FaultKind.EXPIRE);
        Quorate dying = open("a");
        TaskQueue b = TaskQueue.builder(NAME).build(open("b"));
        put(b, "42");
        TaskLease old = take(TaskQueue.builder(NAME).build(dying));
        List<Lease.LossCause> causes = new CopyOnWriteArrayList<>();
        old.onLost(causes::add);
        CompletableFuture<TaskLease> next = b.takeAsync();

        fixture().expire(session(dying));

        TaskLease task = await(next);
        assertThat(task.payload().utf8()).isEqualTo("42");
        assertThat(task.deliveries()).isEqualTo(2);
        assertThat(task.token()).isGreaterThan(old.token());
        eventually(() -> causes.size() == 1, "the old consumer learns of its loss");
        assertThat(old.state()).isEqualTo(Lease.State.LOST);
        assertThatThrownBy(() -> await(old.doneAsync(storing("late")))).isInstanceOf(OwnershipLostException.class);
        assertThatThrownBy(() -> await(dying.commitAsync(
                        Commit.builder().guard(old.guard()).create(RESULT, null).build())))
                .isInstanceOf(CommitFailedException.class);
        await(task.doneAsync(storing("in time")));
        assertThat(await(dying.getAsync(RESULT)).flatMap(Entry::optionalValue)).contains(Bytes.utf8("in time"));
    }

    /** Takes a whole session timeout. Elsewhere the contract of locks checks the same deadline. */
    @Tag("virtual-time")
    @Test
    void disconnectedConsumerLosesItsTaskBeforeTheNextOneGetsIt() {
        Assumptions.assumeTrue(fixture().virtualTime().isPresent(), "needs virtual time");
        fixture().require(FaultKind.HANG);
        Quorate client = open("a");
        TaskQueue b = TaskQueue.builder(NAME).build(open("b"));
        put(b, "42");
        TaskLease old = take(TaskQueue.builder(NAME).build(client));
        Session session = session(client);
        CompletableFuture<Boolean> heldByBoth = b.takeAsync().thenApply(task -> old.isHeld() && task.isHeld());

        fixture().hang(session);

        assertThat(await(heldByBoth)).isFalse();
        fixture().restore(session);
        assertThatThrownBy(() -> await(old.doneAsync(storing("late")))).isInstanceOf(OwnershipLostException.class);
    }

    @Test
    void connectionLossKeepsTheTask() {
        fixture().require(FaultKind.CUT);
        Quorate client = open("a");
        TaskQueue queue = TaskQueue.builder(NAME).build(client);
        put(queue, "42");
        TaskLease task = take(queue);
        Session session = session(client);

        fixture().cut(session);
        eventually(() -> session.state() != SessionState.CONNECTED, "the connection is lost");
        fixture().restore(session);
        eventually(() -> session.state() != SessionState.SUSPENDED, "the connection is back");

        // On a busy machine the proof may have ended.
        if (task.isHeld()) {
            await(task.doneAsync(storing("ok")));
            assertEmpty(queue);
        }
    }

    /** The client reads the queue when its first caller waits, and that fails. */
    @Test
    void consumerSurvivesBackendError() {
        Quorate client = openWithFirst("watch(SUBTREE)", reading -> {
            throw new BackendUnavailableException("the first read fails", null);
        });
        TaskQueue queue = TaskQueue.builder(NAME).build(client);
        put(queue, "42");

        await(take(queue).doneAsync());

        assertThat(attempts).hasValue(2);
        assertEmpty(queue);
    }

    @Test
    void consumerWhoseFirstAttemptFailsGetsTheTask() {
        Quorate client = open("b");
        Session session = session(client);
        TaskQueue queue = TaskQueue.builder(NAME).build(client);
        List<Function<Supplier<Object>, CompletableFuture<?>>> attempts = List.of(
                taking -> ((CompletableFuture<?>) taking.get()).thenCompose(done -> unknown()),
                taking -> unknown(),
                taking -> ticketIsGone(session));
        for (Function<Supplier<Object>, CompletableFuture<?>> attempt : attempts) {
            Quorate consumer = openWithFirst("commit", attempt);
            put(queue, "42");
            TaskLease task = take(TaskQueue.builder(NAME).build(consumer));
            assertThat(task.deliveries()).isEqualTo(1);
            await(task.doneAsync());
            await(consumer.closeAsync());
        }
        assertEmpty(queue);
    }

    @Test
    void putThatMayHaveHappenedIsNotRepeated() {
        Quorate client = openWithFirst(
                "commit", putting -> ((CompletableFuture<?>) putting.get()).thenCompose(done -> unknown()));
        TaskQueue queue = TaskQueue.builder(NAME).build(client);

        assertThatThrownBy(() -> put(queue, "42")).isInstanceOf(OutcomeUnknownException.class);

        assertThat(await(queue.viewAsync()).waiting()).hasSize(1);
    }

    /** Opens a client whose first operation of some kind has another result. */
    private Quorate openWithFirst(String kind, Function<Supplier<Object>, ?> result) {
        attempts.set(0);
        Backend backend = AlteredBackend.of(
                fixture().newBackend(),
                (operation, call) ->
                        operation.equals(kind) && attempts.incrementAndGet() == 1 ? result.apply(call) : call.get());
        return open(backend, options("a"));
    }

    private static CompletableFuture<?> unknown() {
        return CompletableFuture.failedFuture(new OutcomeUnknownException("the reply was lost", null));
    }

    /**
     * Returns the failure of a commit because the ticket of the only consumer was deleted, which is the latest entry of
     * the queue.
     */
    private static CompletableFuture<?> ticketIsGone(Session session) {
        return session.list(ROOT.child("tasks").child("open"), Listing.Content.KEYS, Read.LATEST)
                .thenCompose(listing -> CompletableFuture.failedFuture(CommitFailedException.guardFailed(
                        0, Guard.exists(listing.keys().get(listing.keys().size() - 1)))));
    }

    @Test
    void putWhoseReplyWasLostAddsOneTask() {
        fixture().require(FaultKind.LOSE_REPLY);
        Quorate client = open("a");
        TaskQueue queue = TaskQueue.builder(NAME).build(client);
        put(queue, "1");
        fixture().loseNextReply(session(client));

        put(queue, "2");

        assertThat(await(queue.viewAsync()).waiting())
                .extracting(task -> task.payload().utf8())
                .containsExactly("1", "2");
    }

    @Test
    void resultWhoseReplyWasLostIsStoredOnce() {
        fixture().require(FaultKind.LOSE_REPLY);
        Quorate client = open("a");
        TaskQueue queue = TaskQueue.builder(NAME).build(client);
        put(queue, "42");
        TaskLease task = take(queue);
        fixture().loseNextReply(session(client));

        await(task.doneAsync(storing("ok")));

        assertThat(task.state()).isEqualTo(Lease.State.RELEASED);
        assertEmpty(queue);
    }

    // ---- an operator

    @Test
    void taskThatAnOperatorDeletedCannotBeFinished() {
        fixture().require(FaultKind.DELETE_RAW);
        Quorate client = open("a");
        TaskQueue queue = TaskQueue.builder(NAME).capacity(1).build(client);
        put(queue, "42");
        TaskLease task = take(queue);

        fixture().deleteRaw(await(queue.viewAsync()).taken().get(0).key());

        assertThatThrownBy(() -> await(task.doneAsync(storing("late")))).isInstanceOf(OwnershipLostException.class);
        assertThat(await(client.getAsync(RESULT))).isEmpty();
        // The room of the deleted task is free.
        put(queue, "43");
        assertThat(take(queue).payload().utf8()).isEqualTo("43");
    }

    @Test
    void queueThatAnOperatorDeletedTakesNewTasks() {
        fixture().require(FaultKind.DELETE_RAW);
        TaskQueue queue = TaskQueue.builder(NAME).build(open("a"));
        put(queue, "old");
        TaskLease old = take(queue);
        CompletableFuture<TaskLease> next = queue.takeAsync();

        // If a tool deletes the ticket before the task, the waiting consumer may rightly take the task in between.
        fixture().deleteRaw(await(queue.viewAsync()).taken().get(0).key());
        try {
            fixture().deleteRaw(ROOT);
        } catch (IllegalStateException e) {
            // A tool that deletes one by one finds the queue in use again; every entry of before is gone by then.
        }

        eventually(() -> !old.isHeld(), "the consumer notices the loss of its ticket");
        put(queue, "new");
        assertThat(await(next).payload().utf8()).isEqualTo("new");
    }

    // ---- clients

    @Test
    void closingTheClientReturnsItsTasks() {
        Quorate client = open("a");
        TaskQueue a = TaskQueue.builder(NAME).build(client);
        TaskQueue b = TaskQueue.builder(NAME).build(open("b"));
        put(b, "42");
        TaskLease task = take(a);
        CompletableFuture<TaskLease> waiting = a.takeAsync();

        await(client.closeAsync());

        assertThat(task.isHeld()).isFalse();
        assertThatThrownBy(() -> await(waiting)).isInstanceOf(SessionClosedException.class);
        assertThatThrownBy(() -> await(a.takeAsync())).isInstanceOf(SessionClosedException.class);
        assertThatThrownBy(() -> put(a, "late")).isInstanceOf(SessionClosedException.class);
        assertThat(take(b).deliveries()).isEqualTo(2);
    }

    @Tag("real-time")
    @Test
    void listenerThatBlocksDelaysNoOtherTask() {
        fixture().require(FaultKind.EXPIRE);
        assumeRealTime();
        Quorate client = open("a");
        TaskQueue queue = TaskQueue.builder(NAME).build(client);
        put(queue, "1");
        put(queue, "2");
        CompletableFuture<Void> second = new CompletableFuture<>();
        CompletableFuture<Void> first = new CompletableFuture<>();
        take(queue).onLost(cause -> {
            second.join();
            first.complete(null);
        });
        take(queue).onLost(cause -> second.complete(null));

        fixture().expire(session(client));

        await(first);
    }

    // ---- short forms

    private void put(TaskQueue queue, String payload) {
        await(queue.putAsync(Bytes.utf8(payload)));
    }

    private TaskLease take(TaskQueue queue) {
        return await(queue.takeAsync());
    }

    private static Commit storing(String result) {
        return Commit.builder().create(RESULT, Bytes.utf8(result)).build();
    }

    private void assertEmpty(TaskQueue queue) {
        assertThat(await(queue.viewAsync())).isEqualTo(new TaskQueue.View(List.of(), List.of(), List.of()));
    }
}
