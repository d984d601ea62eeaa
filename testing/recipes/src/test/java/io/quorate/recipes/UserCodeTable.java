package io.quorate.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.AccessDeniedException;
import io.quorate.BackendUnavailableException;
import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Guard;
import io.quorate.Quorate;
import io.quorate.QuorateException;
import io.quorate.QuorateListener;
import io.quorate.barrier.Arrival;
import io.quorate.barrier.DistributedBarrier;
import io.quorate.breaker.BreakerEvent;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreakerOptions;
import io.quorate.breaker.guard.GuardedBackend;
import io.quorate.breaker.guard.GuardedBackendOptions;
import io.quorate.config.ConfigCodec;
import io.quorate.config.ConfigEntries;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.ConfigWatcher;
import io.quorate.config.Rollout;
import io.quorate.discovery.Endpoint;
import io.quorate.discovery.ServiceBalancer;
import io.quorate.discovery.ServiceRegistration;
import io.quorate.job.JobRun;
import io.quorate.job.JobSnapshot;
import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import io.quorate.leader.Candidate;
import io.quorate.leader.LeaderElection;
import io.quorate.leader.LeaderLatch;
import io.quorate.leader.Leadership;
import io.quorate.lease.FencingGate;
import io.quorate.lease.Lease;
import io.quorate.lease.LockLease;
import io.quorate.lease.StoppableFuture;
import io.quorate.lock.DistributedLock;
import io.quorate.recipe.RecipeState;
import io.quorate.shard.ShardOwner;
import io.quorate.spi.Backend;
import io.quorate.testing.AlteredBackend;
import io.quorate.value.AtomicValue;
import io.quorate.value.DistributedAtomicLong;
import io.quorate.value.ValueCodec;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The rows of {@link UserCodeTest}: each passes a faulty callback to one method, and checks the recipe's promises. */
final class UserCodeTable {

    private static final String NAME = "orders";
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final Schedule OFTEN = Schedule.every(Duration.ofSeconds(2));

    record Row(String method, Consumer<FaultyUser> scenario) {

        boolean allows(Misbehaviour fault) {
            if (fault == Misbehaviour.STEPS_DOWN) {
                return method.matches(".*\\.(task|asyncTask|onElected|onStop|runOnThread)");
            }
            return !fault.needsStage() || method.matches(".*\\.(asyncTask|callAsync)");
        }

        @Override
        public String toString() {
            return method;
        }
    }

    private UserCodeTable() {}

    static Stream<Row> rows() {
        return Stream.of(tasks(), leaders(), locks(), values(), configs(), calls())
                .flatMap(List::stream);
    }

    private static List<Row> tasks() {
        return List.of(
                new Row("LeaderElection.Builder.task", user -> election(user, it -> it.task(user::lead))),
                new Row(
                        "LeaderElection.Builder.asyncTask",
                        user -> election(user, it -> it.asyncTask(user::leadAsync))),
                new Row("ShardOwner.Builder.task", user -> shards(user, it -> it.task(user::lead))),
                new Row("ShardOwner.Builder.asyncTask", user -> shards(user, it -> it.asyncTask(user::leadAsync))),
                new Row(
                        "Leadership.runOnThread",
                        user -> shards(
                                user,
                                it -> it.asyncTask(shard -> {
                                    // Here close() would wait for an interrupt, which needs a second thread.
                                    user.<AutoCloseable>owns(user.client::closeAsync);
                                    return shard.runOnThread(user::lead);
                                }))),
                new Row("ScheduledJob.Builder.task", user -> job(user, it -> it.task(user::lead), false)),
                new Row(
                        "ScheduledJob.Builder.asyncTask",
                        user -> job(user, it -> it.asyncTask(user::leadAsync), user.fault == Misbehaviour.STEPS_DOWN)),
                new Row("ScheduledJob.Builder.clock", user -> timing(user, OFTEN, () -> user.returning(user.now()))),
                clock(job -> job.pauseAsync("maintenance")),
                clock(ScheduledJob::runNowAsync),
                clock(ScheduledJob::resumeAsync),
                new Row(
                        "ScheduledJob.builder",
                        user -> timing(user, after -> user.returning(OFTEN.next(after)), user::now)));
    }

    private static void election(FaultyUser user, UnaryOperator<LeaderElection.Builder> task) {
        LeaderElection own = user.owns(task.apply(LeaderElection.builder(NAME)).build(user.host()));
        own.start();
        user.pass(1);
        assertThat(own.lastFailure().isPresent()).as("reports a failure").isEqualTo(user.fault.fails());
        if (user.fault == Misbehaviour.STAGE_HANGS) {
            // A task that hangs keeps its term until an operator evicts it.
            own.viewAsync()
                    .thenCompose(
                            view -> user.other.admin().evictAsync(view.holders().get(0)));
        }
        LeaderElection next =
                LeaderElection.builder(NAME).asyncTask(FaultyUser::untilStopped).build(user.other);
        next.start();
        user.expect("the other instance leads", next::hasLeadership);
        user.expectNextCall(next::closeAsync);
    }

    private static void shards(FaultyUser user, UnaryOperator<ShardOwner.Builder> task) {
        ShardOwner healthy =
                ShardOwner.builder(NAME, 4).asyncTask(FaultyUser::untilStopped).build(user.other);
        healthy.start();
        user.pass(1);
        ShardOwner own = user.owns(task.apply(ShardOwner.builder(NAME, 4)).build(user.host()));
        own.start();
        user.pass(8);
        boolean refuses = user.fault.fails() || user.fault == Misbehaviour.STEPS_DOWN;
        assertThat(healthy.shards()).hasSize(refuses || user.closes() ? 4 : 2);
        assertThat(own.state() == RecipeState.DEGRADED).as("is degraded").isEqualTo(refuses);
        user.expectNextCall(() -> {});
        user.expect("no failure remains", () -> user.closes() || own.state() == RecipeState.ACTIVE);
    }

    private static void job(FaultyUser user, UnaryOperator<ScheduledJob.Builder> task, boolean seesStop) {
        ScheduledJob job = user.owns(
                task.apply(ScheduledJob.builder(NAME, OFTEN)).clock(user::now).build(user.host()));
        job.start();
        user.expect("a run begins", user::hasMisbehaved);
        user.pass(1);
        JobSnapshot.Outcome returned = seesStop ? JobSnapshot.Outcome.STOPPED : JobSnapshot.Outcome.SUCCEEDED;
        JobSnapshot.Outcome ended = user.fault.fails() ? JobSnapshot.Outcome.FAILED : returned;
        assertThat(user.time.await(job.viewAsync()).runs())
                .extracting(JobSnapshot.Run::outcome)
                .containsExactly(user.fault == Misbehaviour.STAGE_HANGS ? JobSnapshot.Outcome.RUNNING : ended);
        user.expectNextCall(() -> {});
    }

    private static Row clock(Function<ScheduledJob, CompletableFuture<?>> change) {
        return new Row("ScheduledJob.Builder.clock", user -> {
            ScheduledJob job = user.owns(ScheduledJob.builder(NAME, OFTEN)
                    .clock(() -> user.returning(user.now()))
                    .task(run -> {})
                    .build(user.host()));
            user.expectOutcome(change.apply(job));
        });
    }

    private static void timing(FaultyUser user, Schedule schedule, InstantSource clock) {
        List<JobRun> runs = new ArrayList<>();
        ScheduledJob job = user.owns(ScheduledJob.builder(NAME, schedule)
                .clock(clock)
                .task(runs::add)
                .build(user.host()));
        // The start reads the clock, which may close the job.
        assertThat(catchThrowable(job::start) == null || user.closes())
                .as("starts")
                .isTrue();
        user.pass(3);
        if (!user.closes()) {

            user.recover();
            runs.clear();

            user.expect("the job runs again", () -> !runs.isEmpty());
        }
    }

    private static List<Row> leaders() {
        return List.of(
                new Row("Candidate.onElected", user -> latch(user, (latch, term) -> latch.onElected(user::lead))),
                new Row(
                        "Candidate.onRetry",
                        user -> refused(user, new BackendUnavailableException("overloaded", null), Candidate::onRetry)),
                new Row(
                        "Candidate.onFailed",
                        user -> refused(user, new AccessDeniedException("denied", null), Candidate::onFailed)),
                new Row("Leadership.onStop", user -> latch(user, (latch, term) -> term.onStop(() -> user.lead(term)))),
                new Row(
                        "Leadership.runOnThread",
                        user -> latch(user, (latch, term) -> user.expectOutcome(term.runOnThread(user::lead)))),
                lock("Lease.onLost", (user, lock) -> {
                    LockLease lease = user.time.await(lock.acquireAsync());
                    CompletableFuture<Lease.LossCause> next = new CompletableFuture<>();
                    lease.onLost(cause -> user.act());
                    lease.onLost(next::complete);
                    user.time.await(user.other.commitAsync(Commit.builder()
                            .delete(((Guard.HeldBy) lease.guard()).key())
                            .build()));
                    user.expect("the next listener is notified", next::isDone);
                }),
                new Row("Quorate.Builder.listener", user -> {
                    List<QuorateListener.Event> seen = new ArrayList<>();
                    Quorate client = user.open.apply(
                            user.fixture.backend(),
                            it -> it.listener(event -> user.act()).listener(seen::add));
                    client.leaderLatch(NAME).start();
                    user.expect("the next listener is notified", () -> !seen.isEmpty());
                    user.expectNextCall(() -> client.leaderLatch("next").start());
                }));
    }

    private static void refused(
            FaultyUser user, QuorateException refusal, BiConsumer<Candidate, Consumer<QuorateException>> register) {
        Backend refusing = AlteredBackend.intercepting(
                user.fixture.backend(),
                (target, method, arguments, call) -> method.startsWith("enqueue") && !user.hasMisbehaved()
                        ? CompletableFuture.failedFuture(refusal)
                        : call.get());
        LeaderLatch latch = user.owns(user.open.apply(refusing, it -> it).leaderLatch(NAME));
        register.accept(latch, cause -> user.act());
        latch.start();
        user.pass(3);
        if (!user.closes()) {
            assertThat(
                            refusal instanceof AccessDeniedException
                                    ? latch.state() == RecipeState.FAILED
                                    : latch.hasLeadership())
                    .isTrue();
        }
    }

    private static void latch(FaultyUser user, BiConsumer<LeaderLatch, Leadership> register) {
        LeaderLatch own = user.owns(LeaderLatch.builder(NAME).build(user.host()));
        own.start();
        Leadership term = user.time.await(own.awaitAsync());
        LeaderLatch next = user.other.leaderLatch(NAME);
        next.start();
        user.pass(1);
        register.accept(own, term);
        CompletableFuture<?> stopped = FaultyUser.untilStopped(term);
        term.stepDown();
        user.expect("the other instance leads", () -> next.hasLeadership() && stopped.isDone());
        next.closeAsync();
        user.pass(1);
        user.recover();
        user.expect("the latch leads again", () -> user.closes() || own.hasLeadership());
    }

    private static List<Row> locks() {
        return List.of(
                lock("Acquirable.run", (user, lock) -> user.expectOutcome(() -> lock.run(LONG, lease -> user.act()))),
                lock(
                        "Acquirable.tryRun",
                        (user, lock) -> user.expectOutcome(() -> lock.tryRun(LONG, lease -> user.act()))),
                lock("Acquirable.call", (user, lock) -> user.expectOutcome(() -> lock.call(LONG, user::returning))),
                lock("Acquirable.callAsync", (user, lock) -> user.expectOutcome(lock.callAsync(lease -> user.stage()))),
                lock("StoppableFuture.of", (user, lock) -> {
                    CompletableFuture<String> work = new CompletableFuture<>();
                    CompletableFuture<String> result = lock.callAsync(lease -> StoppableFuture.of(work, () -> {
                        work.cancel(true);
                        user.act();
                    }));
                    user.pass(1);
                    result.cancel(true);
                }),
                lock("LockLease.onRevokeRequested", (user, lock) -> {
                    LockLease lease = user.time.await(lock.acquireAsync());
                    lease.onRevokeRequested(request -> user.act());
                    lease.onRevokeRequested(request -> lease.closeAsync());
                    user.time.await(user.other.lock(NAME).requestRevocationAsync("a test"));
                }),
                new Row(
                        "FencingGate.run",
                        user -> user.expectOutcome(() -> FencingGate.create().run(1, user::act))),
                new Row(
                        "FencingGate.call",
                        user -> user.expectOutcome(() -> FencingGate.create().call(1, user::stage))),
                new Row("DistributedBarrier.run", user -> {
                    CompletableFuture<?> other =
                            barrier(user.other).enterAsync(LONG).thenCompose(arrival -> arrival.leaveAsync(LONG));
                    user.expectOutcome(() -> barrier(user.client).run(LONG, user::act));
                    user.expect("the other party leaves", other::isDone);
                    assertThat(other.isCompletedExceptionally()).isEqualTo(user.fault.fails() || user.closes());
                }),
                new Row("Arrival.onBroken", user -> {
                    CompletableFuture<Arrival> other = barrier(user.other).enterAsync(LONG);
                    Arrival own = user.time.await(barrier(user.client).enterAsync(LONG));
                    CompletableFuture<Boolean> next = new CompletableFuture<>();
                    own.onBroken(user::act);
                    own.onBroken(() -> next.complete(true));
                    user.time.await(other).close();
                    user.expect("the next listener is notified", next::isDone);
                }));
    }

    private static DistributedBarrier barrier(Quorate client) {
        return DistributedBarrier.of(client, NAME, 2);
    }

    private static Row lock(String method, BiConsumer<FaultyUser, DistributedLock> use) {
        return new Row(method, user -> {
            use.accept(user, user.client.lock(NAME));
            user.time.await(user.other.lock(NAME).acquireAsync()).close();
        });
    }

    private static List<Row> values() {
        return List.of(
                value(
                        "AtomicValue.updateAndGet",
                        (user, value) -> user.expectOutcome(() -> value.updateAndGet(user::returning))),
                value(
                        "AtomicValue.updateAndGetAsync",
                        (user, value) -> user.expectOutcome(value.updateAndGetAsync(user::returning))),
                value(
                        "Watcher.awaitAsync",
                        (user, value) ->
                                user.expectOutcome(user.owns(value.watch()).awaitAsync(state -> user.returning(true)))),
                value("Watcher.onChange", (user, value) -> {
                    user.owns(value.watch()).onChange(change -> user.act());
                    user.expectNextCall(() -> value.addAndGetAsync(1));
                }),
                codec(
                        "ValueCodec.of",
                        user -> ValueCodec.of(user::returning, bytes -> bytes),
                        value -> value.updateAndGetAsync(bytes -> bytes)),
                new Row("ValueCodec.of", user -> {
                    AtomicValue<Bytes> value =
                            user.client.atomicValue(NAME, ValueCodec.of(user::returning, bytes -> bytes), Bytes.EMPTY);
                    user.expectOutcome(
                            value.compareAndSetAsync(user.time.await(value.getVersionedAsync()), Bytes.EMPTY));
                }),
                codec(
                        "Quorate.atomicValue",
                        user -> ValueCodec.of(bytes -> bytes, user::returning),
                        AtomicValue::getAsync));
    }

    private static Row codec(
            String method,
            Function<FaultyUser, ValueCodec<Bytes>> codec,
            Function<AtomicValue<Bytes>, CompletableFuture<?>> use) {
        return new Row(method, user -> {
            user.time.await(user.other.atomicValue(NAME, ValueCodec.text(), "").updateAndGetAsync(old -> "a"));
            user.expectOutcome(use.apply(user.client.atomicValue(NAME, codec.apply(user), Bytes.EMPTY)));
        });
    }

    private static Row value(String method, BiConsumer<FaultyUser, DistributedAtomicLong> use) {
        return new Row(method, user -> use.accept(user, user.client.atomicLong(NAME)));
    }

    private static List<Row> configs() {
        return List.of(
                check("ConfigWatcher.builder", user -> ConfigWatcher.<ConfigEntries>builder(NAME, user::returning)),
                check(
                        "ConfigWatcher.Builder.validator",
                        user -> config().validator(value -> user.returning(List.of()))),
                check(
                        "ConfigWatcher.Builder.require",
                        user -> config().require(value -> user.returning(true), "a rule")),
                new Row(
                        "ConfigWatcher.onChange",
                        user -> follow(user, config(), watcher -> watcher.onChange(change -> user.act()))),
                new Row(
                        "ConfigWatcher.onRejection",
                        user -> follow(
                                user,
                                config().require(value -> false, "a rule"),
                                watcher -> watcher.onRejection(rejection -> user.act()))),
                new Row("ConfigWatcher.Builder.healthCheck", user -> {
                    user.owns(config().healthCheck(() -> user.returning(List.of()))
                            .start(user.client));
                    user.expectOutcome(rollOut(user, line -> {}));
                }),
                new Row("Rollout.onProgress", user -> {
                    config().start(user.other);
                    user.time.await(rollOut(user, line -> user.act()));
                }));
    }

    private static ConfigWatcher.Builder<ConfigEntries> config() {
        return ConfigWatcher.builder(NAME, ConfigCodec.raw());
    }

    private static Row check(String method, Function<FaultyUser, ConfigWatcher.Builder<?>> builder) {
        return new Row(method, user -> {
            ConfigWatcher<?> watcher = user.owns(builder.apply(user).start(user.client));
            publish(user, "1");
            assertThat(watcher.rejection().isPresent()).as("rejects").isEqualTo(user.fault.fails());
            assertThat(watcher.rejection().toString()).doesNotContain("getMessage");
            user.expectNextCall(() -> publish(user, "2"));
            assertThat(watcher.rejection()).isEmpty();
        });
    }

    private static void follow(FaultyUser user, ConfigWatcher.Builder<?> builder, Consumer<ConfigWatcher<?>> listen) {
        listen.accept(user.owns(builder.start(user.client)));
        publish(user, "1");
        user.expectNextCall(() -> publish(user, "2"));
    }

    private static void publish(FaultyUser user, String limit) {
        user.time.await(user.other
                .configPublisher(NAME)
                .publishAsync(ConfigUpdate.create().set("limit", limit).force()));
        user.pass(1);
    }

    private static CompletableFuture<?> rollOut(FaultyUser user, Consumer<String> progress) {
        publish(user, "1");
        Rollout plan = Rollout.inStages("1").bake(Duration.ofSeconds(2)).onProgress(progress);
        return user.other
                .configPublisher(NAME)
                .rollOutAsync(ConfigUpdate.create().set("limit", "2"), plan);
    }

    private static List<Row> calls() {
        return List.of(
                guarded("call", (user, it) -> user.expectOutcome(() -> it.call(user::stage))),
                guarded("callAsync", (user, it) -> user.expectOutcome(it.callAsync(user::stage))),
                guarded("run", (user, it) -> user.expectOutcome(() -> it.run(user::act))),
                predicate("ignoreException", (user, it) -> it.ignoreException(failure -> user.returning(false))),
                predicate("recordException", (user, it) -> it.recordException(failure -> user.returning(true))),
                new Row("CircuitBreakerOptions.Builder.recordResult", user -> {
                    CircuitBreaker breaker = breaker(
                            user, CircuitBreakerOptions.builder().recordResult(result -> user.returning(false)));
                    user.expectOutcome(() -> breaker.call(() -> "result"));
                    user.pass(1);
                    assertThat(breaker.tryAcquirePermission().isEmpty())
                            .as("is open")
                            .isEqualTo(user.fault.fails());
                }),
                new Row("CircuitBreaker.onChange", user -> {
                    CircuitBreaker breaker = breaker(user, CircuitBreakerOptions.builder());
                    breaker.onChange(change -> user.act());
                    breaker.transitionTo(CircuitBreaker.State.HALF_OPEN);
                    user.expectNextCall(() -> breaker.callAsync(UserCodeTable::failedCall));
                }),
                new Row("GuardedBackend.onChange", user -> {
                    try (GuardedBackend guard = GuardedBackend.around(
                            user.fixture.newBackend(),
                            GuardedBackendOptions.builder().build(),
                            user.time.ticker())) {
                        List<BreakerEvent> seen = new ArrayList<>();
                        guard.onChange(change -> user.act(), Runnable::run);
                        guard.onChange(seen::add, Runnable::run);
                        user.expect("the next listener is notified", () -> !seen.isEmpty());
                    }
                }),
                new Row(
                        "ServiceBalancer.call",
                        user -> user.expectOutcome(
                                () -> balancer(user, it -> it).call(user::returning))),
                new Row(
                        "ServiceBalancer.callAsync",
                        user -> user.expectOutcome(balancer(user, it -> it).callAsync(endpoint -> user.stage()))),
                new Row("ServiceBalancer.Builder.failureException", user -> {
                    ServiceBalancer balancer =
                            balancer(user, it -> it.failureException(failure -> user.returning(true)));
                    assertThat(balancer.callAsync(endpoint -> failedCall())).isCompletedExceptionally();
                }));
    }

    private static CompletableFuture<String> failedCall() {
        return CompletableFuture.failedFuture(new IOException("the call failed"));
    }

    private static Row guarded(String method, BiConsumer<FaultyUser, CircuitBreaker> call) {
        return new Row("CircuitBreaker." + method, user -> {
            CircuitBreaker breaker = breaker(user, CircuitBreakerOptions.builder());
            call.accept(user, breaker);
            user.pass(1);
            assertThat(breaker.tryAcquirePermission().isEmpty()).as("is open").isEqualTo(user.fault.fails());
        });
    }

    private static Row predicate(
            String method, BiFunction<FaultyUser, CircuitBreakerOptions.Builder, CircuitBreakerOptions.Builder> set) {
        return new Row("CircuitBreakerOptions.Builder." + method, user -> {
            CircuitBreaker breaker = breaker(user, set.apply(user, CircuitBreakerOptions.builder()));
            assertThat(breaker.<String, RuntimeException>call(() -> "result")).isEqualTo("result");
            assertThat(breaker.callAsync(UserCodeTable::failedCall)).isCompletedExceptionally();
            user.pass(1);
            assertThat(breaker.tryAcquirePermission()).isEmpty();
        });
    }

    private static CircuitBreaker breaker(FaultyUser user, CircuitBreakerOptions.Builder options) {
        CircuitBreaker breaker = user.client.circuitBreaker(NAME);
        breaker.reconfigure(
                options.consecutiveFailureThreshold(1).minimumNumberOfCalls(1).build());
        user.pass(1);
        return breaker;
    }

    private static ServiceBalancer balancer(FaultyUser user, UnaryOperator<ServiceBalancer.Builder> options) {
        ServiceRegistration.builder(NAME, new Endpoint("localhost", 8080))
                .drainTime(Duration.ZERO)
                .start(user.other);
        ServiceBalancer balancer =
                user.owns(options.apply(ServiceBalancer.builder(NAME)).start(user.client));
        user.pass(1);
        return balancer;
    }
}
