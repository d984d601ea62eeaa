package io.quorate.internal.client;

import static java.util.Objects.requireNonNull;

import io.quorate.QuorateListener;
import io.quorate.Subscription;
import io.quorate.internal.Durations;
import io.quorate.internal.EscapingLogger;
import io.quorate.recipe.AuditLog;
import io.quorate.recipe.CallInterceptor;
import io.quorate.recipe.CallbackExecutor;
import io.quorate.recipe.RecipeContext;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.Ticker;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Implements {@link RecipeContext} by delegating to the sessions, executors and listeners of one client. The client has
 * one root context; {@link #forParts} and {@link #forOperator} derive others from it. Safe for use by many threads.
 */
final class ClientContext implements RecipeContext {

    /** The services that the root context shares with the contexts derived from it. */
    record Services(
            SessionSource sessions,
            Duration operationTimeout,
            CallbackExecutor callbackExecutor,
            Executor taskExecutor,
            Delays delays) {}

    private static final Logger log = EscapingLogger.of(ClientContext.class);

    private final Services services;
    private final SessionSource sessions;
    private final Events events;
    private final CloseActions closeActions;
    private final AuditLog auditLog;
    private final boolean isForParts;

    /** The context from which this one was derived; {@code null} for the root. */
    private final @Nullable ClientContext parent;

    private final Map<Class<?>, Object> shared = new ConcurrentHashMap<>();
    private final ReentrantLock creating = new ReentrantLock();

    ClientContext(Services services, Events events, CloseActions closeActions, AuditLog auditLog) {
        this(services, events, closeActions, auditLog, null, false);
    }

    private ClientContext(
            Services services,
            Events events,
            CloseActions closeActions,
            AuditLog auditLog,
            @Nullable ClientContext parent,
            boolean isForParts) {
        this.services = services;
        this.sessions = services.sessions();
        this.events = events;
        this.closeActions = closeActions;
        this.auditLog = auditLog;
        this.parent = parent;
        this.isForParts = isForParts;
    }

    SessionSource sessions() {
        return sessions;
    }

    @Override
    public SessionOptions sessionOptions() {
        return sessions.options();
    }

    @Override
    public String backendAddress() {
        return "namespace " + sessions.options().namespace() + " of '"
                + sessions.backend().address() + "'";
    }

    @Override
    public Duration operationTimeout() {
        return services.operationTimeout();
    }

    @Override
    public CompletableFuture<Session> session() {
        return sessions.current();
    }

    @Override
    public @Nullable Session openSession() {
        return sessions.openSession();
    }

    @Override
    public <T> CompletableFuture<T> call(Function<Session, CompletableFuture<T>> operation) {
        return sessions.call(requireNonNull(operation, "operation"));
    }

    @Override
    public <T> T await(
            Duration timeout, Supplier<CompletableFuture<T>> operation, Supplier<? extends RuntimeException> onTimeout)
            throws InterruptedException {
        requireNonNull(timeout, "timeout");
        ensureNotInEventLoop();
        T result = Await.within(timeout, sessions, operation, onTimeout);
        interceptor().beforeResult(result);
        return result;
    }

    @Override
    public CallInterceptor interceptor() {
        return isForParts ? CallInterceptor.NONE : sessions.interceptor();
    }

    @Override
    public void awaitRelease(Supplier<CompletableFuture<Void>> release) {
        Await.release(sessions, release);
    }

    @Override
    public void ensureNotInEventLoop() {
        if (sessions.inEventLoop()) {
            throw new IllegalStateException(
                    "a blocking call on the session's event loop would deadlock; use the asynchronous form here");
        }
    }

    @Override
    public boolean mayBlock() {
        return !sessions.inEventLoop() && !callbackExecutor().isCurrent();
    }

    @Override
    public CallbackExecutor callbackExecutor() {
        return services.callbackExecutor();
    }

    @Override
    public Executor taskExecutor() {
        return task -> {
            // The threads have ended, so the task would wait for ever.
            ensureNotClosed();
            services.taskExecutor().execute(task);
        };
    }

    @Override
    public Ticker ticker() {
        return sessions.ticker();
    }

    @Override
    public Subscription schedule(Duration delay, Runnable task) {
        requireNonNull(task, "task");
        return services.delays().scheduleWithRetry(() -> runLogged(task), Durations.capped(delay));
    }

    private static void runLogged(Runnable task) {
        try {
            task.run();
        } catch (Throwable e) {
            log.error("A scheduled task of a recipe threw", e);
        }
    }

    @Override
    public boolean hasListener() {
        return events.isObserved();
    }

    @Override
    public void emit(QuorateListener.Event event) {
        events.emit(requireNonNull(event, "event"));
    }

    @Override
    public <T> T shared(Class<T> type, Function<RecipeContext, T> factory) {
        if (parent != null) {
            return parent.shared(type, factory);
        }
        Object known = shared.get(type);
        return type.cast(known != null ? known : create(type, factory));
    }

    /** Does not use {@code computeIfAbsent}, because a factory may ask for other shared objects. */
    private Object create(Class<?> type, Function<RecipeContext, ?> factory) {
        creating.lock();
        try {
            Object instance = shared.get(type);
            if (instance == null) {
                instance = factory.apply(this);
                shared.put(type, instance);
            }
            return instance;
        } finally {
            creating.unlock();
        }
    }

    @Override
    public RecipeContext forParts() {
        // A part is a recipe within another one, which emits its events and closes it. These close actions never run.
        return new ClientContext(services, Events.NONE, new CloseActions(), auditLog, this, true);
    }

    /** Returns a context of the same client whose actions are those of a named operator. */
    ClientContext forOperator(String name, String reason) {
        return new ClientContext(services, events, closeActions, auditLog.forOperator(name, reason), this, isForParts);
    }

    @Override
    public AuditLog auditLog() {
        return auditLog;
    }

    @Override
    public void ensureNotClosing() {
        if (closeActions.hasBegun() || isClosed()) {
            throw SessionSource.clientClosed();
        }
    }

    @Override
    public boolean isClosed() {
        return sessions.isClosed();
    }

    @Override
    public Subscription onClose(Supplier<? extends CompletableFuture<?>> action) {
        return closeActions.add(action);
    }

    @Override
    public Subscription onCloseLast(Supplier<? extends CompletableFuture<?>> action) {
        return closeActions.addLast(action);
    }

    @Override
    public void beforeSessionCloses(Consumer<Session> action) {
        sessions.beforeClose(action);
    }
}
