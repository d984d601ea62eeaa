package io.quorate.breaker;

import static io.quorate.internal.Printable.printable;
import static java.util.Objects.requireNonNull;

import io.quorate.Key;
import io.quorate.Subscription;
import io.quorate.internal.EscapingLogger;
import io.quorate.internal.UserCode;
import io.quorate.recipe.Failures;
import io.quorate.recipe.RecipeContext;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Makes calls through a circuit breaker: each call reads the gate of the {@link Circuit} and counts in its window.
 *
 * <p>A breaker is not a {@link io.quorate.recipe.Recipe}, because it never closes: it protects calls after its client
 * has gone.
 */
final class SharedCircuitBreaker implements CircuitBreaker {

    private static final Logger log = EscapingLogger.of(SharedCircuitBreaker.class);

    private final String name;
    private final RecipeContext context;
    private final BreakerRegistry registry;
    private final BreakerWatch watch;
    private final CircuitBreakerOptions firstOptions;
    private final Circuit circuit;

    SharedCircuitBreaker(String name, Key root, BreakerRegistry registry, CircuitBreakerOptions options) {
        this.name = name;
        this.registry = registry;
        this.watch = registry.watch();
        this.context = watch.context();
        this.firstOptions = options;
        this.circuit = new Circuit(name, root, watch, options, () -> registry.keep(this));
    }

    Circuit circuit() {
        return circuit;
    }

    CircuitBreakerOptions firstOptions() {
        return firstOptions;
    }

    long awakeNanos() {
        return watch.awakeNanos();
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
        return registry.keepDuring(circuit.onChange(listener), this);
    }

    @Override
    public State state() {
        return circuit.state();
    }

    @Override
    public void transitionTo(State state) {
        circuit.transitionTo(requireNonNull(state, "state"));
    }

    // ---------------------------------------------------------------- calls

    @Override
    public <T extends @Nullable Object> T execute(Callable<T> call) throws Exception {
        Gate entered = circuit.gate();
        if (!entered.isPlain()) {
            return executeWithPermission(call, admit());
        }
        CallWindow.Timing timing = startTiming(entered);
        T result;
        try {
            result = call.call();
        } catch (Throwable failure) {
            end(entered, outcomeOf(failure), timing);
            throw failure;
        }
        end(entered, outcomeOfResult(result), timing);
        return result;
    }

    private CallWindow.@Nullable Timing startTiming(Gate entered) {
        return entered.times() && registry.sampler().picks(entered.timedOneIn())
                ? entered.window().start(awakeNanos())
                : null;
    }

    private boolean isSlow(Gate entered, long startNanos) {
        return awakeNanos() - startNanos >= entered.slowNanos();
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
            permission = admit();
        } catch (CircuitBreakerOpenException e) {
            outcome.completeExceptionally(e);
            return outcome;
        }
        try {
            call.get().handle((result, failure) -> {
                if (failure == null) {
                    permission.onResult(result);
                    outcome.complete(result);
                } else {
                    permission.onError(Failures.cause(failure));
                    outcome.completeExceptionally(UserCode.readable(failure));
                }
                return true;
            });
        } catch (Throwable failure) {
            permission.onError(failure);
            outcome.completeExceptionally(UserCode.readable(failure));
        }
        if (!permission.isSettled()) {
            outcome.whenComplete((result, failure) -> permission.onAbandoned(failure));
        }
        return outcome;
    }

    @Override
    public <T extends @Nullable Object> Supplier<T> decorateSupplier(Supplier<T> call) {
        requireNonNull(call, "call");
        return () -> {
            Call permission = admit();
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
            Call permission = admit();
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
        return Optional.ofNullable(tryAdmit(circuit.gateForCall()));
    }

    @Override
    public CircuitBreaker.Permission acquirePermission() {
        return admit();
    }

    /**
     * Permits a call.
     *
     * @throws CircuitBreakerOpenException if the breaker rejects it
     */
    private Call admit() {
        Gate entered = circuit.gateForCall();
        Call call = tryAdmit(entered);
        if (call != null) {
            return call;
        }
        ManualOverride override = entered.override();
        throw new CircuitBreakerOpenException(
                name,
                entered.state(),
                entered.authority(),
                entered.epoch(),
                override == null ? null : override.reason(),
                circuit.retryAfter(entered));
    }

    private @Nullable Call tryAdmit(Gate entered) {
        if (entered.isClosed()) {
            return new Call(this, entered, startTiming(entered), null);
        }
        Trial.Probe probe = entered.way() == Gate.Way.PROBE ? circuit.takeProbe(entered) : null;
        if (probe == null) {
            circuit.countRejection();
            return null;
        }
        return new Call(this, entered, null, probe);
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
            if (options.ignoreException().test(failure)) {
                return Outcome.IGNORED;
            }
            return options.recordException().test(failure) ? Outcome.FAILURE : Outcome.SUCCESS;
        } catch (Throwable e) {
            return thrown(e);
        }
    }

    @SuppressWarnings("NullAway") // A predicate must accept any result, null included.
    private Outcome outcomeOfResult(@Nullable Object result) {
        try {
            return circuit.options().recordResult().test(result) ? Outcome.FAILURE : Outcome.SUCCESS;
        } catch (Throwable e) {
            return thrown(e);
        }
    }

    private Outcome thrown(Throwable failure) {
        log.error("A predicate of {} threw; the call counts as a failure", this, failure);
        return Outcome.FAILURE;
    }

    private void end(Gate entered, Outcome outcome, CallWindow.@Nullable Timing timing) {
        boolean isSlow = false;
        if (timing != null && entered.window().stop(timing) && outcome != Outcome.IGNORED) {
            isSlow = isSlow(entered, timing.startNanos);
            entered.window().addSpeed(isSlow, entered.timedOneIn());
        }
        if (outcome != Outcome.IGNORED) {
            count(entered, outcome == Outcome.FAILURE, isSlow);
        }
    }

    /** Counts the outcome of a call that is no probe, unless the state has changed since the call began. */
    void count(Gate entered, boolean hasFailed, boolean isSlow) {
        Gate now = circuit.gateForCall();
        if (now.way() == Gate.Way.PASS && entered.countsIn(now)) {
            now.window().addOutcome(hasFailed);
            if (hasFailed || isSlow || now.window().lacksCalls()) {
                circuit.judge(now);
            }
        }
    }

    /** A call that the breaker has permitted. */
    private static final class Call implements CircuitBreaker.Permission {

        private static final AtomicIntegerFieldUpdater<Call> SETTLED =
                AtomicIntegerFieldUpdater.newUpdater(Call.class, "settled");

        private final SharedCircuitBreaker breaker;
        private final Gate entered;
        private final CallWindow.@Nullable Timing timing;
        private final Trial.@Nullable Probe probe;
        private final long probeStartNanos;

        @SuppressWarnings("UnusedVariable") // Through the updater.
        private volatile int settled;

        Call(
                SharedCircuitBreaker breaker,
                Gate entered,
                CallWindow.@Nullable Timing timing,
                Trial.@Nullable Probe probe) {
            this.breaker = breaker;
            this.entered = entered;
            this.timing = timing;
            this.probe = probe;
            this.probeStartNanos = probe == null ? 0 : breaker.awakeNanos();
        }

        boolean isSettled() {
            return settled != 0;
        }

        /** Counts the call if its caller has completed the future first, as a timeout or a cancellation does. */
        void onAbandoned(@Nullable Throwable failure) {
            if (!isSettled()) {
                onError(failure == null ? new CancellationException("the caller has stopped waiting") : failure);
            }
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
            if (probe == null) {
                breaker.end(entered, outcome, timing);
            } else if (outcome == Outcome.IGNORED) {
                breaker.circuit.releaseProbe(probe);
            } else {
                boolean isSlow = breaker.isSlow(entered, probeStartNanos);
                breaker.circuit.endProbe(probe, entered, outcome == Outcome.FAILURE, isSlow);
            }
        }
    }

    // ---------------------------------------------------------------- overrides

    @Override
    public CompletableFuture<Void> overrideAsync(ManualOverride override) {
        return new Overrides(context, name).setAsync(override);
    }

    @Override
    public CompletableFuture<Void> clearOverrideAsync() {
        return new Overrides(context, name).clearAsync();
    }

    @Override
    public void override(ManualOverride override) throws InterruptedException {
        new Overrides(context, name).set(override);
    }

    @Override
    public void clearOverride() throws InterruptedException {
        new Overrides(context, name).clear();
    }

    @Override
    public String toString() {
        return printable("circuit breaker '" + name + "'");
    }
}
