package io.quorate.config.internal.publishing;

import static io.quorate.internal.Printable.printable;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.anyOf;

import io.quorate.OutcomeUnknownException;
import io.quorate.TimeoutExceededException;
import io.quorate.config.ConfigCheck;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.InvalidConfigException;
import io.quorate.config.Rollout;
import io.quorate.config.RolloutPlan;
import io.quorate.config.UpdateParts;
import io.quorate.config.internal.storage.ConfigKeys;
import io.quorate.config.internal.storage.ConfigStore;
import io.quorate.config.internal.storage.ConfigTree;
import io.quorate.config.internal.storage.InstanceEntry;
import io.quorate.config.internal.storage.PublisherCall;
import io.quorate.config.internal.watching.CheckExecutor;
import io.quorate.internal.Durations;
import io.quorate.recipe.CallInterceptor.Effect;
import io.quorate.recipe.CallbackExecutor;
import io.quorate.recipe.Listeners;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.SerialExecutor;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The implementation of a publisher. It runs each operation on the client's current session, limits the time of
 * blocking calls, and completes futures on the callback executor. {@link Publish} and {@link RolloutRun} do the work.
 * Immutable.
 */
public final class StoredPublisher implements ConfigPublisher {

    private final RecipeContext context;
    private final String name;
    private final ConfigKeys keys;

    public StoredPublisher(RecipeContext context, String name) {
        this.context = context;
        this.name = name;
        this.keys = ConfigKeys.of(context, name);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public CompletableFuture<Content> readAsync() {
        return later(Effect.READ, "reading", (store, call) -> readCurrent(store));
    }

    @Override
    public Content read() throws InterruptedException {
        return await(Effect.READ, "reading", Duration.ZERO, (store, call) -> readCurrent(store));
    }

    private static CompletableFuture<Content> readCurrent(ConfigStore store) {
        return store.read(tree -> store.content(tree, tree.head().published()));
    }

    @Override
    public CompletableFuture<Publication> publishAsync(ConfigUpdate update) {
        PublishRequest request = PublishRequest.of(update);
        return later(Effect.CHANGE, "publishing", (store, call) -> new Publish(store, request, call).begin());
    }

    @Override
    public Publication publish(ConfigUpdate update) throws InterruptedException {
        PublishRequest request = PublishRequest.of(update);
        return await(
                Effect.CHANGE,
                "publishing",
                extraTime(update),
                (store, call) -> new Publish(store, request, call).begin());
    }

    @Override
    public CompletableFuture<ConfigCheck> checkAsync(ConfigUpdate update) {
        PublishRequest request = PublishRequest.of(update);
        return later(Effect.READ, "checking", (store, call) -> new Publish(store, request, call).checkOnly());
    }

    @Override
    public ConfigCheck check(ConfigUpdate update) throws InterruptedException {
        PublishRequest request = PublishRequest.of(update);
        return await(
                Effect.READ,
                "checking",
                extraTime(update),
                (store, call) -> new Publish(store, request, call).checkOnly());
    }

    private static Duration extraTime(ConfigUpdate update) {
        return UpdateParts.of(update).checkTimeout().orElse(Duration.ZERO);
    }

    @Override
    public CompletableFuture<Publication> rollOutAsync(ConfigUpdate update, Rollout plan) {
        // The future must also complete if the executor takes no tasks, as after the client is closed.
        Executor callbacks = new SerialExecutor(
                toString(), task -> CallbackExecutor.complete(context.callbackExecutor()::executeNow, task));
        CompletableFuture<Publication> rollout = begin(Effect.CHANGE, "rolling out", rollOut(update, plan, callbacks));
        // The result follows the last line of progress.
        return context.onCallbackExecutor(rollout, rollout.whenCompleteAsync((done, failure) -> {}, callbacks));
    }

    @Override
    public Publication rollOut(ConfigUpdate update, Rollout plan) throws InterruptedException {
        // This thread calls the listener, so that the last line of progress comes before the result.
        Queue<Runnable> lines = new ConcurrentLinkedQueue<>();
        AtomicReference<CompletableFuture<Boolean>> wake = new AtomicReference<>(new CompletableFuture<>());
        Operation<Publication> operation = rollOut(update, plan, line -> {
            lines.add(line);
            requireNonNull(wake.get()).complete(true);
        });
        requireMayBlock();
        CompletableFuture<Publication> rollout = begin(Effect.CHANGE, "rolling out", operation);
        rollout.whenComplete((done, failure) -> requireNonNull(wake.get()).complete(true));
        try {
            while (true) {
                CompletableFuture<Boolean> next = new CompletableFuture<>();
                // Set the wake-up first, then read isDone, then drain. This order misses neither a line nor the end.
                wake.set(next);
                boolean isDone = rollout.isDone();
                Stream.generate(lines::poll).takeWhile(Objects::nonNull).forEach(Runnable::run);
                if (isDone) {
                    return context.awaitForever(() -> rollout);
                }
                context.awaitForever(() -> next);
            }
        } finally {
            rollout.cancel(false);
        }
    }

    private Operation<Publication> rollOut(ConfigUpdate update, Rollout rollout, Executor listenerThread) {
        PublishRequest request = PublishRequest.of(update);
        if (UpdateParts.of(update).isForced() || request.canary().isPresent()) {
            throw new IllegalArgumentException("a rollout checks each stage and chooses its own instances;"
                    + " give it an update that is neither forced nor a canary");
        }
        Listeners<String> progress = new Listeners<>("the rollout of configuration '" + name + "'", listenerThread);
        RolloutPlan plan = RolloutPlan.of(rollout);
        progress.add(plan.progress());
        return (store, call) ->
                new RolloutRun(store, update, plan, call, line -> progress.notify(printable(line))).begin();
    }

    @Override
    public CompletableFuture<Boolean> withdrawCanaryAsync() {
        return later(Effect.CHANGE, "withdrawing the canary of", StoredPublisher::withdrawal);
    }

    @Override
    public boolean withdrawCanary() throws InterruptedException {
        return await(Effect.CHANGE, "withdrawing the canary of", Duration.ZERO, StoredPublisher::withdrawal);
    }

    private static CompletableFuture<Boolean> withdrawal(ConfigStore store, PublisherCall call) {
        return call.inTurn(store, turn -> store.withdrawCanary(call));
    }

    @Override
    public CompletableFuture<Boolean> deleteAsync() {
        return later(Effect.CHANGE, "deleting", deletion(false));
    }

    @Override
    public boolean delete() throws InterruptedException {
        return await(Effect.CHANGE, "deleting", Duration.ZERO, deletion(false));
    }

    @Override
    public CompletableFuture<Boolean> forceDeleteAsync() {
        return later(Effect.CHANGE, "deleting", deletion(true));
    }

    @Override
    public boolean forceDelete() throws InterruptedException {
        return await(Effect.CHANGE, "deleting", Duration.ZERO, deletion(true));
    }

    private Operation<Boolean> deletion(boolean evenIfWatched) {
        return (store, call) -> call.inTurn(
                store,
                turn -> store.instances().thenCompose(instances -> {
                    if (!evenIfWatched && !instances.isEmpty()) {
                        throw new InvalidConfigException("configuration '" + name + "' is in use by "
                                + instances.stream()
                                        .map(entry -> entry.instance().owner())
                                        .toList()
                                + ", which would restart without it; stop them, or force the deletion");
                    }
                    return store.delete(call);
                }));
    }

    @Override
    public CompletableFuture<List<Revision>> historyAsync() {
        return later(Effect.READ, "reading the history of", (store, call) -> store.read(store::history));
    }

    @Override
    public List<Revision> history() throws InterruptedException {
        return await(Effect.READ, "reading the history of", Duration.ZERO, (store, call) -> store.read(store::history));
    }

    @Override
    public CompletableFuture<Difference> diffAsync(long from, long to) {
        return later(Effect.READ, "comparing revisions of", comparison(from, to));
    }

    @Override
    public Difference diff(long from, long to) throws InterruptedException {
        return await(Effect.READ, "comparing revisions of", Duration.ZERO, comparison(from, to));
    }

    private static Operation<Difference> comparison(long from, long to) {
        return (store, call) ->
                store.read(tree -> store.content(tree, from).thenCombine(store.content(tree, to), Difference::new));
    }

    @Override
    public CompletableFuture<Status> statusAsync() {
        return later(Effect.READ, "reading the status of", (store, call) -> readStatus(store));
    }

    @Override
    public Status status() throws InterruptedException {
        return await(Effect.READ, "reading the status of", Duration.ZERO, (store, call) -> readStatus(store));
    }

    private static CompletableFuture<Status> readStatus(ConfigStore store) {
        CompletableFuture<List<InstanceEntry>> instances = store.instances();
        return store.tree()
                .thenApply(ConfigTree::head)
                .thenCombine(
                        instances,
                        (head, entries) -> new Status(
                                head.published(),
                                entries.stream().map(InstanceEntry::instance).toList(),
                                head.canary()));
    }

    @Override
    public String toString() {
        return printable("publisher of configuration '" + name + "'");
    }

    /** The work of a call on one session. It begins again on the next session if it has had no effect. */
    private interface Operation<R> {
        CompletableFuture<R> begin(ConfigStore store, PublisherCall call);
    }

    private <R> CompletableFuture<R> run(PublisherCall call, Operation<R> operation) {
        CompletableFuture<R> result =
                context.call(session -> operation.begin(new ConfigStore(context, session, name, keys), call));
        result.whenComplete((value, failure) -> call.end());
        return result;
    }

    private <R> CompletableFuture<R> later(Effect effect, String verb, Operation<R> operation) {
        return context.onCallbackExecutor(begin(effect, verb, operation));
    }

    private <R> CompletableFuture<R> begin(Effect effect, String verb, Operation<R> operation) {
        return context.interceptor().callAsync(effect, describe(verb), () -> run(new PublisherCall(), operation));
    }

    private String describe(String verb) {
        return verb + " configuration '" + name + "'";
    }

    private <R> R await(Effect effect, String verb, Duration extra, Operation<R> operation)
            throws InterruptedException {
        String what = describe(verb);
        return context.interceptor().call(effect, what, () -> await(what, extra, operation));
    }

    private <R> R await(String what, Duration extra, Operation<R> operation) throws InterruptedException {
        PublisherCall call = new PublisherCall();
        Duration timeout = Durations.capped(context.operationTimeout()).plus(extra);
        long begun = context.ticker().nanos();
        call.endsWithin(() -> timeout.minusNanos(context.ticker().nanos() - begun));
        Supplier<RuntimeException> onTimeout = () -> {
            String reason = call.isQueued()
                    ? "the backend did not answer, or earlier changes of this client took too long"
                    : "the backend did not answer";
            TimeoutExceededException late = new TimeoutExceededException(what, timeout, reason);
            // Ending the call stops further commits, and returns whether an earlier one may have happened.
            return call.end()
                    ? new OutcomeUnknownException(
                            what + " was not confirmed within " + Durations.format(timeout)
                                    + ". It may have happened, or may happen"
                                    + " until the next change, which it cannot overwrite; publish what you want",
                            late)
                    : late;
        };
        Optional<CheckExecutor> checks = CheckExecutor.heldUpByThisThread(context, name);
        if (checks.isEmpty()) {
            return context.await(timeout, () -> run(call, operation), onTimeout);
        }
        requireMayBlock();
        return awaitInListener(run(call, operation), checks.get(), timeout, onTimeout);
    }

    /** Waits for a result, and meanwhile runs the checks of the watcher whose listener is the caller. */
    private <R> R awaitInListener(
            CompletableFuture<R> result, CheckExecutor checks, Duration timeout, Supplier<RuntimeException> onTimeout)
            throws InterruptedException {
        long start = context.ticker().nanos();
        try {
            while (!result.isDone()) {
                CompletableFuture<Boolean> next = checks.runPending();
                Duration left = timeout.minusNanos(context.ticker().nanos() - start);
                context.await(left.isNegative() ? Duration.ZERO : left, () -> anyOf(result, next), onTimeout);
            }
            return context.awaitForever(() -> result);
        } finally {
            result.cancel(false);
        }
    }

    /** Throws as a blocking call does before it begins its operation. */
    private void requireMayBlock() throws InterruptedException {
        context.ensureNotInEventLoop();
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
    }
}
