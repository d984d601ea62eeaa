package io.quorate.breaker;

import static io.quorate.internal.Printable.printable;
import static java.util.Objects.requireNonNull;

import io.quorate.BackendUnavailableException;
import io.quorate.Commit;
import io.quorate.CommitFailedException;
import io.quorate.CommitResult;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.QuorateException;
import io.quorate.Subscription;
import io.quorate.internal.EscapingLogger;
import io.quorate.recipe.Failures;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.SerialExecutor;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.Ticker;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Makes calls through a circuit breaker: each call reads the gate of the {@link Circuit} and counts in its bucket. */
final class SharedCircuitBreaker implements CircuitBreaker {

    private static final Logger log = EscapingLogger.of(SharedCircuitBreaker.class);

    /** The number of attempts to commit an override, which fail if the state changes at the same moment. */
    private static final int MAX_ATTEMPTS = 20;

    private static final String LOOK_FIRST = "check its state before you retry";

    private final String name;
    private final Key stateKey;
    private final RecipeContext context;
    private final SerialExecutor callbacks;
    private final List<Registration> listeners = new CopyOnWriteArrayList<>();
    private final Circuit circuit;

    /**
     * Creates a breaker that {@link #start()} connects to the shared state.
     *
     * @throws io.quorate.InvalidKeyException if the name breaks the grammar of keys
     */
    SharedCircuitBreaker(String name, RecipeContext context, CircuitBreakerOptions options, Ticker ticker) {
        Key root = BreakerEntries.rootOf(name);
        this.name = name;
        this.stateKey = BreakerEntries.stateKey(root);
        this.context = context;
        this.callbacks = new SerialExecutor(toString(), context.callbackExecutor());
        this.circuit = new Circuit(name, root, context, options, ticker, this::report);
    }

    void start() {
        circuit.start();
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public CircuitBreakerOptions options() {
        return circuit.options();
    }

    @Override
    public void reconfigure(CircuitBreakerOptions options) {
        circuit.reconfigure(options);
    }

    @Override
    public CircuitBreaker.View view() {
        return circuit.view();
    }

    // ---------------------------------------------------------------- calls

    @Override
    public <T extends @Nullable Object> T execute(Callable<T> call) throws Exception {
        Gate entered = circuit.gate();
        if (!entered.isPlain()) {
            return executeWithPermission(call, admit(entered));
        }
        boolean timed = circuit.isTimed(entered);
        long startNanos = timed ? circuit.awakeNanos() : 0;
        T result;
        try {
            result = call.call();
        } catch (Throwable failure) {
            count(entered, outcomeOf(failure), timed && isSlow(entered, startNanos));
            throw failure;
        }
        count(entered, outcomeOfResult(result), timed && isSlow(entered, startNanos));
        return result;
    }

    private boolean isSlow(Gate entered, long startNanos) {
        return circuit.awakeNanos() - startNanos >= entered.slowNanos();
    }

    private static <T extends @Nullable Object> T executeWithPermission(Callable<T> call, Call permission)
            throws Exception {
        T result;
        try {
            result = call.call();
        } catch (Throwable failure) {
            permission.onError(failure);
            throw failure;
        }
        permission.onResult(result);
        return result;
    }

    @Override
    public <T extends @Nullable Object> CompletableFuture<T> executeAsync(Supplier<? extends CompletionStage<T>> call) {
        CompletableFuture<T> outcome = new CompletableFuture<>();
        Call permission;
        try {
            permission = admit(circuit.gate());
        } catch (CircuitBreakerOpenException e) {
            outcome.completeExceptionally(e);
            return outcome;
        }
        try {
            call.get().whenComplete((result, failure) -> {
                if (failure == null) {
                    permission.onResult(result);
                    outcome.complete(result);
                } else {
                    permission.onError(Failures.cause(failure));
                    outcome.completeExceptionally(failure);
                }
            });
        } catch (Throwable failure) {
            permission.onError(failure);
            outcome.completeExceptionally(failure);
        }
        return outcome;
    }

    @Override
    public <T extends @Nullable Object> Supplier<T> decorateSupplier(Supplier<T> call) {
        return () -> {
            Call permission = admit(circuit.gate());
            T result;
            try {
                result = call.get();
            } catch (Throwable failure) {
                permission.onError(failure);
                throw failure;
            }
            permission.onResult(result);
            return result;
        };
    }

    @Override
    public Runnable decorateRunnable(Runnable call) {
        return () -> {
            Call permission = admit(circuit.gate());
            try {
                call.run();
            } catch (Throwable failure) {
                permission.onError(failure);
                throw failure;
            }
            permission.onSuccess();
        };
    }

    @Override
    public Optional<CircuitBreaker.Permission> tryAcquirePermission() {
        try {
            return Optional.of(admit(circuit.gate()));
        } catch (CircuitBreakerOpenException e) {
            return Optional.empty();
        }
    }

    @Override
    public CircuitBreaker.Permission acquirePermission() {
        return admit(circuit.gate());
    }

    /**
     * Permits a call.
     *
     * @throws CircuitBreakerOpenException if the breaker rejects it
     */
    private Call admit(Gate seen) {
        Gate entered = seen;
        if (entered.callDriven()) {
            circuit.poke(circuit.nanos());
            entered = circuit.gate();
        }
        Probe probe = null;
        if (entered.way() == Gate.Way.PROBE) {
            probe = circuit.takeProbe();
        }
        if (entered.way() == Gate.Way.REJECT || (entered.way() == Gate.Way.PROBE && probe == null)) {
            throw circuit.rejection(entered);
        }
        boolean timed = probe == null ? circuit.isTimed(entered) : entered.times();
        return new Call(this, entered, probe, timed, timed ? circuit.awakeNanos() : 0);
    }

    /** The outcome of a call, as the options judge it. */
    private enum Outcome {
        SUCCESS,
        FAILURE,
        IGNORED
    }

    private Outcome outcomeOf(Throwable failure) {
        CircuitBreakerOptions options = circuit.options();
        try {
            if (options.ignoredException().test(failure)) {
                return Outcome.IGNORED;
            }
            return options.failureException().test(failure) ? Outcome.FAILURE : Outcome.SUCCESS;
        } catch (Throwable e) {
            return thrown(e);
        }
    }

    @SuppressWarnings("NullAway") // A predicate must accept any result, null included.
    private Outcome outcomeOfResult(@Nullable Object result) {
        try {
            return circuit.options().failureResult().test(result) ? Outcome.FAILURE : Outcome.SUCCESS;
        } catch (Throwable e) {
            return thrown(e);
        }
    }

    private Outcome thrown(Throwable failure) {
        log.error("A predicate of {} threw; the call counts as a failure", this, failure);
        return Outcome.FAILURE;
    }

    /** Counts a call, unless the state has changed since the call began. */
    private void count(Gate entered, Outcome outcome, boolean slow) {
        Gate now = circuit.gate();
        if (now.way() == Gate.Way.PASS && entered.countsIn(now)) {
            int slowCalls = slow ? entered.timedOneIn() : 0;
            if (outcome == Outcome.SUCCESS) {
                now.bucket().succeeded(slowCalls);
            } else if (outcome == Outcome.FAILURE) {
                now.bucket().failed(slowCalls);
            }
        }
    }

    /** A call that the breaker has permitted. */
    private static final class Call implements CircuitBreaker.Permission {

        private static final AtomicIntegerFieldUpdater<Call> SETTLED =
                AtomicIntegerFieldUpdater.newUpdater(Call.class, "settled");

        private final SharedCircuitBreaker breaker;
        private final Gate entered;
        private final @Nullable Probe probe;
        private final boolean timed;
        private final long startNanos;

        @SuppressWarnings("UnusedVariable") // Through the updater.
        private volatile int settled;

        Call(SharedCircuitBreaker breaker, Gate entered, @Nullable Probe probe, boolean timed, long startNanos) {
            this.breaker = breaker;
            this.entered = entered;
            this.probe = probe;
            this.timed = timed;
            this.startNanos = startNanos;
        }

        void onResult(@Nullable Object result) {
            settle(breaker.outcomeOfResult(result));
        }

        @Override
        public void onSuccess() {
            settle(Outcome.SUCCESS);
        }

        @Override
        public void onError(Throwable failure) {
            settle(breaker.outcomeOf(failure));
        }

        @Override
        public void release() {
            settle(Outcome.IGNORED);
        }

        private void settle(Outcome outcome) {
            if (!SETTLED.compareAndSet(this, 0, 1) || entered.way() == Gate.Way.BYPASS) {
                return;
            }
            boolean slow = timed && breaker.isSlow(entered, startNanos);
            if (probe == null) {
                breaker.count(entered, outcome, slow);
            } else if (outcome == Outcome.IGNORED) {
                probe.release();
            } else if (outcome == Outcome.FAILURE || slow) {
                probe.failed();
            } else {
                probe.passed();
            }
        }
    }

    // ---------------------------------------------------------------- overrides

    @Override
    public CompletableFuture<Void> overrideAsync(ManualOverride override) {
        return context.onCallbackExecutor(changing(overriding(override)).thenAccept(done -> {}));
    }

    @Override
    public CompletableFuture<Void> clearOverrideAsync() {
        return context.onCallbackExecutor(
                changing(SharedCircuitBreaker::withoutOverride).thenAccept(done -> {}));
    }

    @Override
    public void override(ManualOverride override) throws InterruptedException {
        context.awaitChange("overriding " + this, LOOK_FIRST, () -> changing(overriding(override)));
    }

    @Override
    public void clearOverride() throws InterruptedException {
        context.awaitChange(
                "ending the override of " + this, LOOK_FIRST, () -> changing(SharedCircuitBreaker::withoutOverride));
    }

    private static UnaryOperator<Agreement> overriding(ManualOverride override) {
        return seen -> seen.overriddenBy(override);
    }

    private static Agreement withoutOverride(Agreement seen) {
        return seen.override() == null ? seen : seen.withoutOverride();
    }

    /** Changes the shared state. The future completes on the event loop. */
    private CompletableFuture<Optional<CommitResult>> changing(UnaryOperator<Agreement> change) {
        return context.call(session -> changed(session, change, 1));
    }

    private CompletableFuture<Optional<CommitResult>> changed(
            Session session, UnaryOperator<Agreement> change, int attempt) {
        CompletableFuture<Optional<CommitResult>> committed =
                session.get(stateKey, Read.LATEST).thenCompose(entry -> commit(session, entry.orElse(null), change));
        CompletableFuture<CompletableFuture<Optional<CommitResult>>> next = committed.handle((result, failure) -> {
            boolean isOutdated = failure != null && Failures.of(failure) instanceof CommitFailedException;
            return isOutdated && attempt < MAX_ATTEMPTS ? changed(session, change, attempt + 1) : committed;
        });
        return next.thenCompose(last -> last);
    }

    private CompletableFuture<Optional<CommitResult>> commit(
            Session session, @Nullable Entry entry, UnaryOperator<Agreement> change) {
        Agreement seen = entry == null ? Agreement.INITIAL : readable(entry);
        Agreement next = change.apply(seen);
        if (next.equals(seen)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        Commit commit = entry == null
                ? Commit.builder().create(stateKey, next.encode()).build()
                : Commit.builder().update(entry, next.encode()).build();
        return session.commit(commit).thenApply(Optional::of);
    }

    private Agreement readable(Entry entry) {
        try {
            return Agreement.decode(entry.value());
        } catch (IllegalArgumentException e) {
            QuorateException refusal = new BackendUnavailableException(
                    "this version does not understand the shared state of " + this + "; nothing was changed", e);
            throw refusal;
        }
    }

    // ---------------------------------------------------------------- listeners

    @Override
    public Subscription onChange(Consumer<CircuitBreaker.Change> listener) {
        requireNonNull(listener, "listener");
        Registration registered = new Registration(listener);
        listeners.add(registered);
        return () -> listeners.remove(registered);
    }

    private void report(CircuitBreaker.Change change) {
        if (context.isClosed()) {
            // Its callback executor takes no tasks.
            return;
        }
        if (change.from() != change.to()) {
            log.info(
                    "Circuit breaker '{}' is {} now, and was {}; {}",
                    name,
                    change.to(),
                    change.from(),
                    Circuit.reasonOf(change));
        }
        for (Registration registered : listeners) {
            callbacks.execute(() -> registered.listener.accept(change));
        }
    }

    /** One registration. The same listener may be registered twice, and each registration is closed by itself. */
    private static final class Registration {

        private final Consumer<CircuitBreaker.Change> listener;

        Registration(Consumer<CircuitBreaker.Change> listener) {
            this.listener = listener;
        }
    }

    @Override
    public String toString() {
        return printable("circuit breaker '" + name + "'");
    }
}
