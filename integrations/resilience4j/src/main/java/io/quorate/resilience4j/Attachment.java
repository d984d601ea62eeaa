package io.quorate.resilience4j;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreaker.State;
import io.github.resilience4j.circuitbreaker.CircuitBreaker.StateTransition;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.circuitbreaker.event.CircuitBreakerEvent;
import io.github.resilience4j.circuitbreaker.event.CircuitBreakerOnErrorEvent;
import io.github.resilience4j.circuitbreaker.event.CircuitBreakerOnResetEvent;
import io.github.resilience4j.circuitbreaker.event.CircuitBreakerOnStateTransitionEvent;
import io.github.resilience4j.circuitbreaker.event.CircuitBreakerOnSuccessEvent;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import io.quorate.breaker.internal.sharing.Sharing;
import io.quorate.recipe.RecipeContext;
import io.quorate.recipe.SerialExecutor;
import io.quorate.spi.Ticker;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Connects one Resilience4j breaker to its {@link Sharing}, which coordinates it with the other instances. It reports
 * the breaker's calls and transitions, and applies two things in return: the <i>delay</i>, which extends the open state
 * after a failed trial, and an operator's <i>override</i>, which forces a state.
 *
 * <p>Events arrive on the application's threads, concurrently with {@link #refresh}. After {@link #start}, overrides
 * are applied on a serial executor.
 */
final class Attachment implements Sharing.Breaker {

    private final CircuitBreaker breaker;
    private final CircuitBreakerConfig config;
    private final Ticker ticker;
    private final Executor callbacks;
    private final Sharing sharing;

    private volatile OpenWait wait;
    private volatile boolean isStarted;

    /** Resilience4j's argument for the interval function, which it does not reveal. Guarded by this. */
    private int attempts;

    // The thread that changes the wait, and the state that it replaced by mistake. Refreshes run one at a time.
    private volatile @Nullable Thread changingWait;
    private @Nullable State replaced;

    // The override as last applied, and the state for its end. One thread at a time writes them.
    private volatile Optional<ManualOverride> override = Optional.empty();
    private volatile State afterOverride = State.CLOSED;

    Attachment(RecipeContext context, CircuitBreaker breaker) {
        this.breaker = breaker;
        this.config = breaker.getCircuitBreakerConfig();
        this.ticker = context.ticker();
        this.callbacks = new SerialExecutor("a circuit breaker", context.callbackExecutor());
        this.wait = new OpenWait(config, 0, false, ticker.nanos());
        this.sharing = Sharing.start(context, breaker.getName().isEmpty() ? "(unnamed)" : breaker.getName(), this);
    }

    /** Applies the override on the caller's thread, so that the first call obeys it. */
    void start() {
        breaker.getEventPublisher().onEvent(this::onEvent);
        onTransition(State.CLOSED, breaker.getState());
        applyOverride();
        isStarted = true;
        refreshOverride();
    }

    /** Gives the breaker its own wait and state back. The consumer stays, because Resilience4j cannot remove it. */
    void close() {
        sharing.close();
    }

    // ---------------------------------------------------------------- from the breaker

    private void onEvent(CircuitBreakerEvent event) {
        switch (event) {
            case CircuitBreakerOnStateTransitionEvent change -> {
                StateTransition transition = change.getStateTransition();
                if (Thread.currentThread().equals(changingWait) && transition.getToState() == State.OPEN) {
                    replaced = transition.getFromState();
                }
                onTransition(transition.getFromState(), transition.getToState());
                if (isStarted) {
                    refreshOverride();
                }
            }
            case CircuitBreakerOnSuccessEvent success ->
                sharing.onOutcome(success.getElapsedDuration().compareTo(config.getSlowCallDurationThreshold()) > 0);
            case CircuitBreakerOnErrorEvent _ -> sharing.onOutcome(true);
            case CircuitBreakerOnResetEvent _ -> onTransition(State.CLOSED, State.CLOSED);
            default -> sharing.onCall();
        }
    }

    private synchronized void onTransition(State from, State to) {
        attempts = switch (to) {
            case OPEN, FORCED_OPEN -> attempts + 1;
            case HALF_OPEN -> attempts;
            default -> 0;
        };
        // Events of several threads can overtake each other. The event of the present state counts.
        if (to != breaker.getState()) {
            return;
        }
        boolean isFailedTrial = from == State.HALF_OPEN && to == State.OPEN && hasFailed();
        wait = new OpenWait(config, attempts, isFailedTrial, ticker.nanos());
        sharing.onState(
                switch (to) {
                    case OPEN -> io.quorate.breaker.CircuitBreaker.State.OPEN;
                    case HALF_OPEN -> io.quorate.breaker.CircuitBreaker.State.HALF_OPEN;
                    default -> io.quorate.breaker.CircuitBreaker.State.CLOSED;
                });
    }

    /** Tells a failed trial from a manual transition, which may have any wait. An open breaker keeps the metrics. */
    private boolean hasFailed() {
        CircuitBreaker.Metrics metrics = breaker.getMetrics();
        return metrics.getFailureRate() >= config.getFailureRateThreshold()
                || metrics.getSlowCallRate() >= config.getSlowCallRateThreshold();
    }

    @Override
    public Duration waitInOpenState() {
        return wait.length();
    }

    // ---------------------------------------------------------------- to the breaker

    @Override
    public void refresh() {
        if (isStarted) {
            refreshWait();
            refreshOverride();
        }
    }

    /** A transition from open to open publishes no event, and keeps the attempts and the metrics. */
    private void refreshWait() {
        OpenWait seen = wait;
        // Null if the wait is right as it is. Otherwise the OpenWait records that the breaker gets the new one.
        Duration left = seen.changeFor(sharing.trialDelay(), ticker.nanos());
        if (left == null || !seen.equals(wait) || breaker.getState() != State.OPEN) {
            return;
        }
        changingWait = Thread.currentThread();
        try {
            breaker.transitionToOpenStateFor(left);
        } finally {
            changingWait = null;
        }
        // Resilience4j has no conditional transition. If another one came between the check and ours, restore it.
        State lost = replaced;
        replaced = null;
        if (lost != null) {
            transitionTo(lost);
        }
    }

    /** The transition runs the user's event consumers, which may block. */
    private void refreshOverride() {
        if (!obeys(sharing.override())) {
            callbacks.execute(this::applyOverride);
        }
    }

    /**
     * A transition that races with an override can replace its state, so the override is applied again. Another manual
     * state stays, because only a person sets it. It is the way out without the backend.
     */
    private boolean obeys(Optional<ManualOverride> current) {
        return current.equals(override) && (current.isEmpty() || isManual(breaker.getState()));
    }

    private static boolean isManual(State state) {
        return state == State.FORCED_OPEN || state == State.DISABLED || state == State.METRICS_ONLY;
    }

    private void applyOverride() {
        Optional<ManualOverride> next = sharing.override();
        if (obeys(next)) {
            return;
        }
        State state = breaker.getState();
        // At its end, an override restores the manual state that it found, or else closes the breaker. It does so only
        // if the breaker is still in the state that the override has forced.
        boolean isOverridden = override.isPresent() && state == stateOf(override.get());
        if (!isOverridden && !next.equals(override)) {
            afterOverride = isManual(state) ? state : State.CLOSED;
        }
        override = next;
        if (next.isPresent() || isOverridden) {
            transitionTo(next.map(Attachment::stateOf).orElse(afterOverride));
        }
        // A concurrent refresh has compared with the old value of the field, and may have missed a change.
        if (isStarted) {
            refreshOverride();
        }
    }

    private static State stateOf(ManualOverride override) {
        return switch (override.mode()) {
            case FORCED_OPEN -> State.FORCED_OPEN;
            case DISABLED -> State.DISABLED;
            case METRICS_ONLY -> State.METRICS_ONLY;
        };
    }

    private void transitionTo(State state) {
        switch (state) {
            case CLOSED -> breaker.transitionToClosedState();
            case OPEN -> breaker.transitionToOpenState();
            case HALF_OPEN -> breaker.transitionToHalfOpenState();
            case FORCED_OPEN -> breaker.transitionToForcedOpenState();
            case DISABLED -> breaker.transitionToDisabledState();
            case METRICS_ONLY -> breaker.transitionToMetricsOnlyState();
        }
    }
}
