package io.quorate.breaker.guard;

import static java.util.Objects.requireNonNull;

import io.quorate.BackendUnavailableException;
import io.quorate.ForAuthors;
import io.quorate.Incubating;
import io.quorate.QuorateListener;
import io.quorate.SessionId;
import io.quorate.Subscription;
import io.quorate.breaker.BreakerEvent;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.internal.Printable;
import io.quorate.spi.Backend;
import io.quorate.spi.BackendView;
import io.quorate.spi.Capabilities;
import io.quorate.spi.OpenSession;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.Ticker;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * A backend with a circuit breaker around it: while the backend is unhealthy, new operations fail at once instead of
 * piling up.
 *
 * <p><b>Opening.</b> The guard opens if too many operations fail or too many are slow; see
 * {@link GuardedBackendOptions.Builder#circuit}. An operation counts as slow even if it never ends. The guard also
 * opens if {@link #describe()} finds too few serving members twice in a row. Refusals that say nothing about the health
 * of the backend, such as a failed guard of a commit, count as successes. Operations that the caller cancelled or that
 * ended with their session do not count, unless they were slow by then.
 *
 * <p><b>While it is open</b>, reads, commits and new tickets fail with a {@link BackendUnavailableException} that says
 * when to try again; they were not sent. The guard always permits opening, renewing and closing a session, watches, the
 * return of a ticket, and reads of a queue in which the session has a ticket. So locks stay held, and waiting clients
 * still get them.
 *
 * <p><b>Closing.</b> After the wait in the open state, the guard checks the members, and lets an open session make a
 * {@linkplain io.quorate.spi.Read#LATEST linearizable} read. If both succeed, the guard closes. Otherwise it waits
 * again. It never uses an operation of the user as a probe.
 *
 * <p>The state belongs to this object. See {@link CircuitBreaker} for one that processes share. The guard has no
 * threads: it works on the event loops of the open sessions, and checks nothing without one. Safe for use by many
 * threads.
 */
@Incubating
public final class GuardedBackend implements Backend {

    private final Backend backend;
    private final BackendCircuit circuit;

    private GuardedBackend(Backend backend, BackendCircuit circuit) {
        this.backend = backend;
        this.circuit = circuit;
    }

    /**
     * Returns a guard around a backend, on {@linkplain Ticker#system() the time of this machine}. It owns the backend.
     */
    public static GuardedBackend around(Backend backend, GuardedBackendOptions options) {
        return around(backend, options, Ticker.system());
    }

    /** Returns a guard around a backend, with the given source of time. It owns the backend. */
    public static GuardedBackend around(Backend backend, GuardedBackendOptions options, Ticker ticker) {
        requireNonNull(backend, "backend");
        requireNonNull(options, "options");
        requireNonNull(ticker, "ticker");
        return new GuardedBackend(backend, new BackendCircuit(backend, options, ticker));
    }

    /**
     * Returns the state and the counts behind it, for health checks, metrics and display. Costs no backend operation.
     */
    public View view() {
        return circuit.view();
    }

    /**
     * Registers a listener of changes. The executor calls it for the current state first, with {@code from} equal to
     * {@code to}, and then for each change, in order and one at a time. To report them to a {@link QuorateListener},
     * pass {@code listener::onEvent}.
     *
     * @return closes to end the calls, including those that already wait for the executor
     * @throws IllegalStateException if the guard is closed
     */
    public Subscription onChange(Consumer<? super BreakerEvent.Changed> listener, Executor executor) {
        return circuit.onChange(requireNonNull(listener, "listener"), requireNonNull(executor, "executor"));
    }

    /** Opens a session. The guard never refuses this. */
    @Override
    @ForAuthors
    public CompletableFuture<Session> open(SessionOptions options) {
        CompletableFuture<Session> opening = backend.open(options);
        CompletableFuture<Session> result = new CompletableFuture<>();
        opening.whenComplete((session, failure) -> {
            if (session == null) {
                result.completeExceptionally(failure);
            } else if (!result.complete(circuit.guard(session))) {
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

    @Override
    public Capabilities capabilities() {
        return backend.capabilities();
    }

    @Override
    @ForAuthors
    public void awaitQuorum() throws InterruptedException {
        backend.awaitQuorum();
    }

    @Override
    public String address() {
        return backend.address();
    }

    @Override
    @ForAuthors
    public CompletableFuture<BackendView> describe() {
        return backend.describe();
    }

    @Override
    @ForAuthors
    public CompletableFuture<List<OpenSession>> sessions() {
        return backend.sessions();
    }

    @Override
    @ForAuthors
    public CompletableFuture<Set<SessionId>> overdueSessions() {
        return backend.overdueSessions();
    }

    @Override
    @ForAuthors
    public boolean canEndSessions() {
        return backend.canEndSessions();
    }

    @Override
    @ForAuthors
    public CompletableFuture<Void> endSession(SessionId session) {
        return backend.endSession(session);
    }

    /** Closes the backend, and with it the guard. */
    @Override
    public void close() {
        circuit.close();
        backend.close();
    }

    @Override
    public String toString() {
        return "guarded " + backend;
    }

    /**
     * A guard at one moment.
     *
     * @param name the name in its options
     * @param state {@code CLOSED} if operations pass; {@code HALF_OPEN} while the guard probes
     * @param reason the reason for the state, for people
     * @param window the operations in the sliding window, or those that opened the guard
     * @param refused the number of operations that the guard has refused
     * @param retryAfter the time until an operation may pass again; empty if operations pass
     * @param members the members at the last check; empty before the first
     */
    public record View(
            String name,
            CircuitBreaker.State state,
            String reason,
            CircuitBreaker.CallCounts window,
            long refused,
            Optional<Duration> retryAfter,
            Optional<BackendView> members) {
        @Override
        public String toString() {
            return Printable.describe(this);
        }
    }
}
