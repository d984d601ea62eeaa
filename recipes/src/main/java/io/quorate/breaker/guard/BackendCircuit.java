package io.quorate.breaker.guard;

import static io.quorate.internal.Printable.printable;

import io.quorate.BackendUnavailableException;
import io.quorate.QuorateListener;
import io.quorate.Subscription;
import io.quorate.breaker.BreakerEvent;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreaker.State;
import io.quorate.breaker.internal.circuit.CallbackLock;
import io.quorate.breaker.internal.circuit.Circuit;
import io.quorate.breaker.internal.circuit.Circuit.Call;
import io.quorate.breaker.internal.circuit.Circuit.Outcome;
import io.quorate.internal.Durations;
import io.quorate.internal.EscapingLogger;
import io.quorate.internal.Printable;
import io.quorate.recipe.Listeners;
import io.quorate.recipe.RecipeRoots;
import io.quorate.spi.Backend;
import io.quorate.spi.BackendView;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.Ticker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Connects a {@link Circuit} to a backend. It counts the operations as calls, checks the members of the backend, and
 * makes the trial call (the probe) itself.
 *
 * <p>The members are checked regularly while the circuit is closed, and at the end of each wait. The trial begins only
 * after that check, because one unreachable member can make the check slow although the backend works.
 *
 * <p>The circuit's lock guards the fields, and the backend is never called under it.
 */
final class BackendCircuit {

    private static final Logger log = EscapingLogger.of(BackendCircuit.class);

    /** More than one, so that an election does not open the circuit. */
    private static final int BAD_CHECKS_BEFORE_OPEN = 2;

    private final Backend backend;
    private final GuardedBackendOptions options;
    private final Ticker ticker;
    private final CallbackLock lock = new CallbackLock();
    private final OpenSessions sessions = new OpenSessions(lock, this::tick);
    private final Circuit circuit;
    private final LongAdder refused = new LongAdder();
    /** One list for each subscription, because each has an executor of its own. */
    private final List<Listeners<BreakerEvent.Changed>> listeners = new ArrayList<>();

    private volatile boolean closed;
    private volatile BreakerEvent.Changed lastChange;
    /** The time of the next check, or the deadline of the present check or probe. */
    private volatile long dueNanos;
    /** Stands for the request that awaits its answer. Completing it cancels the request. */
    private @Nullable CompletableFuture<?> pending;
    /** The problem that a check or a probe has found. It becomes the reason of the next change to open. */
    private @Nullable String finding;

    private @Nullable BackendView lastView;
    private int badChecks;

    BackendCircuit(Backend backend, GuardedBackendOptions options, Ticker ticker) {
        this.backend = backend;
        this.options = options;
        this.ticker = ticker;
        this.circuit = new Circuit(options.circuit(), lock, ticker::nanos, this::changed);
        this.lastChange = change(State.CLOSED, State.CLOSED, "nothing is wrong");
        this.dueNanos = ticker.nanos() + options.describeInterval().toNanos();
    }

    /** Returns a guarded session. */
    Session guard(Session session) {
        sessions.add(session);
        return new GuardedSession(session, this);
    }

    // ---------------------------------------------------------------- operations

    boolean admitsCalls() {
        return circuit.state() == State.CLOSED;
    }

    /** Begins an operation and counts its end. Returns null, and begins nothing, if the circuit is not closed. */
    <T> @Nullable CompletableFuture<T> tryStart(Supplier<CompletableFuture<T>> operation) {
        if (circuit.state() != State.CLOSED && ticker.nanos() - dueNanos >= 0) {
            // A blocked event loop must not keep the circuit open.
            lock.run(this::tick);
        }
        Call call = circuit.state() == State.CLOSED ? circuit.tryAcquire() : null;
        if (call == null) {
            return null;
        }
        if (call.phase().state() != State.CLOSED) {
            // This thread paused for a whole wait. The trial belongs to the probe.
            circuit.end(call, Outcome.IGNORED);
            return null;
        }
        CompletableFuture<T> result;
        try {
            result = operation.get();
        } catch (Throwable e) {
            // The operation was never sent.
            circuit.end(call, Outcome.IGNORED);
            throw e;
        }
        result.whenComplete((value, failure) -> end(call, BackendHealth.outcome(failure)));
        // Returns the session's own future, because its completion by the caller cancels the operation.
        return result;
    }

    private void end(Call call, Outcome outcome) {
        // An operation that was already slow when its caller gave up still counts as slow.
        boolean wasSlow = outcome == Outcome.IGNORED
                && ticker.nanos() - call.startNanos()
                        >= options.circuit().slowCallDurationThreshold().toNanos();
        if (!closed) {
            // The circuit measures the time itself, and counts a late success as a slow call.
            circuit.end(call, wasSlow ? Outcome.SUCCESS : outcome);
        }
    }

    /** Counts a refused operation, and returns the exception for it. */
    BackendUnavailableException refusal() {
        refused.increment();
        BreakerEvent.Changed seen = lastChange;
        Duration retryAfter = retryAfter();
        return new BackendUnavailableException(
                BackendUnavailableException.Reason.UNREACHABLE,
                "the " + this + " is " + Printable.nameOf(seen.to()) + ", because " + seen.reason()
                        + "; the operation was not sent, try again in " + Durations.format(retryAfter),
                retryAfter,
                null);
    }

    /** Returns the time until the next check or deadline, but at least a millisecond. */
    private Duration retryAfter() {
        return Duration.ofNanos(Math.max(1_000_000, dueNanos - ticker.nanos()));
    }

    // ---------------------------------------------------------------- checks and probes, all under the lock

    /**
     * Does the work that is due, and sets the timer. The timer runs on the event loop of the oldest open session;
     * without a session there is none.
     */
    private void tick() {
        if (closed) {
            return;
        }
        long now = ticker.nanos();
        circuit.advance();
        if (now - dueNanos >= 0) {
            dueNanos = now + options.describeInterval().toNanos();
            if (pending == null) {
                ask(backend::describe, this::described);
            } else {
                checked("the backend did not describe itself in time");
            }
        }
        tickAt(dueNanos);
    }

    private void tickAt(long nanos) {
        dueNanos = nanos;
        if (!closed) {
            sessions.tickAfter(Duration.ofNanos(nanos - ticker.nanos()));
        }
    }

    private void described(@Nullable BackendView view, @Nullable Throwable failure) {
        if (view == null) {
            checked("the backend does not describe itself: " + failure);
        } else {
            lastView = view;
            checked(BackendHealth.problem(view, options).orElse(null));
        }
    }

    private void checked(@Nullable String problem) {
        if (circuit.state() != State.CLOSED) {
            probe(problem);
            return;
        }
        badChecks = problem == null ? 0 : badChecks + 1;
        if (badChecks >= BAD_CHECKS_BEFORE_OPEN) {
            finding = problem;
            circuit.transitionTo(State.OPEN);
        }
    }

    /** Makes the trial call: a read that only a quorum can answer. Its key need not exist. */
    private void probe(@Nullable String problemOfMembers) {
        Call trial = circuit.tryAcquire();
        if (trial == null) {
            return;
        }
        Session reader = sessions.any().orElse(null);
        if (problemOfMembers != null) {
            finding = problemOfMembers;
            circuit.end(trial, Outcome.FAILURE);
        } else if (reader == null) {
            // Without a session, a wrong decision harms no operation.
            circuit.end(trial, Outcome.SUCCESS);
        } else {
            tickAt(ticker.nanos() + options.circuit().trialTimeout().toNanos());
            ask(() -> reader.get(RecipeRoots.BREAKERS, Read.LATEST), (entry, failure) -> {
                // If the session has ended, the circuit stays half-open and the next tick probes again.
                Outcome outcome = BackendHealth.outcome(failure);
                finding = outcome == Outcome.FAILURE ? "a read failed: " + failure : null;
                circuit.end(trial, outcome);
            });
        }
    }

    /** Sends a request after the release of the lock. Passes its answer on, unless the state has changed by then. */
    @SuppressWarnings("ReferenceEquality") // The future identifies the request.
    private <T> void ask(Supplier<CompletableFuture<T>> request, BiConsumer<@Nullable T, @Nullable Throwable> then) {
        CompletableFuture<?> own = new CompletableFuture<>();
        pending = own;
        lock.afterRelease(() -> {
            CompletableFuture<T> answer = send(request);
            own.whenComplete((nothing, abandoned) -> answer.cancel(false));
            answer.whenComplete((value, failure) -> lock.run(() -> {
                if (own == pending) {
                    pending = null;
                    then.accept(value, failure);
                }
            }));
        });
    }

    private static <T> CompletableFuture<T> send(Supplier<CompletableFuture<T>> request) {
        try {
            return request.get();
        } catch (Throwable e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void abandonRequest() {
        CompletableFuture<?> abandoned = pending;
        pending = null;
        if (abandoned != null) {
            lock.afterRelease(() -> abandoned.cancel(false));
        }
    }

    // ---------------------------------------------------------------- changes of the state

    /** Called under the lock. */
    private void changed() {
        State state = circuit.state();
        BreakerEvent.Changed event = change(lastChange.to(), state, reasonFor(state));
        lastChange = event;
        finding = null;
        badChecks = 0;
        abandonRequest();
        tickAt(ticker.nanos()
                + (state == State.OPEN
                        ? circuit.waitNanos()
                        : options.describeInterval().toNanos()));
        lock.afterRelease(() -> log.info("The {} is {} now: {}", this, Printable.nameOf(state), event.reason()));
        listeners.forEach(each -> each.notify(event));
    }

    private String reasonFor(State state) {
        if (state != State.OPEN) {
            return state == State.CLOSED ? "a probe succeeded" : "a probe is under way after " + lastChange.reason();
        }
        if (finding != null) {
            return finding;
        }
        CircuitBreaker.CallCounts counts = circuit.counts();
        return lastChange.to() == State.HALF_OPEN
                ? "the probe was not answered in time"
                : "of " + counts.calls() + " operations " + counts.failures() + " failed and " + counts.slow()
                        + " were slow";
    }

    private BreakerEvent.Changed change(State from, State to, String reason) {
        return new BreakerEvent.Changed(QuorateListener.Event.familyOf(options.name()), from, to, reason);
    }

    /** Registers a listener; see {@link GuardedBackend#onChange}. */
    Subscription onChange(Consumer<? super BreakerEvent.Changed> listener, Executor executor) {
        Listeners<BreakerEvent.Changed> own = lock.newListeners(toString(), executor);
        Subscription subscription = lock.call(() -> {
            if (closed) {
                throw new IllegalStateException(this + " is closed; create another");
            }
            listeners.add(own);
            return own.add(listener, change(circuit.state(), circuit.state(), lastChange.reason()));
        });
        return () -> {
            subscription.close();
            lock.run(() -> listeners.remove(own));
        };
    }

    GuardedBackend.View view() {
        return lock.call(() -> new GuardedBackend.View(
                options.name(),
                circuit.state(),
                lastChange.reason(),
                circuit.counts(),
                refused.sum(),
                circuit.state() == State.CLOSED ? Optional.empty() : Optional.of(retryAfter()),
                Optional.ofNullable(lastView)));
    }

    /** Stops judging and probing. */
    void close() {
        lock.run(() -> {
            closed = true;
            sessions.cancelTick();
            abandonRequest();
        });
    }

    @Override
    public String toString() {
        return printable("guard of backend '" + options.name() + "'");
    }
}
