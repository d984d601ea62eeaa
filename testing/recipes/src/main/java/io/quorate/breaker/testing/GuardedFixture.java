package io.quorate.breaker.testing;

import static java.util.Objects.requireNonNull;

import io.quorate.SessionId;
import io.quorate.breaker.guard.GuardedBackend;
import io.quorate.breaker.guard.GuardedBackendOptions;
import io.quorate.spi.Backend;
import io.quorate.spi.BackendView;
import io.quorate.spi.Capabilities;
import io.quorate.spi.Session;
import io.quorate.spi.SessionOptions;
import io.quorate.spi.Ticker;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.VirtualTime;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Any fixture with a guard around each of its backends; faults happen to the sessions behind the guards. */
public final class GuardedFixture {

    private final BackendFixture fixture;
    private final GuardedBackendOptions config;
    private final Map<SessionId, Session> behind = new ConcurrentHashMap<>();
    private final Backend first;

    private GuardedFixture(BackendFixture fixture, GuardedBackendOptions config) {
        this.fixture = fixture;
        this.config = config;
        this.first = guarded(fixture.backend());
    }

    /** Puts guards with the default configuration up. */
    public static BackendFixture around(BackendFixture fixture) {
        return around(fixture, GuardedBackendOptions.builder().build());
    }

    /** Puts the guards up, each of which is a {@link GuardedBackend}. */
    public static BackendFixture around(BackendFixture fixture, GuardedBackendOptions config) {
        GuardedFixture guarded = new GuardedFixture(fixture, config);
        return (BackendFixture) Proxy.newProxyInstance(
                BackendFixture.class.getClassLoader(),
                new Class<?>[] {BackendFixture.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "backend" -> guarded.first;
                    case "newBackend" -> guarded.guarded(fixture.newBackend());
                    default -> guarded.pass(method, arguments);
                });
    }

    private Backend guarded(Backend backend) {
        Ticker ticker = fixture.virtualTime().map(VirtualTime::ticker).orElse(Ticker.system());
        return GuardedBackend.around(new Remembering(backend), config, ticker);
    }

    @SuppressWarnings("NullAway") // A method without parameters has no array of arguments.
    private @Nullable Object pass(Method method, Object @Nullable [] arguments) throws Throwable {
        try {
            return method.invoke(fixture, behindTheGuard(arguments));
        } catch (InvocationTargetException e) {
            throw requireNonNull(e.getCause());
        }
    }

    private Object @Nullable [] behindTheGuard(Object @Nullable [] arguments) {
        return arguments == null
                ? null
                : Arrays.stream(arguments)
                        .map(argument -> argument instanceof Session session
                                ? requireNonNull(behind.get(session.id()))
                                : argument)
                        .toArray();
    }

    /** A backend that knows the session of each identity. */
    private final class Remembering implements Backend {

        private final Backend backend;

        Remembering(Backend backend) {
            this.backend = backend;
        }

        @Override
        public CompletableFuture<Session> open(SessionOptions options) {
            CompletableFuture<Session> opening = backend.open(options);
            opening.whenComplete((session, failure) -> {
                if (session != null) {
                    behind.put(session.id(), session);
                }
            });
            return opening;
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

        @Override
        public String toString() {
            return backend.toString();
        }
    }
}
