package io.quorate.breaker;

import static io.quorate.internal.Printable.printable;
import static java.util.Objects.requireNonNull;

import io.quorate.BackendUnavailableException;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.Subscription;
import io.quorate.internal.EscapingLogger;
import io.quorate.recipe.Failures;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.Update;
import io.quorate.spi.Ticker;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Makes calls through a circuit breaker: each call reads the gate of the {@link Circuit} and counts in its bucket.
 *
 * <p>A breaker is not a {@link io.quorate.recipe.Recipe}, because it never closes: it protects calls after its client
 * has gone.
 */
final class SharedCircuitBreaker implements CircuitBreaker {

    private static final Logger log = EscapingLogger.of(SharedCircuitBreaker.class);

    private static final String ADVICE = "check its state before you retry";

    private final String name;
    private final Key stateKey;
    private final RecipeContext context;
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
        this.circuit = new Circuit(name, root, context, options, ticker);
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
        circuit.reconfigure(requireNonNull(options, "options"));
    }

    @Override
    public CircuitBreaker.View view() {
        return circuit.view();
    }

    @Override
    public Subscription onChange(Consumer<? super CircuitBreaker.Change> listener) {
        requireNonNull(listener, "listener");
        context.ensureNotClosed();
        return circuit.onChange(listener);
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
        requireNonNull(call, "call");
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
        requireNonNull(call, "call");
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
        requireNonNull(call, "call");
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
        return context.onCallbackExecutor(update(overriding(override)).thenAccept(done -> {}));
    }

    @Override
    public CompletableFuture<Void> clearOverrideAsync() {
        return context.onCallbackExecutor(update(SharedState::withoutOverride).thenAccept(done -> {}));
    }

    @Override
    public void override(ManualOverride override) throws InterruptedException {
        UnaryOperator<SharedState> change = overriding(override);
        context.awaitChange("overriding " + this, ADVICE, () -> update(change));
    }

    @Override
    public void clearOverride() throws InterruptedException {
        context.awaitChange("ending the override of " + this, ADVICE, () -> update(SharedState::withoutOverride));
    }

    private static UnaryOperator<SharedState> overriding(ManualOverride override) {
        requireNonNull(override, "override");
        return seen -> seen.overriddenBy(override);
    }

    /** Changes the shared state. The future completes with the new one, on the event loop. */
    private CompletableFuture<SharedState> update(UnaryOperator<SharedState> change) {
        return Update.run(context, stateKey, entry -> {
            SharedState seen = entry.map(this::decode).orElse(SharedState.INITIAL);
            SharedState next = change.apply(seen);
            return next.equals(seen) ? Update.keep(seen) : Update.put(next.encode(), next);
        });
    }

    private SharedState decode(Entry entry) {
        try {
            return SharedState.decode(entry.value());
        } catch (IllegalArgumentException e) {
            throw new BackendUnavailableException(
                    "this version does not understand the shared state of " + this + "; nothing was changed", e);
        }
    }

    @Override
    public String toString() {
        return printable("circuit breaker '" + name + "'");
    }
}
