package io.quorate.resilience4j;

import static java.util.Objects.requireNonNull;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreaker.State;
import io.quorate.breaker.CircuitBreaker.Authority;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import io.quorate.internal.EscapingLogger;
import io.quorate.recipe.RecipeContext;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Sets and clears the override of a breaker in the background, one change at a time. Safe for use by many threads.
 *
 * <p>A transition of Resilience4j applies at once and cannot fail, but an override needs the backend. So each change
 * comes with an unshared breaker in the new state, which decides until this instance sees the change.
 */
final class OverrideWriter {

    private static final Logger log = EscapingLogger.of(OverrideWriter.class);

    private static final String MANUAL = "set through Resilience4j";
    private static final String TIMED = "opened for a time through Resilience4j";
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
    private static final Duration CHECK_DELAY = Duration.ofMillis(10);
    private static final int CHECKS = 1_000;

    private final RecipeContext context;
    private final io.quorate.breaker.CircuitBreaker circuit;
    private final Runnable onShared;

    /** The newest change that is not shared yet. The thread that replaces {@code null} starts writing. */
    private final AtomicReference<@Nullable Change> pending = new AtomicReference<>();

    private record Change(
            CircuitBreaker unshared,
            Optional<ManualOverride> override,
            long startNanos,
            CompletableFuture<Boolean> shared) {}

    OverrideWriter(RecipeContext context, io.quorate.breaker.CircuitBreaker circuit, Runnable onShared) {
        this.context = context;
        this.circuit = circuit;
        this.onShared = onShared;
    }

    /** Returns whether only a manual transition ends a state. */
    static boolean isManual(State state) {
        return state == State.FORCED_OPEN || state == State.DISABLED || state == State.METRICS_ONLY;
    }

    /** Returns the state of Resilience4j for an override. */
    static State stateOf(ManualOverride override) {
        return override.reason().equals(TIMED)
                ? State.OPEN
                : State.valueOf(override.mode().name());
    }

    /** Returns the breaker that decides while a change is not shared yet. */
    @Nullable
    CircuitBreaker unshared() {
        Change change = pending.get();
        return change == null ? null : change.unshared();
    }

    /** Shares a {@linkplain #isManual manual} state. */
    void set(CircuitBreaker unshared) {
        ManualOverride.Mode mode =
                ManualOverride.Mode.valueOf(unshared.getState().name());
        submit(unshared, Optional.of(new ManualOverride(mode, MANUAL, OptionMapping.LONGEST)));
    }

    void openFor(CircuitBreaker unshared, Duration time) {
        submit(unshared, Optional.of(ManualOverride.forcedOpen(TIMED, time)));
    }

    /** Ends the override. Waits for that if possible, so that the caller's next calls count in the shared breaker. */
    void clear(CircuitBreaker unshared) {
        Change change = submit(unshared, Optional.empty());
        if (!isDetached()) {
            Waits.ifPossible(context, "ending the override of " + circuit, change.shared());
        }
    }

    private Change submit(CircuitBreaker unshared, Optional<ManualOverride> override) {
        if (isDetached()) {
            log.warn("The {} is {} only in this instance until the backend answers", circuit, unshared.getState());
        }
        Change change = new Change(unshared, override, context.ticker().nanos(), new CompletableFuture<>());
        Change superseded = pending.getAndSet(change);
        if (superseded == null) {
            write();
        } else {
            superseded.shared().complete(false);
        }
        return change;
    }

    private boolean isDetached() {
        return circuit.view().authority() == Authority.DETACHED;
    }

    private void write() {
        Change change = requireNonNull(pending.get());
        if (isDetached()) {
            later(RETRY_DELAY, this::write);
        } else if (change.override().isEmpty()) {
            if (change.unshared().getState() != State.CLOSED) {
                // The other instances would otherwise return to the closed state below the override.
                circuit.transitionTo(io.quorate.breaker.CircuitBreaker.State.OPEN);
            }
            follow(change, circuit.clearOverrideAsync());
        } else {
            ManualOverride override = change.override().get();
            long passedMillis = TimeUnit.NANOSECONDS.toMillis(context.ticker().nanos() - change.startNanos());
            Duration left = override.timeToLive().minusMillis(passedMillis);
            if (left.toMillis() > 0) {
                follow(change, circuit.overrideAsync(new ManualOverride(override.mode(), override.reason(), left)));
            } else {
                finish(change);
            }
        }
    }

    private void follow(Change change, CompletableFuture<Void> commit) {
        commit.whenComplete((done, failure) -> {
            if (failure == null) {
                finishWhenVisible(change, CHECKS);
            } else {
                log.warn("A manual transition of the {} is not shared yet: {}", circuit, failure.getMessage());
                later(RETRY_DELAY, this::write);
            }
        });
    }

    /** The checks are limited, because another client may replace the change before this instance sees it. */
    private void finishWhenVisible(Change change, int checksLeft) {
        Optional<State> seen = circuit.view().override().map(OverrideWriter::stateOf);
        if (checksLeft == 0 || seen.equals(change.override().map(OverrideWriter::stateOf))) {
            finish(change);
        } else {
            later(CHECK_DELAY, () -> finishWhenVisible(change, checksLeft - 1));
        }
    }

    private void finish(Change change) {
        if (change.override().isEmpty() && change.equals(pending.get())) {
            circuit.transitionTo(io.quorate.breaker.CircuitBreaker.State.valueOf(
                    change.unshared().getState().name()));
        }
        if (pending.compareAndSet(change, null)) {
            change.shared().complete(true);
            context.callbackExecutor().execute(onShared);
        } else {
            write();
        }
    }

    private void later(Duration delay, Runnable task) {
        if (!context.isClosed()) {
            context.schedule(delay, task);
        }
    }
}
