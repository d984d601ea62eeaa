package io.quorate.breaker;

import static io.quorate.internal.Printable.printable;

import io.quorate.BackendUnavailableException;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.QuorateListener;
import io.quorate.Subscription;
import io.quorate.breaker.BackendHealth.Sign;
import io.quorate.breaker.CircuitBreaker.State;
import io.quorate.internal.Durations;
import io.quorate.internal.EscapingLogger;
import io.quorate.recipe.Listeners;
import io.quorate.recipe.Timer;
import io.quorate.spi.Backend;
import io.quorate.spi.BackendView;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.SessionState;
import io.quorate.spi.Ticker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The circuit around one backend: judges its operations and its members, and probes it.
 *
 * <p>An operation reads one {@link Status} in a volatile field. A lock guards everything else, and the backend is never
 * called under it. One timer is pending at any time, on the event loop of an open session. When that session ends, the
 * timer moves to another one. A refused operation also does overdue work, so a blocked event loop does not keep the
 * circuit open.
 */
final class BackendCircuit {

    private static final Logger log = EscapingLogger.of(BackendCircuit.class);

    /** The key that a probe reads. It need not exist. */
    private static final Key PROBED = CircuitBreaker.ROOT;

    /**
     * The number of successive checks that must find too few members, so that an election does not open the circuit.
     */
    private static final int BAD_CHECKS_BEFORE_OPEN = 2;

    private final Backend backend;
    private final GuardedBackendOptions options;
    private final Ticker ticker;
    private final LongAdder refused = new LongAdder();
    /** One list for each subscription, because each has an executor of its own. */
    private final List<Listeners<BreakerEvent.Changed>> listeners = new ArrayList<>();

    private final CallbackLock lock = new CallbackLock();
    /** The open sessions, each with a timer on its event loop. Only the timer of the oldest is set. */
    private final Map<Session, Timer> sessions = new LinkedHashMap<>();

    private volatile long lastNanos;
    private volatile Status status;
    private volatile @Nullable BackendView lastView;

    private long checkDueNanos;
    private boolean checking;
    private int badChecks;
    private CompletableFuture<?> probeRead = CompletableFuture.completedFuture(null);
    private boolean closed;

    /**
     * The state of the circuit.
     *
     * @param reason the reason for the state, for people
     * @param dueNanos the time at which the next probe begins or the present step of a probe ends; unused while the
     *     circuit is closed
     * @param window the operations since the state began
     */
    private record Status(CircuitState circuitState, String reason, long dueNanos, OperationWindow window) {

        boolean isClosed() {
            return circuitState.isClosed();
        }
    }

    /** Creates a closed circuit. */
    BackendCircuit(Backend backend, GuardedBackendOptions options, Ticker ticker) {
        this.backend = backend;
        this.options = options;
        this.ticker = ticker;
        long now = nanos();
        this.status = new Status(CircuitState.INITIAL, "nothing is wrong", now, newWindow(now));
        this.checkDueNanos = now + options.describeInterval().toNanos();
    }

    private OperationWindow newWindow(long now) {
        return new OperationWindow(
                options.slowCallDurationThreshold().toNanos(),
                options.rollingWindow().toNanos(),
                now);
    }

    // ---------------------------------------------------------------- operations

    /** Returns the time, or the last reading if the user's ticker throws. */
    long nanos() {
        try {
            long now = ticker.nanos();
            lastNanos = now;
            return now;
        } catch (Throwable e) {
            log.error("The ticker of the {} threw; its last reading is used", this, e);
            return lastNanos;
        }
    }

    /** Returns the bucket that counts an operation which begins now, or null if the circuit is not closed. */
    OperationWindow.@Nullable Bucket enter(long now) {
        Status seen = status;
        if (!seen.isClosed()) {
            if (now >= seen.dueNanos()) {
                lock.run(() -> advance(now));
            }
            return null;
        }
        OperationWindow.Bucket bucket = seen.window().current(now);
        return bucket == null ? enterNextSecond(now) : bucket;
    }

    private OperationWindow.@Nullable Bucket enterNextSecond(long now) {
        return lock.call(() -> {
            evaluateOperations(now);
            return status.isClosed() ? status.window().advance(now) : null;
        });
    }

    /** Counts a refused operation, and returns the exception for it. */
    BackendUnavailableException refusal() {
        refused.increment();
        Status seen = status;
        Duration retryAfter = retryAfter(seen);
        return new BackendUnavailableException(
                BackendUnavailableException.Reason.UNREACHABLE,
                "the guard of backend '" + options.name() + "' is "
                        + BreakerText.of(seen.circuitState().state()) + ", because " + seen.reason()
                        + "; the operation was not sent, try again in " + Durations.format(retryAfter),
                retryAfter,
                null);
    }

    private Duration retryAfter(Status seen) {
        return Duration.ofNanos(Math.max(1_000_000, seen.dueNanos() - nanos()));
    }

    /** Counts the end of an operation. */
    void ended(OperationWindow.Bucket bucket, long begunNanos, @Nullable Throwable failure) {
        long now = nanos();
        boolean tookLong =
                now - begunNanos >= options.slowCallDurationThreshold().toNanos();
        boolean bad = bucket.end(BackendHealth.sign(failure), tookLong);
        if (bad && status.window() == bucket.window()) {
            lock.run(() -> evaluateOperations(now));
        }
    }

    /** Returns the state of the circuit, for display. */
    GuardedBackend.View view() {
        return lock.call(() -> {
            Status seen = status;
            return new GuardedBackend.View(
                    options.name(),
                    seen.circuitState().state(),
                    seen.circuitState().epoch(),
                    seen.reason(),
                    seen.window().counts(nanos()),
                    refused.sum(),
                    seen.isClosed() ? Optional.empty() : Optional.of(retryAfter(seen)),
                    Optional.ofNullable(lastView));
        });
    }

    /** Registers a listener; see {@link GuardedBackend#onChange}. */
    Subscription onChange(Consumer<? super BreakerEvent.Changed> listener, Executor executor) {
        Listeners<BreakerEvent.Changed> own = lock.newListeners(toString(), executor);
        Subscription subscription = lock.call(() -> {
            if (closed) {
                throw new IllegalStateException(this + " is closed; create another");
            }
            listeners.add(own);
            return own.add(listener, changeFrom(status.circuitState()));
        });
        return () -> {
            subscription.close();
            lock.run(() -> listeners.remove(own));
        };
    }

    private BreakerEvent.Changed changeFrom(CircuitState before) {
        CircuitState now = status.circuitState();
        return new BreakerEvent.Changed(
                QuorateListener.Event.familyOf(options.name()),
                before.state(),
                now.state(),
                now.epoch(),
                status.reason());
    }

    // ---------------------------------------------------------------- sessions

    /** Returns a guarded session as soon as the given one is open. Cancelling one future cancels the other. */
    CompletableFuture<Session> guard(CompletableFuture<Session> opening) {
        CompletableFuture<Session> result = new CompletableFuture<>();
        opening.whenComplete((session, failure) -> {
            if (session == null) {
                result.completeExceptionally(failure);
                return;
            }
            adopt(session);
            if (!result.complete(new GuardedSession(session, this))) {
                session.closeAsync();
            }
        });
        result.whenComplete((session, failure) -> {
            if (failure != null) {
                opening.cancel(false);
            }
        });
        return result;
    }

    private void adopt(Session session) {
        session.onState(state -> forgetIfEnded(session, state));
        lock.run(() -> {
            sessions.put(session, new Timer(session, lock::run));
            advance(nanos());
        });
        // It may have ended before the registration.
        forgetIfEnded(session, session.state());
    }

    private void forgetIfEnded(Session session, SessionState state) {
        if (state.isTerminal()) {
            lock.run(() -> {
                Timer timer = sessions.remove(session);
                if (timer != null) {
                    timer.cancel();
                    rearm(nanos());
                }
            });
        }
    }

    // ---------------------------------------------------------------- time

    /** Does the work that is due. Called under the lock. */
    private void advance(long now) {
        if (closed) {
            return;
        }
        Status seen = status;
        boolean due = now >= seen.dueNanos();
        if (seen.isClosed()) {
            checkMembersIfDue(now);
            evaluateOperations(now);
        } else if (due && seen.circuitState().isOpen()) {
            move(State.HALF_OPEN, "a probe is under way after " + seen.reason(), now);
            long epoch = status.circuitState().epoch();
            lock.afterRelease(() -> probe(epoch));
        } else if (due) {
            move(State.OPEN, "the probe was not answered in time", now);
        }
        rearm(now);
    }

    /**
     * Sets the timer of the oldest session. If that session has just ended, its listener calls this method again in a
     * moment. Called under the lock.
     */
    private void rearm(long now) {
        if (sessions.isEmpty()) {
            return;
        }
        Timer timer = sessions.values().iterator().next();
        if (closed) {
            timer.cancel();
        } else {
            long due = status.isClosed() ? checkDueNanos : status.dueNanos();
            timer.set(Duration.ofNanos(Math.max(0, due - now)), () -> advance(nanos()));
        }
    }

    // ---------------------------------------------------------------- checks of the members

    private void checkMembersIfDue(long now) {
        if (now < checkDueNanos) {
            return;
        }
        checkDueNanos = now + options.describeInterval().toNanos();
        if (checking) {
            checked(Optional.of("the backend did not describe itself in time"), now);
        } else {
            checking = true;
            long epoch = status.circuitState().epoch();
            lock.afterRelease(() -> describe(epoch, problem -> {
                checking = false;
                checked(problem, nanos());
            }));
        }
    }

    private void checked(Optional<String> problem, long now) {
        badChecks = problem.isPresent() ? badChecks + 1 : 0;
        if (badChecks >= BAD_CHECKS_BEFORE_OPEN && status.isClosed()) {
            move(State.OPEN, problem.orElse(""), now);
        }
    }

    /**
     * Checks the members, and passes a problem on under the lock, if there is one. Ignores an answer that arrives after
     * the state has changed. Must not be called under the lock.
     */
    private void describe(long epoch, Consumer<Optional<String>> then) {
        CompletableFuture<BackendView> description;
        try {
            description = backend.describe();
        } catch (Throwable e) {
            description = CompletableFuture.failedFuture(e);
        }
        description.whenComplete((view, failure) -> lock.run(() -> {
            if (status.circuitState().epoch() != epoch || closed) {
                return;
            }
            if (view == null) {
                then.accept(Optional.of("the backend does not describe itself: " + failure));
            } else {
                lastView = view;
                then.accept(BackendHealth.problem(view, options));
            }
        }));
    }

    /** Opens the circuit if too many operations fail. Called under the lock. */
    private void evaluateOperations(long now) {
        if (status.isClosed() && !closed) {
            BackendHealth.problem(status.window().counts(now), options)
                    .ifPresent(problem -> move(State.OPEN, problem, now));
        }
    }

    // ---------------------------------------------------------------- probes

    private void probe(long epoch) {
        describe(
                epoch,
                problem -> problem.ifPresentOrElse(why -> probed(epoch, Optional.of(why)), () -> probeRead(epoch)));
    }

    /** Lets an open session make a read that only a quorum can answer. */
    private void probeRead(long epoch) {
        lock.run(() -> {
            if (status.circuitState().epoch() != epoch || closed) {
                return;
            }
            Status seen = status;
            long now = nanos();
            if (now >= seen.dueNanos()) {
                advance(now);
                return;
            }
            status = new Status(
                    seen.circuitState(),
                    seen.reason(),
                    now + options.slowCallDurationThreshold().toNanos(),
                    seen.window());
            rearm(now);
            Session reader = reader();
            lock.afterRelease(() -> {
                if (reader == null) {
                    // Without a session, a wrong decision harms no operation.
                    probed(epoch, Optional.empty());
                } else {
                    read(epoch, reader);
                }
            });
        });
    }

    private @Nullable Session reader() {
        Session any = null;
        for (Session session : sessions.keySet()) {
            if (session.state() == SessionState.CONNECTED) {
                return session;
            }
            any = any == null ? session : any;
        }
        return any;
    }

    private void read(long epoch, Session reader) {
        CompletableFuture<Optional<Entry>> read;
        try {
            read = reader.get(PROBED, Read.LATEST);
        } catch (Throwable e) {
            read = CompletableFuture.failedFuture(e);
        }
        CompletableFuture<Optional<Entry>> sent = read;
        lock.run(() -> {
            if (status.circuitState().epoch() == epoch) {
                probeRead = sent;
            }
        });
        read.whenComplete((entry, failure) -> {
            Sign sign = BackendHealth.sign(failure);
            if (sign == Sign.ANSWERED) {
                probed(epoch, Optional.empty());
            } else if (sign == Sign.FAILED) {
                probed(epoch, Optional.of("a read failed: " + failure));
            } else if (reader.state().isTerminal()) {
                forgetIfEnded(reader, reader.state());
                probeRead(epoch);
            }
        });
    }

    private void probed(long epoch, Optional<String> problem) {
        lock.run(() -> {
            if (status.circuitState().epoch() == epoch && !closed) {
                long now = nanos();
                if (now >= status.dueNanos()) {
                    // The answer is late, although no timer has noticed that yet.
                    advance(now);
                    return;
                }
                move(problem.isEmpty() ? State.CLOSED : State.OPEN, problem.orElse("a probe succeeded"), now);
            }
        });
    }

    // ---------------------------------------------------------------- the state

    /** Changes the state. Called under the lock. */
    private void move(State next, String reason, long now) {
        CircuitState before = status.circuitState();
        CircuitState after = before.to(next);
        status = new Status(after, reason, now + stepNanos(after), newWindow(now));
        badChecks = 0;
        checking = false;
        checkDueNanos = now + options.describeInterval().toNanos();
        CompletableFuture<?> abandoned = probeRead;
        probeRead = CompletableFuture.completedFuture(null);
        BreakerEvent.Changed event = changeFrom(before);
        lock.afterRelease(() -> {
            abandoned.cancel(false);
            log.info("The guard of backend '{}' is {} now: {}", options.name(), BreakerText.of(after.state()), reason);
        });
        listeners.forEach(each -> each.notify(event));
        rearm(now);
    }

    /** Returns the longest duration of a state, or of its first step. */
    private long stepNanos(CircuitState circuitState) {
        if (circuitState.isOpen()) {
            long most = options.maxWaitDurationInOpenState().toNanos();
            long wait = options.waitDurationInOpenState().toNanos();
            for (int round = 0; round < circuitState.round() && wait < most; round++) {
                wait *= 2;
            }
            return Math.min(wait, most);
        }
        return options.describeInterval().toNanos();
    }

    /** Stops judging and probing. */
    void close() {
        lock.run(() -> {
            closed = true;
            rearm(nanos());
            CompletableFuture<?> abandoned = probeRead;
            lock.afterRelease(() -> abandoned.cancel(false));
        });
    }

    @Override
    public String toString() {
        return printable("guard of backend '" + options.name() + "'");
    }
}
