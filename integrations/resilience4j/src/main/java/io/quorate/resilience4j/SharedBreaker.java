package io.quorate.resilience4j;

import static io.quorate.internal.Printable.printable;
import static java.util.Objects.requireNonNull;

import io.github.resilience4j.circuitbreaker.CallNotPermittedException;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig.TransitionCheckResult;
import io.github.resilience4j.circuitbreaker.event.CircuitBreakerOnCallNotPermittedEvent;
import io.github.resilience4j.circuitbreaker.event.CircuitBreakerOnResetEvent;
import io.quorate.Subscription;
import io.quorate.breaker.CircuitBreaker.View;
import io.quorate.breaker.UnpairedCalls;
import io.quorate.internal.EscapingLogger;
import io.quorate.recipe.RecipeContext;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A breaker of Resilience4j whose decisions come from a breaker of Quorate, the <i>circuit</i>.
 *
 * <p>Each outcome first passes a local breaker of Resilience4j in the state {@code METRICS_ONLY}. That breaker applies
 * the user's predicates, keeps the metrics and creates the events. The circuit counts those events.
 */
final class SharedBreaker implements CircuitBreaker {

    private static final Logger log = EscapingLogger.of(SharedBreaker.class);

    private final io.quorate.breaker.CircuitBreaker circuit;
    private final UnpairedCalls calls;
    private final OverrideWriter overrides;
    private final Events events;

    /** Provides the name, the configuration, the tags and the publisher. It receives no calls. */
    private final CircuitBreaker template;

    private final AtomicReference<Phase> phase;

    /**
     * The threads that are in a method that can change the state. The callback executor leaves transitions to them,
     * because a caller expects the event of its own transition before the method returns.
     */
    private final AtomicInteger callers = new AtomicInteger();

    /** Decides while the configured initial state lasts. An override would outlive the configuration. */
    private volatile @Nullable CircuitBreaker initial;

    private volatile boolean stale;
    private volatile Subscription changes = () -> {};

    /**
     * The state that was last published, and its counts.
     *
     * @param seen the state of the circuit at that time
     * @param local receives the outcomes
     * @param alone whether the local breaker decides instead of the circuit
     */
    private record Phase(
            State state,
            io.quorate.breaker.CircuitBreaker.State seen,
            CircuitBreaker local,
            boolean alone,
            LongAdder rejected) {}

    SharedBreaker(
            RecipeContext context,
            io.quorate.breaker.CircuitBreaker circuit,
            CircuitBreaker template,
            State initialState) {
        this.circuit = circuit;
        this.template = template;
        this.calls = UnpairedCalls.of(circuit);
        this.events = new Events(template.getName(), template.getEventPublisher());
        this.overrides = new OverrideWriter(context, circuit, this::onChange);
        if (OverrideWriter.isManual(initialState)) {
            initial = local(getCircuitBreakerConfig(), initialState);
        } else if (initialState != State.CLOSED) {
            log.warn("The {} begins in its shared state instead of {}", circuit, initialState);
        }
        this.phase = new AtomicReference<>(next(null));
    }

    void start() {
        changes = circuit.onChange(change -> onChange());
    }

    /** Lets the client forget the circuit once no code uses this breaker. Calls through it stay shared. */
    void stop() {
        changes.close();
    }

    // ---------------------------------------------------------------- calls

    @Override
    public boolean tryAcquirePermission() {
        Phase before = current();
        boolean permitted = before.alone() ? before.local().tryAcquirePermission() : calls.tryAcquire();
        Phase after = current();
        if (!permitted) {
            after.rejected().increment();
            if (after.state().allowPublish) {
                events.publish(new CircuitBreakerOnCallNotPermittedEvent(getName()));
            }
        }
        return permitted;
    }

    @Override
    public void acquirePermission() {
        if (!tryAcquirePermission()) {
            throw CallNotPermittedException.createCallNotPermittedException(this);
        }
    }

    @Override
    public void releasePermission() {
        current().local().releasePermission();
        calls.release();
    }

    @Override
    public void onSuccess(long duration, TimeUnit unit) {
        asCaller(() -> current().local().onSuccess(duration, unit));
    }

    @Override
    public void onResult(long duration, TimeUnit unit, @Nullable Object result) {
        asCaller(() -> current().local().onResult(duration, unit, result));
    }

    @Override
    public void onError(long duration, TimeUnit unit, Throwable failure) {
        asCaller(() -> current().local().onError(duration, unit, failure));
    }

    /** Returns an unshared breaker whose events about outcomes reach the user's consumers. */
    private CircuitBreaker local(CircuitBreakerConfig config, State state) {
        CircuitBreaker local = CircuitBreaker.of(getName(), config);
        // Resilience4j permits each transition from this state.
        local.transitionToForcedOpenState();
        switch (state) {
            case CLOSED -> local.transitionToClosedState();
            case OPEN -> local.transitionToOpenState();
            case HALF_OPEN -> local.transitionToHalfOpenState();
            case DISABLED -> local.transitionToDisabledState();
            case METRICS_ONLY -> local.transitionToMetricsOnlyState();
            case FORCED_OPEN -> {}
        }
        local.getEventPublisher()
                .onSuccess(events::publish)
                .onError(events::publish)
                .onIgnoredError(events::publish)
                .onFailureRateExceeded(events::publish)
                .onSlowCallRateExceeded(events::publish);
        return local;
    }

    /** Returns a local breaker that passes the outcomes on to the circuit. */
    private CircuitBreaker recorder(State state) {
        CircuitBreakerConfig config = getCircuitBreakerConfig();
        CircuitBreakerConfig recording = CircuitBreakerConfig.from(config)
                .transitionOnResult(
                        result -> obey(config.getTransitionOnResult().apply(result)))
                .build();
        CircuitBreaker recorder = local(recording, OverrideWriter.isManual(state) ? state : State.METRICS_ONLY);
        recorder.getEventPublisher()
                .onSuccess(
                        event -> calls.record(false, event.getElapsedDuration().toNanos()))
                .onError(event -> calls.record(true, event.getElapsedDuration().toNanos()))
                .onIgnoredError(event -> calls.release());
        return recorder;
    }

    private TransitionCheckResult obey(TransitionCheckResult check) {
        if (check.isTransitionToOpen() && getState() == State.CLOSED) {
            if (check.getWaitDuration() != null) {
                transitionToOpenStateFor(check.getWaitDuration());
            } else if (check.getWaitUntil() != null) {
                transitionToOpenStateUntil(check.getWaitUntil());
            } else {
                transitionToOpenState();
            }
        }
        return check;
    }

    // ---------------------------------------------------------------- following the circuit

    private void asCaller(Runnable action) {
        callers.incrementAndGet();
        try {
            action.run();
            current();
        } finally {
            callers.decrementAndGet();
            // The callback executor may have left another change to this thread.
            current();
        }
    }

    private void onChange() {
        stale = true;
        Phase before;
        Phase after;
        do {
            before = requireNonNull(phase.get());
            after = next(before);
        } while (callers.get() == 0 && !advance(before, after));
    }

    /** Returns the phase, and publishes a transition if there was one. Cheap if nothing has changed. */
    private Phase current() {
        Phase known = requireNonNull(phase.get());
        boolean changed = known.alone() ? known.local().getState() != known.state() : circuit.state() != known.seen();
        return stale || changed ? refresh(true) : known;
    }

    private Phase refresh(boolean keepCounts) {
        stale = false;
        Phase before;
        Phase after;
        do {
            before = requireNonNull(phase.get());
            after = next(keepCounts ? before : null);
        } while (!advance(before, after));
        return after;
    }

    private boolean advance(Phase before, Phase after) {
        if (!phase.compareAndSet(before, after)) {
            return false;
        }
        events.transition(before.state(), after.state());
        return true;
    }

    private Phase next(@Nullable Phase before) {
        CircuitBreaker unshared = overrides.unshared();
        View view = circuit.view();
        if (unshared == null && view.override().isEmpty()) {
            unshared = initial;
        }
        State state = unshared == null ? stateOf(view) : unshared.getState();

        // As in Resilience4j, an open breaker shows the calls that opened it.
        boolean continues =
                before != null && (state == before.state() || (state == State.OPEN && before.state().allowPublish));
        Optional<Phase> kept = continues ? Optional.ofNullable(before) : Optional.empty();
        CircuitBreaker local = unshared != null
                ? unshared
                : kept.filter(old -> !old.alone()).map(Phase::local).orElseGet(() -> recorder(state));
        return new Phase(
                state,
                view.state(),
                local,
                unshared != null,
                kept.map(Phase::rejected).orElseGet(LongAdder::new));
    }

    private static State stateOf(View view) {
        return view.override()
                .map(OverrideWriter::stateOf)
                .orElse(State.valueOf(view.state().name()));
    }

    // ---------------------------------------------------------------- manual transitions

    private void transitionTo(State target) {
        transitionTo(target, () -> {
            if (OverrideWriter.isManual(target)) {
                overrides.set(local(getCircuitBreakerConfig(), target));
            } else if (overrides.unshared() != null || circuit.view().override().isPresent()) {
                overrides.clear(local(getCircuitBreakerConfig(), target));
            } else {
                circuit.transitionTo(io.quorate.breaker.CircuitBreaker.State.valueOf(target.name()));
            }
        });
    }

    private void transitionTo(State target, Runnable change) {
        // Throws if Resilience4j forbids the transition.
        StateTransition.transitionBetween(getName(), getState(), target);
        asCaller(() -> {
            change.run();
            initial = null;
            refresh(target == State.OPEN);
        });
    }

    @Override
    public void reset() {
        transitionTo(State.CLOSED);
        events.publish(new CircuitBreakerOnResetEvent(getName()));
    }

    @Override
    public void transitionToClosedState() {
        transitionTo(State.CLOSED);
    }

    @Override
    public void transitionToOpenState() {
        transitionTo(State.OPEN);
    }

    @Override
    public void transitionToOpenStateFor(Duration waitDuration) {
        Duration time = OptionMapping.limited(waitDuration);
        CircuitBreaker unshared = local(getCircuitBreakerConfig(), State.CLOSED);
        unshared.transitionToOpenStateFor(time);
        transitionTo(State.OPEN, () -> overrides.openFor(unshared, time));
    }

    @Override
    public void transitionToOpenStateUntil(Instant waitUntil) {
        transitionToOpenStateFor(Duration.between(Instant.now(), waitUntil));
    }

    @Override
    public void transitionToHalfOpenState() {
        transitionTo(State.HALF_OPEN);
    }

    @Override
    public void transitionToDisabledState() {
        transitionTo(State.DISABLED);
    }

    @Override
    public void transitionToMetricsOnlyState() {
        transitionTo(State.METRICS_ONLY);
    }

    @Override
    public void transitionToForcedOpenState() {
        transitionTo(State.FORCED_OPEN);
    }

    // ---------------------------------------------------------------- properties

    @Override
    public State getState() {
        return current().state();
    }

    @Override
    public Metrics getMetrics() {
        Phase current = current();
        return new LocalMetrics(current.local().getMetrics(), current.rejected());
    }

    @Override
    public String getName() {
        return template.getName();
    }

    @Override
    public CircuitBreakerConfig getCircuitBreakerConfig() {
        return template.getCircuitBreakerConfig();
    }

    @Override
    public Map<String, String> getTags() {
        return template.getTags();
    }

    @Override
    public EventPublisher getEventPublisher() {
        return template.getEventPublisher();
    }

    @Override
    public long getCurrentTimestamp() {
        return template.getCurrentTimestamp();
    }

    @Override
    public TimeUnit getTimestampUnit() {
        return template.getTimestampUnit();
    }

    @Override
    public String toString() {
        return printable("shared CircuitBreaker '" + getName() + "'");
    }
}
