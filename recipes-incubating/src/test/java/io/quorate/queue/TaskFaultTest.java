package io.quorate.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitResult;
import io.quorate.Key;
import io.quorate.OwnershipLostException;
import io.quorate.Quorate;
import io.quorate.TooLargeException;
import io.quorate.lease.Lease;
import io.quorate.spi.Backend;
import io.quorate.spi.Session;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.spi.testing.ServiceState;
import io.quorate.spi.testing.VirtualTime;
import io.quorate.testing.AlteredBackend;
import io.quorate.testing.RecipeContract;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Task queues on a backend that refuses or delays single requests, and the lease of a task, in virtual time. */
final class TaskFaultTest extends RecipeContract {

    private static final String NAME = "orders";
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Bytes LARGE = Bytes.utf8("x".repeat(TaskStore.MAX_BYTES_HERE + 1));

    /** The commits, reads and watches of the altered client. */
    private final List<String> requests = new ArrayList<>();

    /** Replaces the next operation of each name of the altered client. */
    private final Map<String, Function<Supplier<Object>, Object>> faults = new HashMap<>();

    @Override
    public BackendFixture newFixture() {
        return new ModelFixture(1, Duration.ofMillis(1));
    }

    // ---- taking

    @Test
    void onlyConsumerTakesEachTaskWithOneRequest() {
        TaskQueue queue = TaskQueue.builder(NAME).build(altered());
        for (int i = 0; i < 6; i++) {
            await(queue.putAsync(Bytes.utf8("x".repeat(TaskStore.MAX_BYTES_HERE))));
        }
        await(queue.takeAsync());
        int watches = recipeWatches();
        requests.clear();

        for (int i = 0; i < 5; i++) {
            await(queue.takeAsync());
        }

        assertThat(requests).hasSize(5).containsOnly("commit");
        queue.takeAsync();
        eventually(() -> recipeWatches() == watches + 1, "the consumer watches the empty queue");
    }

    @Test
    void refusedTakeFailsItsCallerAndKeepsTheOrder() {
        TaskQueue queue = TaskQueue.builder(NAME).build(altered());
        put(queue, 10);
        refuseNext("commit");

        assertThatThrownBy(() -> await(queue.takeAsync())).isInstanceOf(TooLargeException.class);

        assertFirstDelivery(await(queue.takeAsync()), Bytes.utf8("0"));
    }

    @Test
    void consumerThatLostARaceStillLeavesWhenIdle() {
        TaskQueue queue = TaskQueue.builder(NAME).build(altered());
        TaskQueue operator = TaskQueue.builder(NAME).build(open("operator"));
        ServiceState idle = fixture().audit();
        put(queue, 10);
        TaskQueue.Task first = await(operator.viewAsync()).waiting().get(0);
        faults.put(
                "commit", call -> operator.deleteAsync(first).thenCompose(done -> (CompletableFuture<?>) call.get()));

        TaskLease task = await(queue.takeAsync());
        assertFirstDelivery(task, Bytes.utf8("1"));
        await(task.doneAsync());
        time().advance(Duration.ofSeconds(6));

        assertThat(fixture().audit()).isEqualTo(idle);
    }

    @Test
    void payloadThatCannotBeReadCostsNoDelivery() {
        TaskQueue queue = TaskQueue.builder(NAME).build(altered());
        await(queue.putAsync(LARGE));
        refuseNext("get");

        assertThatThrownBy(() -> await(queue.takeAsync())).isInstanceOf(TooLargeException.class);

        assertFirstDelivery(await(queue.takeAsync()), LARGE);
    }

    @Test
    void taskWhosePayloadWasDeletedIsSetAside() {
        TaskQueue queue = TaskQueue.builder(NAME).maxDeliveries(1).build(open("a"));
        await(queue.putAsync(LARGE));
        put(queue, 1);
        fixture().deleteRaw(TaskQueue.ROOT.child(NAME).child("payloads"));

        assertFirstDelivery(await(queue.takeAsync()), Bytes.utf8("0"));

        TaskQueue.Task broken = await(queue.viewAsync()).setAside().get(0);
        assertThat(await(queue.deleteAsync(broken))).isTrue();
    }

    @Test
    void refusedTicketFailsTheCallersThatWait() {
        TaskQueue queue = TaskQueue.builder(NAME).build(altered());
        put(queue, 1);
        refuseNext("enqueueAll");

        assertThatThrownBy(() -> await(queue.takeAsync())).isInstanceOf(TooLargeException.class);

        assertFirstDelivery(await(queue.takeAsync()), Bytes.utf8("0"));
    }

    @Test
    void pollThatCannotReadDoesNotCallTheQueueEmpty() throws InterruptedException {
        TaskQueue queue = TaskQueue.builder(NAME).build(altered());
        refuseNext("list");

        assertThatThrownBy(() -> queue.poll(Duration.ZERO)).isInstanceOf(TooLargeException.class);

        assertThat(queue.poll(Duration.ZERO)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {500, 1_000})
    void takeWaitsForItsTimeoutAndSaysWhy(int millis) {
        Quorate client = open("a", Duration.ofSeconds(10));
        Session session = session(client);
        TaskQueue queue = TaskQueue.builder(NAME).build(client);
        Duration timeout = Duration.ofMillis(millis);
        long begun = time().ticker().nanos();

        assertThatThrownBy(() -> queue.take(timeout)).hasMessageContainingAll("task queue 'orders'", "none arrived");
        // One read confirms that there is no task.
        assertThat(Duration.ofNanos(time().ticker().nanos() - begun)).isBetween(timeout, timeout.plusMillis(50));
        fixture().cut(session);
        assertThatThrownBy(() -> queue.take(timeout)).hasMessageContaining("the backend is not connected");
        fixture().restore(session);
    }

    // ---- the lease

    @Test
    void leaseEndsWhenItsTaskIsDone() throws InterruptedException {
        Quorate client = open("a");
        TaskQueue queue = TaskQueue.builder(NAME).build(client);
        put(queue, 2);
        TaskLease first = queue.take(SECOND);
        TaskLease second = queue.take(SECOND);
        first.ensureHeld();
        assertThat(first.state()).isEqualTo(Lease.State.HELD);
        assertThat(first.remaining()).isPositive();
        assertThat(second.token()).isGreaterThan(first.token());

        first.done();
        CommitResult result = second.done(
                Commit.builder().create(Key.of("/result"), Bytes.EMPTY).build());

        assertThat(result.revision()).isGreaterThan(second.token());
        assertThat(first.state()).isEqualTo(Lease.State.RELEASED);
        assertThat(first.remaining()).isZero();
        assertThatThrownBy(first::ensureHeld).isInstanceOf(OwnershipLostException.class);
        assertThat(first.closeAsync()).isCompleted();
        assertThat(queue.name()).isEqualTo(NAME);
    }

    @Test
    void refusedReturnOfATaskIsRepeated() {
        TaskQueue queue = TaskQueue.builder(NAME).build(altered());
        put(queue, 1);
        TaskLease task = await(queue.takeAsync());
        refuseNext("commit");

        await(task.releaseAsync());

        assertThat(await(queue.viewAsync()).waiting()).hasSize(1);
    }

    // ---- operators

    @Test
    void operatorChangesOnlyTheTaskThatTheViewShowed() throws InterruptedException {
        Quorate client = altered();
        TaskQueue queue = TaskQueue.builder(NAME).build(client);
        put(queue, 1);
        TaskQueue.Task seen = queue.view().waiting().get(0);
        assertThat(TaskQueue.builder("another").build(client).delete(seen)).isFalse();
        refuseNext("commit");
        assertThatThrownBy(() -> queue.delete(seen)).isInstanceOf(TooLargeException.class);
        TaskQueue other = TaskQueue.builder(NAME).build(open("other"));
        faults.put("commit", call -> other.putBackAsync(seen).thenCompose(done -> (CompletableFuture<?>) call.get()));

        assertThat(queue.delete(seen)).isFalse();

        assertThat(queue.putBack(seen)).isFalse();
        assertThat(queue.putBack(queue.view().waiting().get(0))).isTrue();
        assertThat(queue.delete(queue.view().waiting().get(0))).isTrue();
    }

    // ---- closing

    @Test
    void idleConsumerLeavesOnlyAfterItsLastTask() {
        Quorate client = open("a");
        ServiceState idle = fixture().audit();
        TaskQueue queue = TaskQueue.builder(NAME).build(client);
        put(queue, 1);
        TaskLease task = await(queue.takeAsync());

        time().advance(Duration.ofSeconds(11));
        await(task.doneAsync());
        time().advance(Duration.ofSeconds(6));

        assertThat(fixture().audit()).isEqualTo(idle);
        put(queue, 1);
        assertFirstDelivery(await(queue.takeAsync()), Bytes.utf8("0"));
    }

    @Test
    void idleConsumerLeavesOnceNoTaskHasADelay() {
        TaskQueue queue = TaskQueue.builder(NAME).build(open("a"));
        ServiceState idle = fixture().audit();
        put(queue, 1);
        await(await(queue.takeAsync()).closeAsync());
        await(await(queue.takeAsync()).closeAsync());
        time().advance(Duration.ofSeconds(11));
        assertThat(fixture().audit()).isNotEqualTo(idle);

        await(queue.deleteAsync(await(queue.viewAsync()).waiting().get(0)));
        time().advance(Duration.ofSeconds(6));

        assertThat(fixture().audit()).isEqualTo(idle);
    }

    @Test
    void closingClientWaitsFiveSecondsForTheReturnOfItsTask() {
        Quorate client = altered();
        put(TaskQueue.builder(NAME).build(client), 1);
        await(TaskQueue.builder(NAME).build(client).takeAsync());
        faults.put("commit", call -> new CompletableFuture<>());

        CompletableFuture<Void> closed = client.closeAsync();

        time().advance(Duration.ofSeconds(4));
        assertThat(closed).isNotDone();
        time().advance(Duration.ofSeconds(2));
        assertThat(closed).isDone();
    }

    @Test
    void refusedReturnOfATaskEndsWithItsClient() {
        Quorate client = altered();
        put(TaskQueue.builder(NAME).build(client), 1);
        TaskLease task = await(TaskQueue.builder(NAME).build(client).takeAsync());
        refuseEach("commit");

        CompletableFuture<Void> returned = task.releaseAsync();
        time().advance(Duration.ofMillis(100));
        await(client.closeAsync());

        assertThat(returned).isCompleted();
    }

    // ---- short forms

    /** Opens the client whose requests the fields of this test record and alter. */
    private Quorate altered() {
        Backend backend = AlteredBackend.of(fixture().backend(), (operation, call) -> {
            if (operation.matches("commit|get|list|snapshot|watch.*")) {
                requests.add(operation);
            }
            Function<Supplier<Object>, Object> fault = faults.remove(operation);
            return fault == null ? call.get() : fault.apply(call);
        });
        return open(backend, options("altered"));
    }

    private void refuseEach(String operation) {
        faults.put(operation, call -> {
            refuseEach(operation);
            return CompletableFuture.failedFuture(new TooLargeException("entries", 1, 2));
        });
    }

    private void refuseNext(String operation) {
        faults.put(operation, call -> CompletableFuture.failedFuture(new TooLargeException("entries", 1, 2)));
    }

    private static void assertFirstDelivery(TaskLease task, Bytes payload) {
        assertThat(task.payload()).isEqualTo(payload);
        assertThat(task.deliveries()).isOne();
    }

    private void put(TaskQueue queue, int tasks) {
        IntStream.range(0, tasks).forEach(i -> await(queue.putAsync(Bytes.utf8("" + i))));
    }

    private VirtualTime time() {
        return fixture().virtualTime().orElseThrow();
    }
}
