package io.quorate.recipes.testing;

import static java.util.Objects.requireNonNull;

import io.quorate.Commit;
import io.quorate.Guard;
import io.quorate.Key;
import io.quorate.Op;
import io.quorate.Quorate;
import io.quorate.SessionClosedException;
import io.quorate.breaker.CircuitBreakerOptions;
import io.quorate.breaker.guard.GuardedBackend;
import io.quorate.breaker.guard.GuardedBackendOptions;
import io.quorate.config.ConfigEntries;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigUpdate;
import io.quorate.lease.FencingGate;
import io.quorate.spi.Backend;
import io.quorate.spi.Ticker;
import io.quorate.spi.TicketName;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.spi.testing.VirtualTime;
import io.quorate.testing.AlteredBackend;
import io.quorate.value.DistributedAtomicLong;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A model with clients for one case of a test that calls the API by reflection. Records the first client's writes. */
final class SampleModel implements AutoCloseable {

    private final ModelFixture fixture = new ModelFixture(1, Duration.ofMillis(1));
    private final Set<Quorate> clients = new LinkedHashSet<>();
    private final List<Object> writes = new ArrayList<>();
    private final Backend backend;
    private Handle.@Nullable Setup setup;
    private @Nullable Quorate other;

    SampleModel() {
        this((target, method, arguments, call) -> call.get());
    }

    SampleModel(AlteredBackend.Interceptor link) {
        backend = AlteredBackend.intercepting(
                fixture.backend(),
                (target, method, arguments, call) -> link.answer(target, method, arguments, () -> {
                    if (method.equals("commit") || method.startsWith("enqueue")) {
                        writes.add(requireNonNull(arguments.get(0)));
                    }
                    return call.get();
                }));
    }

    VirtualTime time() {
        return fixture.time();
    }

    /** Returns each commit that was sent, and the queues of each request for tickets. */
    List<Object> writes() {
        return writes;
    }

    /** Returns the keys of the tickets of all clients. */
    List<Key> tickets() {
        return fixture.service().keys().stream()
                .filter(key -> TicketName.isReserved(key.name()))
                .toList();
    }

    Handle.Setup setup() {
        if (setup == null) {
            setup = new Handle.Setup(fixture, open("client", backend), this::other);
        }
        return setup;
    }

    private Quorate other() {
        if (other == null) {
            other = open("other", fixture.backend());
        }
        return other;
    }

    private Quorate open(String owner, Backend on) {
        Quorate client = fixture.await(options(owner).openAsync(on));
        adopt(client);
        return client;
    }

    private Quorate.Builder options(String owner) {
        return Quorate.builder()
                .ownerName(owner)
                .sessionTimeout(Duration.ofSeconds(30))
                .operationTimeout(Duration.ofSeconds(2))
                .marksNamespace(false)
                .callbackExecutor(time().newEventLoop("callbacks of " + owner));
    }

    /** Closes a client with this model, and returns whether it is new. */
    boolean adopt(Quorate client) {
        return clients.add(client);
    }

    Object[] arguments(Executable member, @Nullable Object receiver) {
        return Stream.of(member.getParameterTypes())
                .map(type -> type == Object.class && receiver instanceof DistributedAtomicLong ? 1L : sample(type))
                .toArray();
    }

    /** Returns a valid value of a type, and fails if it knows none. */
    Object sample(Class<?> type) {
        if (type == Backend.class) {
            return backend;
        } else if (type == Ticker.class) {
            return time().ticker();
        } else if (type == GuardedBackend.class) {
            return GuardedBackend.around(
                    backend, GuardedBackendOptions.builder().build(), time().ticker());
        } else if (type == Quorate.Builder.class) {
            return options("built");
        } else if (type == UnaryOperator.class) {
            return (UnaryOperator<Object>) old -> old instanceof Long ? (Object) 7L : "changed";
        }
        return values().filter(type::isInstance).findFirst().orElseGet(() -> handleOrValue(type));
    }

    private static Stream<Object> values() {
        return Stream.of(
                "sample",
                Duration.ofSeconds(1),
                Instant.EPOCH,
                ZoneOffset.UTC,
                Optional.empty(),
                OptionalInt.empty(),
                OptionalLong.empty(),
                List.of(),
                new TreeSet<>(),
                new TreeMap<>(),
                Guard.exists(Key.of("sample")),
                FencingGate.resumeAt(1),
                ConfigEntries.ofText(Map.of()),
                new SessionClosedException("sample"),
                Commit.builder(),
                new Op.Delete(Key.of("sample"), Op.ANY_REVISION),
                GuardedBackendOptions.builder().build(),
                CircuitBreakerOptions.builder(),
                GuardedBackendOptions.builder());
    }

    private Object handleOrValue(Class<?> type) {
        if (type.isPrimitive()) {
            return type == boolean.class ? (Object) true : (Object) 1;
        }
        Optional<Handle<?>> row = HandleTable.rows()
                .filter(each -> type.isAssignableFrom(each.type))
                .findFirst();
        if (row.isPresent()) {
            return row.get().create.apply(setup());
        }
        if (type == ConfigPublisher.Difference.class) {
            ConfigPublisher publisher = setup().client().configPublisher("sample");
            fixture.await(publisher.publishAsync(ConfigUpdate.create().set("limit", "1")));
            return fixture.await(publisher.diffAsync(1, 1));
        }
        try {
            return new SampleCalls(setup().client(), this).sample(type);
        } catch (IllegalArgumentException noSample) {
            try {
                Constructor<?> constructor = type.getConstructors()[0];
                return constructor.newInstance(arguments(constructor, null));
            } catch (ReflectiveOperationException | IndexOutOfBoundsException e) {
                throw new IllegalStateException("add a sample of " + type, e);
            }
        }
    }

    /** Calls a method or a constructor, and throws what it throws. */
    static @Nullable Object invoke(Executable member, @Nullable Object receiver, Object[] arguments) throws Throwable {
        try {
            return member instanceof Method method
                    ? method.invoke(receiver, arguments)
                    : ((Constructor<?>) member).newInstance(arguments);
        } catch (InvocationTargetException e) {
            throw requireNonNull(e.getCause());
        }
    }

    @Override
    public void close() {
        try (fixture) {
            clients.forEach(client -> fixture.await(client.closeAsync()));
        }
    }
}
