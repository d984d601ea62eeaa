package io.quorate.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.BackendUnavailableException;
import io.quorate.Bytes;
import io.quorate.OwnershipLostException;
import io.quorate.Quorate;
import io.quorate.Subscription;
import io.quorate.discovery.Endpoint;
import io.quorate.discovery.ServiceRegistration;
import io.quorate.lease.Lease;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.spi.testing.VirtualTime;
import io.quorate.testing.RecipeContract;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Task queues during outages and deployments, in virtual time. */
final class TaskOutageTest extends RecipeContract {

    private static final String NAME = "orders";

    @Override
    public BackendFixture newFixture() {
        return new ModelFixture(1, Duration.ofMillis(1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void consumerThatMissedAnotherOneGetsItsTask(boolean crashes) {
        Quorate worker = open("worker", Duration.ofSeconds(10));
        CompletableFuture<TaskLease> next =
                TaskQueue.builder(NAME).build(worker).takeAsync();
        time().advance(Duration.ofSeconds(1));
        Session paused = session(worker);
        fixture().cut(paused);

        Quorate visitor = open("visitor");
        put(TaskQueue.builder(NAME).build(visitor), 1);
        await(TaskQueue.builder(NAME).build(visitor).takeAsync());
        if (crashes) {
            fixture().expire(session(visitor));
        }
        await(visitor.closeAsync());
        fixture().restore(paused);

        assertThat(await(next).deliveries()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 600})
    void defaultsOutlastAnOutageOfTheDatabase(int seconds) {
        int tasks = seconds == 3 ? 100 : 10;
        TaskQueue queue = TaskQueue.builder(NAME).build(open("producer"));
        put(queue, tasks);
        List<TaskLease> done = new ArrayList<>();
        Duration end = now().plusSeconds(seconds);
        for (String owner : List.of("a", "b", "c")) {
            work(TaskQueue.builder(NAME).build(open(owner)), task -> {
                if (now().compareTo(end) < 0) {
                    task.close();
                } else {
                    task.doneAsync().thenRun(() -> done.add(task));
                }
            });
        }

        time().advance(Duration.ofSeconds(seconds + Math.min(seconds, 31)));

        assertThat(await(queue.viewAsync()).setAside().size()).isZero();
        assertThat(done).hasSize(tasks);
    }

    @Test
    void delayDoublesAcrossConsumersUpToItsLimit() {
        List<TaskQueue> queues = List.of(
                TaskQueue.builder(NAME).build(open("a")),
                TaskQueue.builder(NAME).build(open("b")));
        put(queues.get(0), 1);
        List<Long> delays = new ArrayList<>();
        Duration begin = now();

        for (int i = 0; i < 30; i++) {
            Duration before = now();
            await(await(queues.get(i % 2).takeAsync()).closeAsync());
            delays.add(now().minus(before).plusMillis(500).toSeconds());
        }

        assertThat(delays).startsWith(0L, 0L, 1L, 2L, 4L, 8L, 16L, 30L, 30L).endsWith(30L);
        assertThat(now().minus(begin).toMinutes()).isEqualTo(12);
        assertThat(await(queues.get(0).viewAsync()).setAside()).hasSize(1);
    }

    @Test
    void delayedTaskIsOvertakenAndThenComesFirst() {
        TaskQueue queue = TaskQueue.builder(NAME).build(open("a"));
        put(queue, 10);
        failTwice(queue);

        assertThat(await(queue.takeAsync()).payload().utf8()).isEqualTo("1");
        time().advance(Duration.ofSeconds(1));

        assertThat(await(queue.takeAsync()).payload().utf8()).isEqualTo("0");
    }

    @Test
    void delayEndsForAConsumerThatAsksNowAndThen() {
        TaskQueue queue = delay(Duration.ofSeconds(30)).build(open("a"));
        put(queue, 1);
        failTwice(queue);

        time().advance(Duration.ofSeconds(20));
        assertThat(take(queue, Duration.ofSeconds(1))).isEmpty();
        time().advance(Duration.ofSeconds(20));

        assertThat(take(queue, Duration.ofSeconds(1))).isPresent();
    }

    @Test
    void pollWithZeroTimeoutGetsATaskAfterItsDelay() throws InterruptedException {
        TaskQueue failing = delay(Duration.ofSeconds(30)).build(open("a"));
        put(failing, 1);
        failTwice(failing);
        TaskQueue queue = TaskQueue.builder(NAME).build(open("b"));

        List<Boolean> found = new ArrayList<>();
        for (int poll = 0; poll < 4; poll++) {
            Duration before = now();
            found.add(queue.poll(Duration.ZERO).isPresent());
            assertThat(now().minus(before)).isLessThan(Duration.ofSeconds(1));
            time().advance(Duration.ofSeconds(11));
        }

        assertThat(found).containsExactly(false, false, false, true);
    }

    @Test
    void shortPollThrowsInTimeWithoutAConnection() {
        Quorate client = open("a", Duration.ofSeconds(10));
        Session session = session(client);
        fixture().cut(session);
        eventually(() -> session.state() == SessionState.SUSPENDED, "the connection is lost");
        Duration before = now();

        assertThatThrownBy(() -> TaskQueue.builder(NAME).build(client).poll(Duration.ofMillis(200)))
                .hasCauseInstanceOf(BackendUnavailableException.class);

        assertThat(now().minus(before))
                .isEqualTo(client.context().operationTimeout().plusMillis(200));
        fixture().restore(session);
    }

    @Test
    void delayContinuesOnTheNextSession() {
        Quorate client = open("a");
        TaskQueue queue = delay(Duration.ofSeconds(30)).build(client);
        put(queue, 1);
        failTwice(queue);
        time().advance(Duration.ofSeconds(20));

        fixture().expire(session(client));

        assertThat(take(queue, Duration.ofSeconds(9))).isEmpty();
        assertThat(take(queue, Duration.ofSeconds(2))).isPresent();
    }

    @Test
    void delayEndsForShortLivedConsumers() {
        Quorate first = open("a");
        TaskQueue queue = delay(Duration.ofSeconds(10)).build(first);
        put(queue, 1);
        failTwice(queue);
        await(first.closeAsync());
        List<Boolean> found = new ArrayList<>();

        for (int run = 0; run < 3; run++) {
            Quorate consumer = open("a");
            found.add(take(TaskQueue.builder(NAME).build(consumer), Duration.ofSeconds(4))
                    .isPresent());
            await(consumer.closeAsync());
        }

        assertThat(found).containsExactly(false, false, true);
    }

    @Test
    void releasedTaskKeepsItsPlaceAndItsDeliveries() {
        TaskQueue queue = TaskQueue.builder(NAME).maxDeliveries(1).build(open("a"));
        put(queue, 10);

        for (int i = 1; i <= 3; i++) {
            try (TaskLease task = await(queue.takeAsync())) {
                assertThat(task.payload().utf8()).isEqualTo("0");
                assertThat(task.deliveries()).isEqualTo(i);
                task.release();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 8, 10, 12, 14, 16, 18, 20, 24, 28})
    void shutdownDuringATakeIsNoFailure(int millis) {
        TaskQueue queue = TaskQueue.builder(NAME).maxDeliveries(1).build(open("producer"));
        put(queue, 1);
        Quorate consumer = open("a");
        CompletableFuture<TaskLease> next =
                TaskQueue.builder(NAME).build(consumer).takeAsync();
        time().advance(Duration.ofMillis(millis));

        await(consumer.closeAsync());

        eventually(next::isDone, "the call has ended");
        assertThat(await(queue.viewAsync()).waiting()).hasSize(1);
    }

    @Test
    void takeThatWasCancelledDoesNotChangeTheOrder() {
        TaskQueue queue = TaskQueue.builder(NAME).build(open("a"));
        put(queue, 10);
        await(await(queue.takeAsync()).doneAsync());

        queue.takeAsync().cancel(false);

        assertThat(await(queue.takeAsync()).payload().utf8()).isEqualTo("1");
    }

    @Test
    void consumerWithALateWatchKeepsTheOrder() {
        Quorate late = open("late", Duration.ofSeconds(10));
        TaskQueue other = TaskQueue.builder(NAME).build(open("other"));
        put(other, 3);
        TaskLease first = await(other.takeAsync());
        await(await(TaskQueue.builder(NAME).build(late).takeAsync()).doneAsync());
        Session paused = session(late);
        fixture().cut(paused);
        await(first.releaseAsync());

        CompletableFuture<TaskLease> next = TaskQueue.builder(NAME).build(late).takeAsync();
        time().advance(Duration.ofMillis(100));
        fixture().restore(paused);

        assertThat(await(next).payload().utf8()).isEqualTo("0");
    }

    @Test
    void hangingConsumerLosesItsTaskAfterTheTimeout() {
        TaskQueue.Builder limited = TaskQueue.builder(NAME).maxDeliveries(2).processingTimeout(Duration.ofMinutes(1));
        TaskQueue a = limited.build(open("a"));
        TaskQueue b = limited.build(open("b"));
        put(a, 1);
        TaskLease hanging = await(a.takeAsync());
        List<Lease.LossCause> causes = new ArrayList<>();
        hanging.onLost(causes::add);

        assertThat(take(b, Duration.ofMillis(59_900))).isEmpty();
        assertThat(hanging.remaining()).isBetween(Duration.ofMillis(1), Duration.ofMillis(100));
        assertThat(take(b, Duration.ofSeconds(1))).isPresent();

        assertThat(hanging.state()).isEqualTo(Lease.State.LOST);
        assertThat(causes).containsExactly(Lease.LossCause.DEADLINE_PASSED);
        assertThatThrownBy(() -> await(hanging.doneAsync()))
                .isInstanceOf(OwnershipLostException.class)
                .hasMessageContaining("processing timeout");
        time().advance(Duration.ofSeconds(61));
        assertThat(await(a.viewAsync()).setAside()).hasSize(1);
    }

    @Test
    void tasksOfAnEarlierReleaseKeepTheirLimits() {
        TaskQueue before = TaskQueue.builder(NAME).maxDeliveries(1).build(open("old"));
        put(before, 3);
        TaskQueue after = TaskQueue.builder(NAME).capacity(1).build(open("new"));

        await(await(after.takeAsync()).closeAsync());
        await(await(after.takeAsync()).doneAsync());
        await(await(after.takeAsync()).doneAsync());

        assertThat(await(after.viewAsync()).setAside()).hasSize(1);
    }

    @Test
    void healthyConsumerGetsTheTasksOfABrokenOne() {
        TaskQueue queue = TaskQueue.builder(NAME).build(open("producer"));
        List<TaskLease> done = new ArrayList<>();
        work(TaskQueue.builder(NAME).build(open("broken")), TaskLease::close);
        work(
                TaskQueue.builder(NAME).build(open("healthy")),
                task -> task.doneAsync().thenRun(() -> done.add(task)));

        for (int i = 1; i <= 10; i++) {
            put(queue, 1);
            time().advance(Duration.ofSeconds(4));
            assertThat(done).hasSize(i);
        }
    }

    @Test
    void taskThatCrashesItsConsumersIsSetAside() {
        Quorate crashing = open("a");
        TaskQueue queue = TaskQueue.builder(NAME).maxDeliveries(1).build(open("b"));
        put(queue, 1);
        await(TaskQueue.builder(NAME).build(crashing).takeAsync());

        fixture().expire(session(crashing));

        assertThat(take(queue, Duration.ofSeconds(1))).isEmpty();
        assertThat(await(queue.viewAsync()).setAside()).hasSize(1);
    }

    @Test
    void taskThatIsPutBackCountsItsFailuresFromZero() {
        TaskQueue queue = TaskQueue.builder(NAME).maxDeliveries(1).build(open("a"));
        put(queue, 1);
        await(await(queue.takeAsync()).releaseAsync());
        await(await(queue.takeAsync()).closeAsync());

        await(queue.putBackAsync(await(queue.viewAsync()).setAside().get(0)));
        await(await(queue.takeAsync()).closeAsync());

        assertThat(await(queue.viewAsync()).setAside()).hasSize(1);
    }

    @Test
    void tasksOfTheLostSessionKeepTheirPlace() {
        Quorate client = open("a");
        TaskQueue queue = TaskQueue.builder(NAME).build(client);
        put(queue, 10);
        TaskLease lost = await(queue.takeAsync());

        fixture().expire(session(client));
        eventually(() -> !lost.isHeld(), "the task is lost");

        assertThat(await(queue.takeAsync()).payload().utf8()).isEqualTo("0");
    }

    @Test
    void evictedConsumerNeitherFinishesNorTakesATask() {
        Quorate client = open("a", Duration.ofSeconds(10));
        TaskQueue queue = TaskQueue.builder(NAME).build(client);
        put(queue, 10);
        TaskLease task = await(queue.takeAsync());
        Session unaware = session(client);
        fixture().cut(unaware);
        fixture().deleteRaw(task.guard().key());

        CompletableFuture<Void> done = task.doneAsync();
        CompletableFuture<TaskLease> next = queue.takeAsync();
        fixture().restore(unaware);

        assertThatThrownBy(() -> await(done)).isInstanceOf(OwnershipLostException.class);
        assertThat(await(next).payload().utf8()).isEqualTo("0");
        assertThat(await(queue.viewAsync()).waiting()).allMatch(waiting -> waiting.deliveries() == 0);
    }

    @Test
    void closingClientKeepsItsTaskWhileOtherRecipesEnd() {
        Quorate client = open("a");
        TaskQueue queue = TaskQueue.builder(NAME).build(client);
        put(queue, 1);
        TaskLease task = await(queue.takeAsync());
        ServiceRegistration.builder("shop", new Endpoint("localhost", 1)).start(client);
        time().advance(Duration.ofSeconds(1));

        CompletableFuture<Void> closed = client.closeAsync();
        time().advance(Duration.ofSeconds(1));

        await(task.doneAsync());
        await(closed);
    }

    @Test
    void settingsOutOfRangeAreRefused() {
        Duration second = Duration.ofSeconds(1);
        assertThatThrownBy(() -> TaskQueue.builder(NAME).retryDelay(second.negated(), second))
                .hasMessageContaining("first retry delay");
        assertThatThrownBy(() -> TaskQueue.builder(NAME).retryDelay(second, Duration.ZERO))
                .hasMessageContaining("longest retry delay");
        assertThatThrownBy(() -> TaskQueue.builder(NAME).processingTimeout(Duration.ZERO))
                .hasMessageContaining("processing timeout");
    }

    // ---- short forms

    private static TaskQueue.Builder delay(Duration delay) {
        return TaskQueue.builder(NAME).retryDelay(delay, delay);
    }

    private void failTwice(TaskQueue queue) {
        await(await(queue.takeAsync()).closeAsync());
        await(await(queue.takeAsync()).closeAsync());
    }

    private static void work(TaskQueue queue, Consumer<TaskLease> worker) {
        queue.takeAsync().thenAccept(task -> {
            worker.accept(task);
            work(queue, worker);
        });
    }

    private Optional<TaskLease> take(TaskQueue queue, Duration atMost) {
        CompletableFuture<TaskLease> next = queue.takeAsync();
        CompletableFuture<Void> late = new CompletableFuture<>();
        Subscription timer = time().after(atMost, () -> late.complete(null));
        time().runUntil(() -> next.isDone() || late.isDone());
        timer.close();
        return next.cancel(false) ? Optional.empty() : Optional.of(next.join());
    }

    private void put(TaskQueue queue, int tasks) {
        IntStream.range(0, tasks).forEach(i -> await(queue.putAsync(Bytes.utf8("" + i))));
    }

    private VirtualTime time() {
        return fixture().virtualTime().orElseThrow();
    }

    private Duration now() {
        return Duration.ofNanos(time().ticker().nanos());
    }
}
