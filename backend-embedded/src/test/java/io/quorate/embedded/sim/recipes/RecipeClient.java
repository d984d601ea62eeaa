package io.quorate.embedded.sim.recipes;

import io.quorate.BackendUnavailableException;
import io.quorate.Quorate;
import io.quorate.QuorateException;
import io.quorate.embedded.sim.ClientProcess;
import io.quorate.embedded.sim.SimRandom;
import io.quorate.embedded.sim.SimulatedEngine;
import io.quorate.spi.Backend;
import io.quorate.spi.BackendView;
import io.quorate.spi.Capabilities;
import io.quorate.spi.EventLoop;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.WatchBatch;
import io.quorate.spi.WatchListener;
import io.quorate.testing.AlteredBackend;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A client of the recipes in a simulated process. Its callbacks and its users' code run on one event loop of that
 * process.
 */
final class RecipeClient implements ClientProcess.Resident {

    /** The behaviour of the user's tasks, listeners and codecs on this instance. */
    enum UserCode {
        WORKS,
        /** Throws at once. */
        FAILS,
        /** Does not return, and ignores its stop signal. See {@link RecipeClient#whenNotHanging}. */
        HANGS
    }

    private final SimulatedEngine engine;
    private final String instanceName;
    private final int release;
    private final BooleanSupplier isBackendUnreachable;
    private final DelayedWatches watches = new DelayedWatches();
    private final List<Runnable> hanging = new ArrayList<>();
    private final ClientProcess process;
    private final EventLoop eventLoop;
    private final Quorate quorate;
    private @Nullable Session session;
    private UserCode userCode = UserCode.WORKS;
    private boolean closing;
    private boolean closed;

    RecipeClient(
            SimulatedEngine engine,
            int number,
            String instanceName,
            int release,
            UnaryOperator<Quorate.Builder> settings,
            BooleanSupplier isBackendUnreachable) {
        this.engine = engine;
        this.instanceName = instanceName;
        this.release = release;
        this.isBackendUnreachable = isBackendUnreachable;
        this.process = engine.newProcess(number, this);
        this.eventLoop = process.newEventLoop("callbacks of " + name());
        Quorate.Builder options = Quorate.builder()
                .ownerName(instanceName)
                .sessionTimeout(Duration.ofMillis(engine.random().between(150, 900)))
                .callbackExecutor(eventLoop);
        this.quorate = settings.apply(options)
                .openLazily(AlteredBackend.intercepting(new Remembering(process.newBackend()), watches));
    }

    /** A backend that remembers the newest session for the faults. */
    private final class Remembering implements Backend {
        private final Backend backend;

        Remembering(Backend backend) {
            this.backend = backend;
        }

        @Override
        public CompletableFuture<Session> open(SessionOptions options) {
            if (isBackendUnreachable.getAsBoolean()) {
                return CompletableFuture.failedFuture(
                        new BackendUnavailableException("the backend is unreachable", null));
            }
            return backend.open(options).thenApply(opened -> {
                engine.trace(name(), "session " + opened.id());
                session = opened;
                return process.number() % 2 == 0 ? opened : reticent(opened);
            });
        }

        @Override
        public Capabilities capabilities() {
            return backend.capabilities();
        }

        @Override
        public String address() {
            return backend.address();
        }

        @Override
        public CompletableFuture<BackendView> describe() {
            return backend.describe();
        }

        @Override
        public void close() {
            backend.close();
        }
    }

    /**
     * Returns a session that does not say which ticket is the first, as with ZooKeeper, so that its client has to read
     * the queue.
     */
    private static Session reticent(Session session) {
        return (Session) Proxy.newProxyInstance(
                Session.class.getClassLoader(), new Class<?>[] {Session.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("watch")) {
                        arguments[2] = withoutFirst((WatchListener) arguments[2]);
                    }
                    try {
                        return method.invoke(session, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private static WatchListener withoutFirst(WatchListener listener) {
        return new WatchListener() {
            @Override
            public void onBatch(WatchBatch batch) {
                List<WatchBatch.Change> changes = batch.changes().stream()
                        .map(change -> change instanceof WatchBatch.Change.Removed
                                ? new WatchBatch.Change.Removed(change.key())
                                : change)
                        .toList();
                listener.onBatch(new WatchBatch(batch.revision(), batch.initial(), batch.gap(), changes));
            }

            @Override
            public void onEnd(QuorateException cause) {
                listener.onEnd(cause);
            }
        };
    }

    /** Returns the name of the process in the trace, which is unique. */
    String name() {
        return "c" + process.number();
    }

    /** Returns the owner name of the client. A process that replaces another one may have the same. */
    String instanceName() {
        return instanceName;
    }

    /** Returns the number of deployments before this client's release. Workloads derive their options from it. */
    int release() {
        return release;
    }

    SimulatedEngine engine() {
        return engine;
    }

    SimRandom random() {
        return engine.random();
    }

    Quorate quorate() {
        return quorate;
    }

    ClientProcess process() {
        return process;
    }

    @Override
    public @Nullable Session session() {
        return session;
    }

    /** Returns whether the process exists, even if it is paused. */
    boolean isAlive() {
        return !process.isDead();
    }

    /** Returns whether a deployment or the end of the run closes the client, so that users begin nothing new. */
    boolean isClosing() {
        return closing;
    }

    boolean isClosed() {
        return closed;
    }

    void close() {
        closing = true;
        quorate.closeAsync().thenRun(() -> closed = true);
        process.planRun();
    }

    // ---- faults

    void kill() {
        if (isAlive()) {
            process.die();
        }
    }

    /** Starts or ends a time in which the watches of this client skip states. */
    void skipStates(boolean skips) {
        watches.delay(skips);
        process.planRun();
    }

    void setUserCode(UserCode behaviour) {
        if (behaviour != userCode) {
            trace(() -> "has user code that " + behaviour);
        }
        userCode = behaviour;
        if (behaviour != UserCode.HANGS) {
            hanging.forEach(this::soon);
            hanging.clear();
        }
    }

    // ---- users

    /** Returns how the user's code behaves now. It always works after the faults. */
    UserCode userCode() {
        return userCode;
    }

    /** Runs an action of a user at once, or on the client's event loop when the user's code no longer hangs. */
    void whenNotHanging(Runnable action) {
        if (userCode == UserCode.HANGS) {
            hanging.add(action);
        } else {
            action.run();
        }
    }

    /**
     * Runs an action of a user on the client's event loop, after a random time of at most {@code maxMillis} on its
     * clock.
     */
    void later(int maxMillis, Runnable action) {
        eventLoop.schedule(action, Duration.ofNanos(random().between(100_000, maxMillis * 1_000_000L)));
        process.planRun();
    }

    /** Repeats an action of a user while a condition holds, with random pauses as in {@link #later}. */
    void repeat(int maxMillis, BooleanSupplier condition, Runnable action) {
        later(maxMillis, () -> {
            if (condition.getAsBoolean()) {
                action.run();
                repeat(maxMillis, condition, action);
            }
        });
    }

    /** Runs an action of a user on the client's event loop as soon as possible. */
    void soon(Runnable action) {
        eventLoop.execute(action);
    }

    /** Adds an action of a user to the trace. */
    void trace(Supplier<String> what) {
        if (engine.isTracing()) {
            engine.trace(name(), what.get());
        }
    }

    @Override
    public String describe() {
        Session present = session;
        return name()
                + (process.isDead() ? " dead" : process.isPaused() ? " paused" : "")
                + (closed ? " closed" : "")
                + (present == null ? " without session" : " " + present.id() + " " + present.state());
    }
}
