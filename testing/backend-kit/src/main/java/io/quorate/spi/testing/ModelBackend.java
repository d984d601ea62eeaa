package io.quorate.spi.testing;

import io.quorate.BackendUnavailableException;
import io.quorate.ForAuthors;
import io.quorate.SessionId;
import io.quorate.spi.Backend;
import io.quorate.spi.BackendView;
import io.quorate.spi.Capabilities;
import io.quorate.spi.OpenSession;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * A client of the {@link ModelService}: the backend contract as a program, for tests of recipes and of the contract
 * suite.
 *
 * <p>The model is strict: it refuses everything that the interface forbids, also where a real backend might let it
 * pass. Confined to the thread of its {@link VirtualTime}. Waiting for it means running that world, so {@link #close()}
 * runs it until all sessions have ended, unless it is called from within an event, where it begins the end only.
 *
 * <p>Between sessions of one client there is no difference but the event loop: each has a connection of its own.
 */
@ForAuthors
public final class ModelBackend implements Backend {

    /** How long an attempt to connect or to close a session may take. */
    static final Duration CONNECTION_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration RETRY_DELAY = Duration.ofMillis(50);

    private static final Capabilities CAPABILITIES = new Capabilities(
            Capabilities.DEFAULT_MAX_VALUE_BYTES,
            Capabilities.DEFAULT_MAX_COMMIT_SIZE,
            Duration.ofSeconds(1),
            Duration.ofMinutes(1));

    private final ModelService service;
    private final VirtualTime time;
    private final String name;
    private final Set<ModelSession> sessions = new LinkedHashSet<>();
    private final List<VirtualEventLoop> eventLoops = new ArrayList<>();
    private boolean closed;

    ModelBackend(ModelService service, VirtualTime time, String name) {
        this.service = service;
        this.time = time;
        this.name = name;
    }

    @Override
    public CompletableFuture<Session> open(SessionOptions options) {
        time.checkThread();
        CAPABILITIES.check(options);
        if (closed) {
            throw new IllegalStateException("this backend is closed; create a new one");
        }
        VirtualEventLoop eventLoop = time.newEventLoop(name + "/" + options.ownerName());
        eventLoops.add(eventLoop);
        Opening opening = new Opening(options, eventLoop);
        eventLoop.execute(opening::attempt);
        eventLoop.schedule(opening::giveUp, CONNECTION_TIMEOUT);
        return opening.result;
    }

    /** One call of {@link #open}: tries until the service answers or time is up. */
    private final class Opening {

        private final CompletableFuture<Session> result = new CompletableFuture<>();
        private final SessionOptions options;
        private final VirtualEventLoop eventLoop;
        private boolean ended;

        Opening(SessionOptions options, VirtualEventLoop eventLoop) {
            this.options = options;
            this.eventLoop = eventLoop;
        }

        void attempt() {
            if (ended || result.isDone()) {
                ended = true;
                eventLoop.shutdown();
                return;
            }
            if (!service.isRunning()) {
                eventLoop.schedule(this::attempt, RETRY_DELAY);
                return;
            }
            ModelSession session = new ModelSession(ModelBackend.this, service, eventLoop, options);
            session.open(() -> accepted(session), () -> eventLoop.schedule(this::attempt, RETRY_DELAY));
        }

        private void accepted(ModelSession session) {
            sessions.add(session);
            boolean wanted = !ended;
            ended = true;
            if (!wanted || !result.complete(session)) {
                session.close();
            }
        }

        void giveUp() {
            if (!ended) {
                ended = true;
                result.completeExceptionally(new BackendUnavailableException(
                        "no connection within " + CONNECTION_TIMEOUT + "; check that the service runs, then retry",
                        null));
            }
        }
    }

    @Override
    public Capabilities capabilities() {
        return CAPABILITIES;
    }

    @Override
    public String address() {
        return "model";
    }

    @Override
    public CompletableFuture<BackendView> describe() {
        time.checkThread();
        CompletableFuture<BackendView> view = new CompletableFuture<>();
        time.after(service.maxLatency(), () -> view.complete(view()));
        return view;
    }

    @Override
    public CompletableFuture<List<OpenSession>> sessions() {
        time.checkThread();
        CompletableFuture<List<OpenSession>> sessions = new CompletableFuture<>();
        time.after(service.maxLatency(), () -> sessions.complete(service.openSessions()));
        return sessions;
    }

    @Override
    public boolean canEndSessions() {
        return true;
    }

    @Override
    public CompletableFuture<Void> endSession(SessionId session) {
        time.checkThread();
        CompletableFuture<Void> ended = new CompletableFuture<>();
        time.after(service.maxLatency(), () -> {
            service.expire(session);
            ended.complete(null);
        });
        return ended;
    }

    private BackendView view() {
        boolean up = service.isRunning();
        return new BackendView(
                "model",
                up,
                List.of(new BackendView.Member(
                        "model",
                        up ? BackendView.Role.STANDALONE : BackendView.Role.UNREACHABLE,
                        OptionalLong.empty(),
                        up ? Optional.of(service.maxLatency()) : Optional.empty(),
                        up ? OptionalInt.of(service.sessionCount()) : OptionalInt.empty(),
                        up ? OptionalInt.of(service.sessionCount()) : OptionalInt.empty(),
                        OptionalLong.empty(),
                        Optional.empty())));
    }

    @Override
    public void close() {
        time.checkThread();
        closed = true;
        for (ModelSession session : List.copyOf(sessions)) {
            session.closeAsync();
        }
        if (!time.isStepping()) {
            time.runUntil(sessions::isEmpty);
        }
    }

    void ended(ModelSession session) {
        sessions.remove(session);
    }

    VirtualTime time() {
        return time;
    }

    /** Returns the names of the event loops that have not ended. */
    List<String> liveEventLoops() {
        return eventLoops.stream()
                .filter(eventLoop -> !eventLoop.isTerminated())
                .map(VirtualEventLoop::toString)
                .toList();
    }

    @Override
    public String toString() {
        return name;
    }
}
