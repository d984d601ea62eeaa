package io.quorate.embedded.internal.session;

import io.quorate.BackendUnavailableException;
import io.quorate.QuorateException;
import io.quorate.SessionId;
import io.quorate.embedded.internal.member.Member;
import io.quorate.embedded.internal.tree.txn.Request;
import io.quorate.internal.EscapingLogger;
import io.quorate.spi.Backend;
import io.quorate.spi.BackendView;
import io.quorate.spi.Capabilities;
import io.quorate.spi.OpenSession;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The {@link Backend} for the members of this process. It opens sessions, and closes those that it has opened when it
 * is closed. Several backends can share the same members. Thread-safe.
 */
public final class EmbeddedBackend implements Backend {

    /** The capabilities of every embedded ensemble. */
    public static final Capabilities CAPABILITIES = new Capabilities(
            Capabilities.DEFAULT_MAX_VALUE_BYTES,
            Capabilities.DEFAULT_MAX_COMMIT_SIZE,
            Duration.ofMillis(100),
            Duration.ofSeconds(60));

    private static final Duration ASK_AGAIN = Duration.ofMillis(100);

    private static final Logger log = EscapingLogger.of(EmbeddedBackend.class);

    final FrontEnd frontEnd;
    private final String address;
    private final Supplier<BackendView> view;
    private final Supplier<CompletableFuture<@Nullable QuorateException>> start;
    private final Consumer<EmbeddedBackend> onClose;
    private final AtomicInteger opened = new AtomicInteger();
    private final Set<ClientSession> sessions = ConcurrentHashMap.newKeySet();
    private final Set<ClosableEventLoop> eventLoops = ConcurrentHashMap.newKeySet();

    /** One task for each pending {@link #ask}. Closing this backend runs them, which fails those futures. */
    private final Set<Runnable> unanswered = ConcurrentHashMap.newKeySet();

    private final AtomicBoolean closing = new AtomicBoolean();
    // Refuses new sessions. closeAll sets it early, so only the flag above identifies the first call of close.
    volatile boolean closed;
    private volatile @Nullable Interference interference;

    /**
     * Creates a client.
     *
     * @param frontEnd the sessions of this process
     * @param address the result of {@link #address()}
     * @param view describes the ensemble
     * @param start called before each session is opened. The session fails if the future completes, on any thread, with
     *     the reason why the ensemble cannot start. It completes with null after the start, or at once if others start
     *     the ensemble
     * @param onClose called at the end of the first {@link #close}
     */
    public EmbeddedBackend(
            FrontEnd frontEnd,
            String address,
            Supplier<BackendView> view,
            Supplier<CompletableFuture<@Nullable QuorateException>> start,
            Consumer<EmbeddedBackend> onClose) {
        this.frontEnd = frontEnd;
        this.address = address;
        this.view = view;
        this.start = start;
        this.onClose = onClose;
    }

    @Override
    public CompletableFuture<Session> open(SessionOptions options) {
        CAPABILITIES.check(options);
        if (closed) {
            throw closedException();
        }
        CompletableFuture<@Nullable QuorateException> startFailure = start.get();
        try {
            frontEnd.admission.sessions.take(1);
        } catch (BackendUnavailableException e) {
            return CompletableFuture.failedFuture(e);
        }
        ClosableEventLoop eventLoop;
        try {
            eventLoop =
                    frontEnd.eventLoops.open("quorate-session-" + options.ownerName() + "-" + opened.incrementAndGet());
        } catch (Throwable e) {
            // For example, the process may have as many threads as it can.
            frontEnd.admission.sessions.release(1);
            throw e;
        }
        eventLoops.add(eventLoop);
        SessionOpening opening = new SessionOpening(this, options, eventLoop, startFailure);
        frontEnd.submit(opening::begin);
        startFailure.thenAccept(failure -> {
            if (failure != null) {
                frontEnd.submit(() -> opening.fail(failure));
            }
        });
        return opening.future;
    }

    void began(ClientSession session) {
        sessions.add(session);
        if (interference != null) {
            session.interfere(interference);
        }
    }

    void ended(ClientSession session) {
        sessions.remove(session);
        eventLoopEnded(session.eventLoop);
    }

    /** Releases the session's place in the process's limit on sessions, which {@link #open} has taken. Idempotent. */
    void eventLoopEnded(ClosableEventLoop eventLoop) {
        if (eventLoops.remove(eventLoop)) {
            frontEnd.admission.sessions.release(1);
        }
    }

    /** Lets a test drop messages of all present and future sessions; {@code null} ends that. */
    public void interfere(@Nullable Interference present) {
        interference = present;
        sessions.forEach(session -> session.interfere(present));
    }

    /** Returns a member that serves, or {@code null} if this client can connect to none. */
    @Nullable
    Member servingMember() {
        Interference present = interference;
        boolean mayConnect =
                present == null || present.deliveryOf(Interference.Message.CONNECT) == Interference.Delivery.ARRIVES;
        // Any applied index will do.
        return mayConnect ? frontEnd.servingMember(0) : null;
    }

    /** Returns the event loops that have not ended. */
    public List<ClosableEventLoop> eventLoops() {
        return List.copyOf(eventLoops);
    }

    @Override
    public Capabilities capabilities() {
        return CAPABILITIES;
    }

    @Override
    public String address() {
        return address;
    }

    @Override
    public CompletableFuture<BackendView> describe() {
        return CompletableFuture.completedFuture(view.get());
    }

    /** Returns the sessions that a member of this process knows; none while no member serves. */
    @Override
    public CompletableFuture<List<OpenSession>> sessions() {
        return ask(answer -> {
            Member member = servingMember();
            answer.complete(member == null ? List.of() : sessionsOf(member));
        });
    }

    /**
     * Runs a query on the ensemble's loop, which runs the members and owns their state.
     *
     * @param question runs on the loop, and completes the answer there, now or later
     * @return completes on an event loop, because what depends on it may block; or exceptionally when this client is
     *     closed
     */
    private <T> CompletableFuture<T> ask(Consumer<CompletableFuture<T>> question) {
        ClosableEventLoop eventLoop = frontEnd.eventLoops.open("quorate-answer");
        CompletableFuture<T> answer = new CompletableFuture<>();
        CompletableFuture<T> result = new CompletableFuture<>();
        Runnable fail = () -> result.completeExceptionally(closedException());
        unanswered.add(fail);
        answer.thenAccept(known -> eventLoop.finish(() -> result.complete(known)));
        result.whenComplete((known, failure) -> {
            unanswered.remove(fail);
            answer.cancel(false);
        });
        frontEnd.submit(() -> question.accept(answer));
        if (closed) {
            // A concurrent close may have missed the task that was added above.
            fail.run();
        }
        return result;
    }

    private static IllegalStateException closedException() {
        return new IllegalStateException("this backend is closed; create another one");
    }

    private static List<OpenSession> sessionsOf(Member member) {
        return member.state().sessions().stream()
                .map(session -> new OpenSession(
                        new SessionId(session.id()),
                        Optional.of(session.ownerName()),
                        Optional.of(Duration.ofMillis(session.timeoutMillis())),
                        List.of()))
                .toList();
    }

    @Override
    public boolean canEndSessions() {
        return true;
    }

    @Override
    public CompletableFuture<Void> endSession(SessionId session) {
        return ask(ended -> endSession(session, ended));
    }

    /** Asks a member again until the future is done. A request is lost if its member stops serving. */
    private void endSession(SessionId session, CompletableFuture<Void> ended) {
        if (ended.isDone()) {
            return;
        }
        Member member = servingMember();
        if (member != null) {
            member.requireServing()
                    .control(new Request.CloseSession(session.value(), true), (index, result) -> ended.complete(null));
        }
        frontEnd.after(ASK_AGAIN, () -> endSession(session, ended));
    }

    /** Closes clients, all at once, and returns when all of them are closed. */
    public static void closeAll(Collection<EmbeddedBackend> clients) {
        for (EmbeddedBackend client : clients) {
            client.closed = true;
            client.sessions.forEach(ClientSession::closeAsync);
        }
        clients.forEach(EmbeddedBackend::close);
    }

    @Override
    public void close() {
        closed = true;
        unanswered.forEach(Runnable::run);
        boolean first = closing.compareAndSet(false, true);
        CompletableFuture<?>[] ends =
                sessions.stream().map(ClientSession::closeAsync).toArray(CompletableFuture<?>[]::new);
        frontEnd.awaitEnd(
                CompletableFuture.allOf(ends),
                eventLoops(),
                e -> log.warn("not all sessions were closed in time; the ensemble will expire them", e));
        if (first) {
            onClose.accept(this);
        }
    }
}
