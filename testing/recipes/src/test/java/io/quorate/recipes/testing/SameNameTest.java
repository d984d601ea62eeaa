package io.quorate.recipes.testing;

import static io.quorate.recipes.testing.HandleTable.LONG;
import static io.quorate.recipes.testing.HandleTable.NAME;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Admin;
import io.quorate.Bytes;
import io.quorate.Quorate;
import io.quorate.barrier.Arrival;
import io.quorate.barrier.DistributedBarrier;
import io.quorate.barrier.DistributedCountDownLatch;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.config.ConfigWatcher;
import io.quorate.discovery.Endpoint;
import io.quorate.discovery.ServiceBalancer;
import io.quorate.discovery.ServiceRegistration;
import io.quorate.job.ScheduledJob;
import io.quorate.leader.LeaderLatch;
import io.quorate.queue.TaskQueue;
import io.quorate.recipe.ModelClients;
import io.quorate.shard.ShardOwner;
import io.quorate.spi.Session;
import io.quorate.value.ValueCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs each kind of recipe with two processes whose owner names do not say whether they are the same instance. Either
 * both live, or the second is a restart of the first, whose session has not ended yet.
 */
@ParameterizedClass
@CsvSource({
    "shop, shop, false",
    "shop, shop, true",
    "pid-1, pid-1, false",
    "pid-1, pid-1, true",
    "pid-71, pid-72, false",
    "pid-71, pid-72, true",
    "shop@host:71, shop@host:72, false",
    "shop@host:71, shop@host:72, true",
    "shop@pod-a:1, shop@pod-b:1, false",
    "shop@pod-a:1, shop@pod-b:1, true"
})
final class SameNameTest extends ModelClients {

    private static final Duration A_WHILE = Duration.ofSeconds(3);

    private final String firstName;
    private final String secondName;
    private final boolean isRestart;
    private final List<Session> killed = new ArrayList<>();

    SameNameTest(String firstName, String secondName, boolean isRestart) {
        this.firstName = firstName;
        this.secondName = secondName;
        this.isRestart = isRestart;
    }

    /** A new kind of recipe does not compile without a row. */
    @ParameterizedTest
    @EnumSource
    void recipeTellsARestartFromASecondInstance(Admin.Kind kind) {
        Runnable row = switch (kind) {
            case LOCK -> () -> excludes(client -> granted(client.lock(NAME).acquireAsync()));
            case READ_WRITE_LOCK ->
                () -> excludes(
                        client -> granted(RecipeUse.writeLock(client, NAME).acquireAsync()));
            case SEMAPHORE ->
                () -> excludes(client -> granted(client.semaphore(NAME, 1).acquireAsync()));
            case LEADERSHIP -> () -> excludes(SameNameTest::lead);
            case JOB -> () -> excludes(SameNameTest::leadJob);
            case SHARDS -> () -> excludes(SameNameTest::serveShard);
            case TASK_QUEUE -> this::taskHasOneConsumer;
            case GROUP -> this::groupListsEachSession;
            case SERVICE -> this::serviceListsEachAddress;
            case CONFIG -> this::statusListsEachSession;
            case LATCH -> this::latchCountsEachPart;
            case ATOMIC_LONG ->
                () -> resultsDiffer(client -> client.atomicLong(NAME).addAndGetAsync(1));
            case ATOMIC_VALUE ->
                () -> resultsDiffer(client ->
                        client.atomicValue(NAME, ValueCodec.text(), "").updateAndGetAsync(text -> text + "x"));
            case ID_GENERATOR ->
                () -> resultsDiffer(client -> client.idGenerator(NAME).nextAsync());
            case BARRIER -> this::barrierCountsLivingParties;
            case CIRCUIT_BREAKER -> this::breakerBeginsClosed;
        };
        row.run();
    }

    @AfterEach
    void letKilledClientsClose() {
        killed.forEach(fixture()::restore);
    }

    /** Runs a step in the first process, and then in the second. Returns an action that ends the first session. */
    private Runnable inBoth(Consumer<Quorate> step) {
        Quorate first = open(firstName, MINUTE);
        Session session = session(first);
        step.accept(first);
        time().advance(A_WHILE);
        if (isRestart) {
            fixture().hang(session);
            killed.add(session);
        }
        step.accept(open(secondName, MINUTE));
        time().advance(A_WHILE);
        return isRestart ? () -> fixture().expire(session) : () -> await(first.closeAsync());
    }

    // ---- recipes with one holder

    private void excludes(Function<Quorate, BooleanSupplier> claim) {
        List<BooleanSupplier> holds = new ArrayList<>();
        Runnable endFirst = inBoth(client -> holds.add(claim.apply(client)));

        assertThat(holds).map(BooleanSupplier::getAsBoolean).containsExactly(true, false);
        endFirst.run();
        eventually(holds.get(1), "the second process takes over");
    }

    private static BooleanSupplier lead(Quorate client) {
        LeaderLatch latch = client.leaderLatch(NAME);
        latch.start();
        return latch::hasLeadership;
    }

    private static BooleanSupplier leadJob(Quorate client) {
        ScheduledJob job = RecipeUse.job(client, NAME, new CompletableFuture<>());
        job.start();
        return () -> job.leadership().isPresent();
    }

    private static BooleanSupplier serveShard(Quorate client) {
        ShardOwner owner = ShardOwner.builder(NAME, 1)
                .asyncTask(shard -> {
                    CompletableFuture<Boolean> stopped = new CompletableFuture<>();
                    shard.onStop(() -> stopped.complete(true));
                    return stopped;
                })
                .build(client);
        owner.start();
        return () -> owner.shard(0).isPresent();
    }

    private void taskHasOneConsumer() {
        await(RecipeUse.put(open("producer"), NAME));
        excludes(client -> granted(TaskQueue.builder(NAME).build(client).takeAsync()));
    }

    private static BooleanSupplier granted(CompletableFuture<?> request) {
        return () -> request.isDone() && !request.isCompletedExceptionally();
    }

    // ---- recipes that list their instances

    private void groupListsEachSession() {
        var group = open("observer").watchGroup(NAME);
        listsBoth(
                client -> client.joinGroup(NAME, Bytes.EMPTY),
                () -> group.current().members());
    }

    private void serviceListsEachAddress() {
        ServiceBalancer balancer = ServiceBalancer.builder(NAME).start(open("caller"));
        listsBoth(
                client -> ServiceRegistration.builder(
                                NAME, new Endpoint("host", 8000 + clients().size()))
                        .drainTime(Duration.ZERO)
                        .start(client),
                () -> balancer.current().instances());
    }

    private void statusListsEachSession() {
        Quorate operator = open("operator");
        await(RecipeUse.publish(operator, NAME));
        listsBoth(
                client -> ConfigWatcher.builder(NAME, RecipeUse.Pool.class).start(client),
                () -> await(operator.configPublisher(NAME).statusAsync()).instances());
    }

    private void listsBoth(Consumer<Quorate> join, Supplier<List<?>> instances) {
        Runnable endFirst = inBoth(join);

        assertThat(instances.get()).hasSize(2);
        endFirst.run();
        time().advance(MINUTE);
        assertThat(instances.get()).hasSize(1);
    }

    // ---- recipes that count

    private void resultsDiffer(Function<Quorate, CompletableFuture<?>> change) {
        Set<Object> results = new HashSet<>();

        inBoth(client -> results.add(await(change.apply(client))));

        assertThat(results).hasSize(2);
    }

    private void latchCountsEachPart() {
        inBoth(client -> await(DistributedCountDownLatch.of(client, NAME, 2)
                .countDownAsync(isRestart ? "part" : "part-" + clients().size())));

        assertThat(await(DistributedCountDownLatch.of(open("observer"), NAME, 2).getCountAsync()))
                .isEqualTo(isRestart ? 1 : 0);
    }

    private void barrierCountsLivingParties() {
        List<CompletableFuture<Arrival>> parties = new ArrayList<>();
        Runnable endFirst = inBoth(client -> parties.add(enter(client, LONG)));
        if (isRestart) {
            parties.set(0, enter(open("other"), LONG));
            time().advance(A_WHILE);
            assertThat(parties).as("two of three parties").noneMatch(CompletableFuture::isDone);
            endFirst.run();
        }

        // A complete barrier passes with a timeout of zero, also if the last party has to ask for signs of life.
        parties.add(enter(open(secondName), Duration.ZERO));

        parties.stream().map(party -> await(party).leaveAsync(LONG)).toList().forEach(this::await);
    }

    private static CompletableFuture<Arrival> enter(Quorate client, Duration timeout) {
        return DistributedBarrier.of(client, NAME, 3).enterAsync(timeout);
    }

    /** Neither a second instance nor a restart inherits an open breaker. */
    private void breakerBeginsClosed() {
        inBoth(client -> {
            CircuitBreaker breaker = client.circuitBreaker(NAME);
            call(breaker, completedFuture(NAME));
            assertThat(breaker.view().rejected()).isZero();
            call(breaker, failedFuture(refusal()));
            assertThat(breaker.state()).isEqualTo(CircuitBreaker.State.OPEN);
        });
    }

    private void call(CircuitBreaker breaker, CompletableFuture<String> outcome) {
        for (int i = 0; i < 25; i++) {
            await(breaker.callAsync(() -> outcome).exceptionally(expected -> NAME));
        }
    }
}
