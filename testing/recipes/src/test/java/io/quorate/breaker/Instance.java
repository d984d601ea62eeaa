package io.quorate.breaker;

import io.quorate.client.TestContext;
import io.quorate.recipe.RecipeContext;
import io.quorate.spi.Backend;
import io.quorate.spi.EventLoop;
import io.quorate.spi.Session;
import io.quorate.spi.testing.ModelFixture;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One instance of an application in the simulation: a client, its breaker, and a count of what it commits. */
final class Instance {

    final String name;
    final CircuitBreaker breaker;
    final RecipeContext context;

    /** The times of its commits, on the clock of the world. */
    final List<Long> commits = new ArrayList<>();

    private final ModelFixture fixture;

    Instance(String name, ModelFixture fixture, CircuitBreakerOptions config) {
        this.name = name;
        this.fixture = fixture;
        EventLoop callbacks = fixture.time().newEventLoop("callbacks of " + name);
        this.context = TestContext.on(counting(fixture.newBackend()), fixture.options(name), callbacks, callbacks);
        fixture.await(context.session());
        CircuitBreaker.connect(context);
        this.breaker = CircuitBreaker.of(context, BreakerWorld.NAME, config);
    }

    CircuitBreaker.View view() {
        return breaker.view();
    }

    boolean is(CircuitBreaker.State state) {
        return view().state() == state;
    }

    /** Makes a call that ends at once. */
    void call(boolean succeeds) {
        breaker.tryAcquirePermission().ifPresent(permission -> end(permission, succeeds));
    }

    void end(CircuitBreaker.Permission permission, boolean succeeds) {
        if (succeeds) {
            permission.onSuccess();
        } else {
            permission.onError(new IllegalStateException("the service is down"));
        }
    }

    /** Returns the session as the fixture knows it, for faults. */
    Optional<Session> session() {
        return Optional.ofNullable(raw);
    }

    private @Nullable Session raw;

    private Backend counting(Backend backend) {
        return (Backend) Proxy.newProxyInstance(
                Backend.class.getClassLoader(), new Class<?>[] {Backend.class}, (proxy, method, arguments) -> {
                    Object result = invoke(backend, method, arguments);
                    return method.getName().equals("open")
                            ? ((CompletableFuture<?>) result).thenApply(session -> counting((Session) session))
                            : result;
                });
    }

    private Session counting(Session session) {
        raw = session;
        return (Session) Proxy.newProxyInstance(
                Session.class.getClassLoader(), new Class<?>[] {Session.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("commit")) {
                        commits.add(fixture.time().ticker().nanos());
                    }
                    return invoke(session, method, arguments);
                });
    }

    private static Object invoke(Object target, Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
