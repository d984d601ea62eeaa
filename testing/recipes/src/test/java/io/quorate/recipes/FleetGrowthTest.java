package io.quorate.recipes;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Admin.Kind;
import io.quorate.Bytes;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.QuorateException;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreaker.Permission;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import io.quorate.leader.LeaderLatch;
import io.quorate.lease.Acquirable;
import io.quorate.recipe.ModelClients;
import io.quorate.spi.Backend;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.WatchListener;
import io.quorate.testing.AlteredBackend;
import io.quorate.value.ValueCodec;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Counts the messages of each stable recipe with 10 and with 40 instances, from their start to their close. A message
 * is a request, or an entry that a watch delivers. Linear growth gives 4 times as many, and quadratic growth 16 times.
 */
final class FleetGrowthTest extends ModelClients {

    private static final double MOST_GROWTH = 6;
    private static final String NAME = "x";

    record Pool(int size) {}

    private long messages;

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"SHARDS", "SERVICE", "TASK_QUEUE", "LATCH", "BARRIER"})
    void messagesGrowLinearly(Kind kind) {
        assertThat(growthOf(fleet -> use(kind, fleet))).isLessThan(MOST_GROWTH);
    }

    /** The exception: here the user has asked each instance to see all others. */
    @Test
    void groupThatEachMemberWatchesGrowsWithTheSquare() {
        assertThat(growthOf(fleet -> fleet.forEach(client -> {
                    client.watchGroup(NAME);
                    client.joinGroup(NAME, Bytes.EMPTY);
                })))
                .isGreaterThan(MOST_GROWTH);
    }

    private void use(Kind kind, List<Quorate> fleet) {
        switch (kind) {
            case LOCK -> atOnce(fleet, client -> hold(client.lock(NAME)));
            case READ_WRITE_LOCK ->
                atOnce(
                        fleet,
                        client -> fleet.indexOf(client) % 5 == 0
                                ? hold(client.readWriteLock(NAME).writeLock())
                                : hold(client.readWriteLock(NAME).readLock()));
            case SEMAPHORE -> atOnce(fleet, client -> hold(client.semaphore(NAME, 3)));
            case LEADERSHIP ->
                fleet.stream().map(client -> client.leaderLatch(NAME)).forEach(LeaderLatch::start);
            case GROUP -> fleet.forEach(client -> client.joinGroup(NAME, Bytes.EMPTY));
            case JOB ->
                fleet.forEach(client -> ScheduledJob.builder(NAME, Schedule.every(Duration.ofSeconds(10)))
                        .asyncTask(run -> work())
                        .build(client)
                        .start());
            // Simultaneous updates of one value conflict and repeat. docs/benchmarks.md names that limit.
            case ATOMIC_LONG ->
                fleet.forEach(client -> await(client.atomicLong(NAME).addAndGetAsync(1)));
            case ATOMIC_VALUE ->
                fleet.forEach(client ->
                        await(client.atomicValue(NAME, ValueCodec.text(), "").updateAndGetAsync(text -> text + "x")));
            case ID_GENERATOR ->
                atOnce(fleet, client -> client.idGenerator(NAME).nextAsync());
            case CONFIG -> publishTo(fleet);
            case CIRCUIT_BREAKER -> callThroughAnOutage(fleet);
            default -> throw new AssertionError("add a use of " + kind);
        }
    }

    /** One change of the leader concerns each instance. The start and the close of the followers do not. */
    @Test
    void watchersOfTheLeaderGrowLinearly() {
        assertThat(growthOf(fleet -> {
                    fleet.forEach(client -> client.watchLeader(NAME));
                    use(Kind.LEADERSHIP, fleet);
                    settle();
                    for (int i = fleet.size() - 1; i >= 0; i--) {
                        await(fleet.get(i).closeAsync());
                    }
                }))
                .isLessThan(MOST_GROWTH);
    }

    private void atOnce(List<Quorate> fleet, Function<Quorate, CompletableFuture<?>> operation) {
        await(CompletableFuture.allOf(fleet.stream().map(operation).toArray(CompletableFuture<?>[]::new)));
    }

    private CompletableFuture<?> hold(Acquirable<?> lock) {
        return lock.callAsync(lease -> work());
    }

    private CompletableFuture<Void> work() {
        CompletableFuture<Void> end = new CompletableFuture<>();
        time().after(Duration.ofMillis(100), () -> end.complete(null));
        return end;
    }

    private void publishTo(List<Quorate> fleet) {
        fleet.forEach(client -> ConfigWatcher.builder(NAME, Pool.class).start(client));
        for (String size : List.of("1", "2")) {
            settle();
            await(fleet.get(0)
                    .configPublisher(NAME)
                    .publishAsync(ConfigUpdate.create().set("size", size)));
        }
    }

    private void callThroughAnOutage(List<Quorate> fleet) {
        List<CircuitBreaker> breakers =
                fleet.stream().map(client -> client.circuitBreaker(NAME)).toList();
        IOException failure = new IOException("the service is down");
        for (int call = 0; call < 400; call++) {
            Consumer<Permission> end = call % 100 == 0 || (call > 100 && call < 300)
                    ? permission -> permission.onError(failure)
                    : Permission::onSuccess;
            breakers.forEach(breaker -> breaker.tryAcquirePermission().ifPresent(end));
            time().advance(Duration.ofMillis(200));
        }
    }

    private double growthOf(Consumer<List<Quorate>> use) {
        return (double) messagesOf(40, use) / messagesOf(10, use);
    }

    private long messagesOf(int size, Consumer<List<Quorate>> use) {
        List<Quorate> fleet = IntStream.range(0, size)
                .mapToObj(i -> open(counted(), options("instance-" + i).namespace(Key.of("fleet-" + size))))
                .toList();
        messages = 0;
        use.accept(fleet);
        time().advance(MINUTE);
        fleet.forEach(client -> await(client.closeAsync()));
        return messages;
    }

    private Backend counted() {
        return AlteredBackend.intercepting(fixture().backend(), (target, method, arguments, call) -> {
            if (method.equals("watch")) {
                arguments.set(2, counted((WatchListener) requireNonNull(arguments.get(2))));
            }
            Object result = call.get();
            messages += result instanceof CompletableFuture || method.equals("watch") ? 1 : 0;
            return result;
        });
    }

    private WatchListener counted(WatchListener listener) {
        return new WatchListener() {
            @Override
            public void onBatch(WatchBatch batch) {
                // The names of a queue's tickets come in one listing.
                messages += Math.max(
                        1,
                        batch.changes().stream()
                                .filter(change -> !(change instanceof WatchBatch.Change.Joined))
                                .count());
                listener.onBatch(batch);
            }

            @Override
            public void onEnd(QuorateException cause) {
                listener.onEnd(cause);
            }
        };
    }
}
