package io.quorate.embedded.testing;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.CommitResult;
import io.quorate.Entry;
import io.quorate.Key;
import io.quorate.OutcomeUnknownException;
import io.quorate.Subscription;
import io.quorate.lease.Lease;
import io.quorate.spi.Backend;
import io.quorate.spi.EventLoop;
import io.quorate.spi.ForwardingSession;
import io.quorate.spi.Listing;
import io.quorate.spi.Place;
import io.quorate.spi.Read;
import io.quorate.spi.Session;
import io.quorate.spi.Snapshot;
import io.quorate.spi.Ticker;
import io.quorate.spi.Ticket;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a session for tests with {@link EveryFault}. It reports each request and blocking call as a <i>step</i> to the
 * {@link SweptInstance} whose work is running, and injects the fault that is planned for that step. Without such an
 * instance, it only forwards. Thread-safe.
 */
final class SweptSession extends ForwardingSession {

    /** Begins the action of each step that takes a ticket in a queue. */
    private static final String ASKING = "asking for";

    private final Backend backend;

    /** Leads to the running instance. All sessions of one client share it; empty until {@link #reportTo}. */
    private final AtomicReference<SweptInstance.@Nullable Slot> slot;

    private final EventLoop eventLoop = new ReportingLoop();

    /** Completes on the event loop once the client has seen the end that {@link #end()} has asked for. */
    private volatile @Nullable CompletableFuture<?> ending;

    SweptSession(Session session, Backend backend, AtomicReference<SweptInstance.@Nullable Slot> slot) {
        super(session);
        this.backend = backend;
        this.slot = slot;
    }

    /** Reports the steps of this session, and of the client's later ones. */
    void reportTo(SweptInstance.Slot target) {
        if (slot.updateAndGet(present -> present == null ? target : present) != target) {
            throw new IllegalArgumentException("a sweep cannot tell two clients apart: give each its own owner name");
        }
    }

    private @Nullable SweptInstance instance() {
        SweptInstance.Slot present = slot.get();
        return present == null ? null : present.instance;
    }

    /** Ends this session from outside. The future completes when its entries are gone and its client knows it. */
    CompletableFuture<?> end() {
        CompletableFuture<?> seen = new CompletableFuture<>();
        ending = seen;
        session.onState(state -> {
            if (state.isTerminal()) {
                seen.complete(null);
            }
        });
        if (session.state().isTerminal()) {
            seen.complete(null);
        }
        return backend.endSession(id())
                .whenComplete((ended, failure) -> {
                    if (failure == null) {
                        // Any read makes the client notice the end now, instead of at its next renewal.
                        session.get(Place.USED, Read.LATEST);
                    } else {
                        seen.complete(null);
                    }
                })
                .thenCompose(ended -> seen);
    }

    /** Completes an operation after the end that a fault has begun, so that no later request overtakes it. */
    private <T> CompletableFuture<T> afterFault(Supplier<CompletableFuture<T>> operation) {
        CompletableFuture<?> end = ending;
        return end == null || end.isDone() ? operation.get() : end.thenCompose(ended -> operation.get());
    }

    private <T> CompletableFuture<T> send(
            Step.Kind kind, String verb, Key key, Supplier<CompletableFuture<T>> request) {
        SweptInstance instance = instance();
        // Quorate writes its own entries, such as the audit log, in the background.
        if (instance == null || key.toString().startsWith("/~")) {
            return afterFault(request);
        }
        return instance.afterStall(() -> send(instance, kind, verb + " " + key, request));
    }

    private <T> CompletableFuture<T> send(
            SweptInstance instance, Step.Kind kind, String action, Supplier<CompletableFuture<T>> request) {
        Optional<StepFault.Kind> fault = instance.request(kind, action);
        if (fault.filter(StepFault.Kind::letsRivalsPass).isPresent()) {
            instance.stallInBackground(fault.get());
            return instance.afterStall(request);
        }
        if (fault.equals(Optional.of(StepFault.Kind.LOST_REPLY))) {
            // A backend finds out the outcome of a commit as long as the session lives, so the session must end, too.
            return request.get().handle((result, failure) -> instance).thenCompose(this::loseReply);
        }
        fault.ifPresent(present -> instance.track(end()));
        CompletableFuture<T> reply = afterFault(request);
        if (action.startsWith(ASKING)) {
            reply.thenRun(instance::onTicket);
        }
        return reply;
    }

    private <T> CompletableFuture<T> loseReply(SweptInstance instance) {
        instance.track(end());
        return afterFault(() -> CompletableFuture.failedFuture(new OutcomeUnknownException(
                "the session ended before the reply to a commit arrived; read before retrying", null)));
    }

    @Override
    public CompletableFuture<Optional<Entry>> get(Key key, Read mode) {
        return send(Step.Kind.READ, "reading", key, () -> session.get(key, mode));
    }

    @Override
    public CompletableFuture<Listing> list(Key parent, Listing.Content content, Read mode) {
        return send(Step.Kind.READ, "listing", parent, () -> session.list(parent, content, mode));
    }

    @Override
    public CompletableFuture<Snapshot> snapshot(Key prefix) {
        return send(Step.Kind.READ, "reading all of", prefix, () -> session.snapshot(prefix));
    }

    @Override
    public CompletableFuture<CommitResult> commit(Commit commit) {
        return send(Step.Kind.COMMIT, "writing", commit.ops().get(0).key(), () -> session.commit(commit));
    }

    @Override
    public CompletableFuture<Ticket> enqueue(Key queue, String label, @Nullable Bytes value) {
        return send(Step.Kind.TICKET, ASKING, queue, () -> session.enqueue(queue, label, value));
    }

    @Override
    public CompletableFuture<List<Ticket>> enqueueAll(
            List<Key> queues, String label, @Nullable Bytes value, boolean listsAhead) {
        Key first = queues.isEmpty() ? Key.ROOT : queues.get(0);
        return send(Step.Kind.TICKET, ASKING, first, () -> session.enqueueAll(queues, label, value, listsAhead));
    }

    @Override
    public CompletableFuture<Void> dequeue(Ticket ticket) {
        return send(Step.Kind.TICKET, "releasing", ticket.queue(), () -> session.dequeue(ticket));
    }

    @Override
    public <T> Optional<T> unwrap(Class<T> type) {
        return type == SweptSession.class ? Optional.of(type.cast(this)) : session.unwrap(type);
    }

    @Override
    public EventLoop eventLoop() {
        return eventLoop;
    }

    /**
     * Reports the return of a blocking call as a step, if the call has got a lease, or has sent a read or a commit.
     * Each blocking call passes {@link #runUntil} on the caller's thread, so a fault can hold that thread there.
     */
    private final class ReportingLoop implements EventLoop {

        @Override
        public <T extends @Nullable Object> CompletableFuture<T> runUntil(
                Supplier<CompletableFuture<T>> operation, Duration atMost) {
            SweptInstance instance = instance();
            if (instance == null || atMost.isZero()) {
                return session.eventLoop().runUntil(operation, atMost);
            }
            Step earlier = instance.lastRequest();
            long begun = ticker().nanos();
            CompletableFuture<T> call = session.eventLoop().runUntil(operation, atMost);
            try {
                Object result =
                        call.get(atMost.minusNanos(ticker().nanos() - begun).toNanos(), TimeUnit.NANOSECONDS);
                Step request = instance.lastRequest();
                Object value = result instanceof Optional<?> found ? found.orElse(null) : result;
                // The re-entrant forms get a list with one lease for each lock.
                if ((value instanceof List<?> all && !all.isEmpty() ? all.get(0) : value) instanceof Lease lease) {
                    // The token and the state differ between runs.
                    instance.pass(
                            Step.Kind.RESULT, "getting " + lease.toString().replaceAll(" \\(token [^)]*\\)", ""));
                } else if (request != null && !Objects.equals(request, earlier)) {
                    instance.pass(Step.Kind.RESULT, request.action());
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (ExecutionException | TimeoutException | CancellationException e) {
                // The caller learns this from the future.
            }
            return call;
        }

        @Override
        public void execute(Runnable task) {
            session.eventLoop().execute(task);
        }

        @Override
        public Subscription schedule(Runnable task, Duration delay) {
            return session.eventLoop().schedule(task, delay);
        }

        @Override
        public Ticker ticker() {
            return session.eventLoop().ticker();
        }

        @Override
        public boolean inEventLoop() {
            return session.eventLoop().inEventLoop();
        }
    }
}
