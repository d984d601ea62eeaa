package io.quorate.queue.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.lease.LockLease;
import io.quorate.queue.TaskLease;
import io.quorate.queue.TaskQueue;
import io.quorate.spi.Listing;
import io.quorate.spi.Read;
import io.quorate.spi.testing.FaultKind;
import io.quorate.testing.RecipeContract;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Contract of task queues whose consumers come and go, for every backend: order, shutdown, and the entries that remain.
 */
public abstract class TaskDeliveryContract extends RecipeContract {

    private static final String NAME = "shop/orders";
    private static final Key RESULT = Key.of("/result");

    @Test
    void consumersUnderALockTakeTasksInOrder() {
        List<Quorate> consumers = List.of(open("a"), open("b"), open("c"));
        IntStream.range(0, 18).forEach(i -> put(consumers.get(0), "" + i));
        List<Integer> order = new ArrayList<>();

        for (int i = 0; i < 18; i++) {
            Quorate consumer = consumers.get(i / 2 % 3);
            LockLease lock = await(consumer.lock(NAME).acquireAsync());
            TaskLease task = take(consumer);
            order.add(Integer.parseInt(task.payload().utf8()));
            await(task.doneAsync());
            await(lock.closeAsync());
        }

        assertThat(order).isEqualTo(IntStream.range(0, 18).boxed().toList());
    }

    @Test
    void taskOfALostConsumerKeepsItsPlace() {
        fixture().require(FaultKind.EXPIRE);
        Quorate dying = open("a");
        Quorate next = open("b");
        IntStream.range(0, 12).forEach(i -> put(next, "" + i));
        take(dying);
        await(take(next).doneAsync());
        await(dying.lock(NAME).acquireAsync());
        CompletableFuture<TaskLease> task = next.lock(NAME)
                .acquireAsync()
                .thenCompose(lock -> TaskQueue.builder(NAME).build(next).takeAsync());

        fixture().expire(session(dying));

        assertThat(await(task).payload().utf8()).isEqualTo("0");
    }

    /** The first poll has no ticket yet. The later ones have a watch, which may not show the new task yet. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void shortPollReturnsAnAvailableTask(int millis) throws InterruptedException {
        Duration timeout = Duration.ofMillis(millis);
        Quorate producer = open("producer");
        TaskQueue queue = TaskQueue.builder(NAME).build(open("consumer"));

        for (int i = 0; i < 10; i++) {
            put(producer, "" + i);
            TaskLease task = queue.poll(timeout).orElseThrow();
            assertThat(task.payload().utf8()).isEqualTo("" + i);
            assertThat(task.deliveries()).isOne();
            await(task.doneAsync());
            assertThat(queue.poll(timeout)).isEmpty();
        }
    }

    @Test
    void cleanShutdownIsNoFailure() {
        Quorate producer = open("producer");
        TaskQueue queue = TaskQueue.builder(NAME).maxDeliveries(1).build(producer);
        await(queue.putAsync(Bytes.EMPTY));

        for (int i = 1; i <= 3; i++) {
            Quorate consumer = open("consumer");
            assertThat(take(consumer).deliveries()).isEqualTo(i);
            await(consumer.closeAsync());
            assertThat(await(queue.viewAsync()).waiting()).hasSize(1);
        }

        await(take(producer).closeAsync());
        assertThat(await(queue.viewAsync()).setAside()).hasSize(1);
    }

    /** The first consumer keeps its session and its ticket. */
    @Test
    void guardFailsOnceAnotherConsumerHasTheTask() {
        Quorate a = open("a");
        put(a, "kept");
        put(a, "returned");
        TaskLease kept = take(a);
        TaskLease old = take(a);
        await(old.closeAsync());
        Quorate b = open("b");
        TaskLease current = take(b);

        assertThatThrownBy(() -> await(a.commitAsync(writeUnder(old)))).isInstanceOf(CommitFailedException.class);

        assertThat(kept.isHeld()).isTrue();
        await(b.commitAsync(writeUnder(current)));
    }

    /** No other consumer has taken the task yet, so its entry is unchanged. */
    @Test
    void guardFailsOnceTheSessionHasEnded() {
        fixture().require(FaultKind.EXPIRE);
        Quorate a = open("a");
        put(a, "42");
        Commit late = writeUnder(take(a));

        fixture().expire(session(a));

        assertThatThrownBy(() -> await(open("b").commitAsync(late))).isInstanceOf(CommitFailedException.class);
    }

    @Test
    void emptyQueueLeavesNothingWhenItsConsumersClose() {
        List<Quorate> consumers = List.of(open("a"), open("b"));
        for (Quorate consumer : consumers) {
            await(TaskQueue.builder(NAME).build(consumer).putAsync(Bytes.of(new byte[2000])));
            await(take(consumer).doneAsync());
        }

        consumers.stream().map(Quorate::closeAsync).toList().forEach(this::await);

        assertThat(names(open("operator"))).isEmpty();
    }

    @Test
    void emptyQueueLeavesNothingWhenItsLastTaskIsDeleted() {
        Quorate client = open("a");
        TaskQueue queue = TaskQueue.builder(NAME).build(client);
        put(client, "1");
        put(client, "2");

        await(queue.deleteAsync(await(queue.viewAsync()).waiting().get(0)));
        assertThat(names(client)).hasSize(1);
        await(queue.deleteAsync(await(queue.viewAsync()).waiting().get(0)));

        assertThat(names(client)).isEmpty();
        put(client, "3");
        assertThat(take(client).payload().utf8()).isEqualTo("3");
    }

    private List<Key> names(Quorate client) {
        return await(session(client).list(Key.of("/tasks"), Listing.Content.KEYS, Read.LATEST))
                .keys();
    }

    private static Commit writeUnder(TaskLease task) {
        return Commit.builder().guard(task.guard()).create(RESULT, null).build();
    }

    private void put(Quorate client, String payload) {
        await(TaskQueue.builder(NAME).build(client).putAsync(Bytes.utf8(payload)));
    }

    private TaskLease take(Quorate client) {
        return await(TaskQueue.builder(NAME).build(client).takeAsync());
    }
}
