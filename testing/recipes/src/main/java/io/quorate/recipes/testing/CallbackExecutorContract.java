package io.quorate.recipes.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.BackendUnavailableException;
import io.quorate.Bytes;
import io.quorate.Quorate;
import io.quorate.QuorateListener;
import io.quorate.Watcher;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.job.JobSnapshot;
import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import io.quorate.job.testing.ManualClock;
import io.quorate.leader.LeaderElection;
import io.quorate.leader.LeaderLatch;
import io.quorate.leader.Leadership;
import io.quorate.leader.testing.TermRecorder;
import io.quorate.lease.Acquirable;
import io.quorate.lease.Lease.LossCause;
import io.quorate.lease.LockLease;
import io.quorate.queue.TaskQueue;
import io.quorate.spi.SessionEvent;
import io.quorate.spi.testing.FaultKind;
import io.quorate.spi.testing.UserFailure;
import io.quorate.testing.RecipeContract;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Contract of all recipes if the user's executor refuses tasks with any exception: a grant that cannot be delivered is
 * given back, and all other callbacks are delayed, not lost.
 */
public abstract class CallbackExecutorContract extends RecipeContract {

    private static final String NAME = "orders";
    private static final int ROUNDS = 8;

    /**
     * Something to acquire.
     *
     * @param own what the client with the hostile executor acquires
     * @param rival what another client cannot acquire meanwhile
     */
    private record Recipe(
            Function<Quorate, Acquirable<? extends LockLease>> own,
            Function<Quorate, Acquirable<? extends LockLease>> rival) {

        Recipe(Function<Quorate, Acquirable<? extends LockLease>> both) {
            this(both, both);
        }
    }

    private static final List<Recipe> RECIPES = List.of(
            new Recipe(client -> client.lock(NAME)),
            new Recipe(client -> client.semaphore(NAME, 1)),
            new Recipe(client -> client.readWriteLock(NAME).writeLock()),
            new Recipe(
                    client -> client.readWriteLock(NAME).readLock(),
                    client -> client.readWriteLock(NAME).writeLock()),
            new Recipe(client -> client.multiLock(List.of("one", "two"))));

    /** A configuration of one value. */
    record Limit(int max) {}

    private final List<HostileExecutor> executors = new ArrayList<>();
    private final TermRecorder recorder = new TermRecorder();

    /** Returns from what the erratic executors derive their choices. */
    protected long seed() {
        return 1;
    }

    @AfterEach
    void executorsBehaveInTheEnd() {
        executors.forEach(HostileExecutor::behave);
        assertThat(recorder.violations()).isEmpty();
    }

    private HostileExecutor newExecutor(String owner) {
        HostileExecutor made = HostileExecutor.on(virtualCallbacks(owner).orElse(Runnable::run), seed());
        executors.add(made);
        return made;
    }

    private Quorate openErratic(String owner) {
        HostileExecutor executor = newExecutor(owner);
        executor.beErratic();
        return open(owner, options -> options.callbackExecutor(executor));
    }

    @ParameterizedTest
    @EnumSource
    void refusedGrantIsGivenBackAndItsFutureFails(UserFailure refusal) {
        HostileExecutor executor = newExecutor("a");
        Quorate a = open("a", options -> options.callbackExecutor(executor));
        Quorate b = open("b");
        executor.refuse(refusal);
        for (Recipe recipe : RECIPES) {
            CompletableFuture<?> waiting = recipe.own().apply(a).acquireAsync();
            assertThatThrownBy(() -> await(waiting)).isInstanceOf(BackendUnavailableException.class);
            CompletableFuture<?> trying = recipe.own().apply(a).tryAcquireAsync();
            assertThatThrownBy(() -> await(trying)).isInstanceOf(BackendUnavailableException.class);

            LockLease lease = await(recipe.rival().apply(b).acquireAsync());
            assertThat(lease.isHeld()).isTrue();
            await(lease.closeAsync());
        }
    }

    @Test
    void grantThatTheExecutorDropsEndsWithItsFuture() {
        HostileExecutor executor = newExecutor("a");
        Quorate a = open("a", options -> options.callbackExecutor(executor));
        Quorate b = open("b");
        executor.drop();
        for (Recipe recipe : RECIPES) {
            CompletableFuture<?> dropped = recipe.own().apply(a).acquireAsync();
            eventually(
                    () -> await(recipe.rival().apply(b).tryAcquireAsync())
                            .map(lease -> {
                                await(lease.closeAsync());
                                return false;
                            })
                            .orElse(true),
                    "a holds it, but its future does not complete");
            assertThat(dropped).isNotDone();

            dropped.cancel(false);

            await(await(recipe.rival().apply(b).acquireAsync()).closeAsync());
        }
    }

    @Test
    void taskThatDoesNotReachItsConsumerReturnsToTheQueue() {
        HostileExecutor executor = newExecutor("a");
        Quorate a = open("a", options -> options.callbackExecutor(executor));
        TaskQueue queue = TaskQueue.builder(NAME).build(open("b"));
        await(queue.putAsync(Bytes.utf8("task")));

        executor.refuse(UserFailure.EXCEPTION);
        CompletableFuture<?> refused = TaskQueue.builder(NAME).build(a).takeAsync();
        assertThatThrownBy(() -> await(refused)).isInstanceOf(BackendUnavailableException.class);
        eventually(() -> await(queue.viewAsync()).waiting().size() == 1, "the task is back");
        executor.behave();
        executor.drop();
        CompletableFuture<?> dropped = TaskQueue.builder(NAME).build(a).takeAsync();
        eventually(() -> await(queue.viewAsync()).taken().size() == 1, "a has it, but its future does not complete");
        assertThat(dropped).isNotDone();
        dropped.cancel(false);

        assertThat(await(queue.takeAsync()).deliveries()).isEqualTo(1);
    }

    @Test
    void lossAndRevocationOfALeaseAreReported() {
        fixture().require(FaultKind.DELETE_RAW);
        Quorate a = openErratic("a");
        Quorate b = open("b");
        for (int round = 0; round < ROUNDS; round++) {
            LockLease lease = acquire(a);
            List<LossCause> losses = new CopyOnWriteArrayList<>();
            List<String> requests = new CopyOnWriteArrayList<>();
            lease.onLost(losses::add);
            lease.onRevokeRequested(request -> requests.add(request.reason()));
            String reason = "round " + round;
            await(b.lock(NAME).requestRevocationAsync(reason));
            eventually(() -> requests.contains(reason), "the request is reported");

            fixture().deleteRaw(lease.guard().key());

            eventually(() -> !losses.isEmpty(), "the loss is reported");
            assertThat(losses).containsExactly(LossCause.ENTRY_DELETED);
        }
    }

    @Test
    void latchTellsEachTerm() {
        fixture().require(FaultKind.DELETE_RAW);
        LeaderLatch latch = openErratic("a").leaderLatch(NAME);
        recorder.follow(latch);
        latch.start();
        for (int round = 1; round <= ROUNDS; round++) {
            int terms = round;
            eventually(() -> recorder.terms().size() == terms, "the term is reported");
            fixture().deleteRaw(recorder.terms().get(terms - 1).guard().key());
            eventually(() -> recorder.losses().size() == terms, "its loss is reported");
        }
    }

    @Test
    void electionRunsAndStopsABodyInEachTerm() {
        fixture().require(FaultKind.DELETE_RAW);
        List<Leadership> runs = new CopyOnWriteArrayList<>();
        LeaderElection election = LeaderElection.builder(NAME)
                .asyncTask(leadership -> {
                    CompletableFuture<Void> end = new CompletableFuture<>();
                    leadership.onStop(() -> end.complete(null));
                    runs.add(leadership);
                    return end;
                })
                .build(openErratic("a"));
        recorder.follow(election);
        election.start();
        for (int round = 1; round <= ROUNDS; round++) {
            int terms = round;
            eventually(() -> runs.size() == terms, "the body runs");
            fixture().deleteRaw(runs.get(terms - 1).guard().key());
            eventually(() -> recorder.losses().size() == terms, "the body has stopped and the loss is reported");
        }
    }

    @Test
    void eventsArriveInOrder() {
        HostileExecutor executor = newExecutor("a");
        executor.beErratic();
        List<String> reported = new CopyOnWriteArrayList<>();
        QuorateListener listener = event -> {
            if (!(event instanceof SessionEvent.Changed || event instanceof SessionEvent.OperationEnded)) {
                reported.add(event.getClass().getSimpleName());
            }
        };
        Quorate a = open("a", options -> options.callbackExecutor(executor).listener(listener));
        List<String> expected = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            await(acquire(a).closeAsync());
            expected.addAll(List.of("Acquired", "Released"));
        }

        eventually(() -> reported.size() >= expected.size(), "all events are reported");
        assertThat(reported).hasSizeGreaterThanOrEqualTo(expected.size()).containsOnly("Acquired", "Released");
        for (int i = 0; i < reported.size(); i++) {
            assertThat(reported.get(i)).isEqualTo(i % 2 == 0 ? "Acquired" : "Released");
        }
    }

    @Test
    void scheduledJobRunsForEachDueTime() {
        ManualClock clock = new ManualClock(Instant.parse("2026-01-01T00:00:00Z"));
        List<Instant> dueTimes = new CopyOnWriteArrayList<>();
        Quorate client = openErratic("a");
        ScheduledJob job = ScheduledJob.builder(NAME, Schedule.every(Duration.ofMinutes(1)))
                .asyncTask(run -> {
                    dueTimes.add(run.dueAt());
                    return CompletableFuture.completedFuture(null);
                })
                .clock(clock)
                .build(client);
        Watcher<JobSnapshot> watcher = open("b").watchJob(NAME);
        job.start();
        for (int round = 1; round <= ROUNDS; round++) {
            await(watcher.awaitAsync(state -> state.running().isEmpty()
                    && state.nextDueAt().filter(clock.instant()::isBefore).isPresent()));
            clock.advance(Duration.ofMinutes(1));
            int runs = round;
            eventually(() -> dueTimes.size() == runs, "the job runs");
        }
        assertThat(dueTimes).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void configurationFollowsEachPublish() {
        Quorate a = openErratic("a");
        ConfigPublisher publisher = open("b").configPublisher(NAME);
        ConfigWatcher<Limit> watcher = ConfigWatcher.builder(NAME, Limit.class).start(a);
        List<Integer> reported = new CopyOnWriteArrayList<>();
        watcher.onChange(change -> reported.add(change.after().value().max()));
        for (int round = 1; round <= ROUNDS; round++) {
            int value = round;
            await(publisher.publishAsync(ConfigUpdate.create().set("max", "" + value)));
            eventually(() -> reported.contains(value), "the publish is reported");
            assertThat(watcher.current().value().max()).isEqualTo(value);
        }
        assertThat(reported).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void circuitBreakerTellsItsNewestChange() {
        CircuitBreaker breaker = openErratic("a").circuitBreaker(NAME);
        List<Boolean> reported = new CopyOnWriteArrayList<>();
        breaker.onChange(change -> reported.add(change.override().isPresent()));
        for (int round = 0; round < ROUNDS; round++) {
            await(breaker.overrideAsync(ManualOverride.forcedOpen("maintenance", Duration.ofHours(1))));
            eventually(() -> !reported.isEmpty() && reported.get(reported.size() - 1), "the override is reported");
            await(breaker.clearOverrideAsync());
            eventually(() -> !reported.get(reported.size() - 1), "its end is reported");
        }
    }

    /** Acquires the lock, again for as long as the executor refuses the grant. */
    private LockLease acquire(Quorate client) {
        while (true) {
            try {
                return await(client.lock(NAME).acquireAsync());
            } catch (BackendUnavailableException e) {
                assertThat(e).hasMessageContaining("granted and released");
            }
        }
    }
}
