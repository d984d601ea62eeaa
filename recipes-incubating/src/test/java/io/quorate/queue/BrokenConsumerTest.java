package io.quorate.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Bytes;
import io.quorate.Quorate;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.spi.testing.VirtualTime;
import io.quorate.testing.RecipeContract;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A consumer on which every task fails, and a task that fails on every consumer, in virtual time. */
final class BrokenConsumerTest extends RecipeContract {

    private static final String NAME = "orders";
    private static final String POISON = "0";

    private final List<TaskLease> done = new ArrayList<>();

    @Override
    public BackendFixture newFixture() {
        return new ModelFixture(1, Duration.ofMillis(1));
    }

    /** With 40 seconds for each task, the backlog outlasts the 12 minutes in which a task uses up its deliveries. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void brokenConsumersGetNoGoodTaskSetAside(int broken) {
        TaskQueue queue = put(TaskQueue.builder(NAME), 30);

        work(queue("healthy"), task -> finishAfter(Duration.ofSeconds(40), task));
        IntStream.range(0, broken).forEach(i -> work(queue("broken " + i), TaskLease::closeAsync));
        time().advance(Duration.ofMinutes(30));

        assertThat(setAside(queue)).isEmpty();
        assertThat(done).hasSize(30);
    }

    /** The broken consumer could use up all deliveries before the healthy one has finished its first task. */
    @Test
    void tasksWithoutDelayWaitForABusyConsumer() {
        TaskQueue.Builder hasty = TaskQueue.builder(NAME).maxDeliveries(2).retryDelay(Duration.ZERO, Duration.ZERO);
        TaskQueue queue = put(hasty, 3);

        work(hasty.build(open("healthy")), task -> finishAfter(Duration.ofSeconds(20), task));
        work(hasty.build(open("broken")), TaskLease::closeAsync);
        time().advance(Duration.ofSeconds(65));

        assertThat(setAside(queue)).isEmpty();
        assertThat(done).hasSize(3);
    }

    @Test
    void pollingConsumerGetsTheTasksOfABrokenOne() throws InterruptedException {
        TaskQueue queue = put(TaskQueue.builder(NAME), 5);
        work(queue("broken"), TaskLease::closeAsync);
        time().advance(Duration.ofMinutes(1));

        for (int poll = 0; poll < 30; poll++) {
            queue.poll(Duration.ZERO).ifPresent(task -> await(finishAfter(Duration.ZERO, task)));
            time().advance(Duration.ofSeconds(7));
        }

        assertThat(done).hasSize(5);
    }

    @Test
    void poisonTaskOfASingleConsumerIsSetAside() {
        TaskQueue queue = put(TaskQueue.builder(NAME), 10);

        work(queue("only"), this::finishUnlessPoison);
        time().advance(Duration.ofMinutes(13));

        assertThat(setAside(queue)).singleElement().matches(task -> task.deliveries() == 30);
    }

    @Test
    void poisonTaskIsSetAsideBesideABrokenConsumer() {
        TaskQueue queue = put(TaskQueue.builder(NAME), 10);

        work(queue("healthy"), this::finishUnlessPoison);
        work(queue("broken"), TaskLease::closeAsync);
        time().advance(Duration.ofMinutes(15));

        assertThat(setAside(queue))
                .singleElement()
                .matches(task -> task.payload().utf8().equals(POISON));
        assertThat(done).hasSize(9);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void poisonTaskIsSetAsideWhenTheOthersStopWorking(boolean otherHangs) {
        TaskQueue queue = put(TaskQueue.builder(NAME), 2);
        Quorate other = open("other");
        TaskLease first = await(TaskQueue.builder(NAME).build(other).takeAsync());
        work(queue, TaskLease::closeAsync);
        time().advance(Duration.ofSeconds(2));
        if (!otherHangs) {
            await(first.doneAsync());
            await(other.closeAsync());
        }

        time().advance(Duration.ofMinutes(60));
        assertThat(setAside(queue)).isEmpty();
        time().advance(Duration.ofMinutes(16));
        assertThat(setAside(queue)).hasSize(1);
    }

    // ---- short forms

    private TaskQueue queue(String owner) {
        return TaskQueue.builder(NAME).build(open(owner, Duration.ofMinutes(1)));
    }

    private TaskQueue put(TaskQueue.Builder builder, int tasks) {
        TaskQueue queue = builder.build(open("producer", Duration.ofMinutes(1)));
        IntStream.range(0, tasks).forEach(i -> await(queue.putAsync(Bytes.utf8("" + i))));
        return queue;
    }

    /** Works on one task at a time until the client is closed. */
    private static void work(TaskQueue queue, Function<TaskLease, CompletableFuture<Void>> worker) {
        queue.takeAsync().thenCompose(worker).thenRun(() -> work(queue, worker));
    }

    private CompletableFuture<Void> finishUnlessPoison(TaskLease task) {
        return task.payload().utf8().equals(POISON) ? task.closeAsync() : finishAfter(Duration.ofSeconds(1), task);
    }

    private CompletableFuture<Void> finishAfter(Duration duration, TaskLease task) {
        CompletableFuture<Void> worked = new CompletableFuture<>();
        time().after(duration, () -> worked.complete(null));
        return worked.thenCompose(over -> task.doneAsync()).thenRun(() -> done.add(task));
    }

    private List<TaskQueue.Task> setAside(TaskQueue queue) {
        return await(queue.viewAsync()).setAside();
    }

    private VirtualTime time() {
        return fixture().virtualTime().orElseThrow();
    }
}
