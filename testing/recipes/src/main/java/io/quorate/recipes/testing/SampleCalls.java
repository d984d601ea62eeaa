package io.quorate.recipes.testing;

import static java.util.Objects.requireNonNull;

import io.quorate.Bytes;
import io.quorate.Commit;
import io.quorate.Entry;
import io.quorate.Guard;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.SessionId;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.breaker.CircuitBreakerOptions;
import io.quorate.config.ConfigCodec;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.RequestCounts;
import io.quorate.config.Rollout;
import io.quorate.discovery.Endpoint;
import io.quorate.job.Schedule;
import io.quorate.lease.Acquirable;
import io.quorate.lease.Contender;
import io.quorate.queue.TaskQueue;
import io.quorate.value.DistributedAtomicLong;
import io.quorate.value.ValueCodec;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Calls the methods of a handle with valid arguments, by reflection, so that a new method needs no new test. */
final class SampleCalls {

    /** The type of the sample configuration. */
    record Limits(int limit) {}

    private static final Key KEY = Key.of("/sample");
    private static final SessionId SESSION = new SessionId(1);
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final Object handle;
    private final List<Object> samples;

    SampleCalls(Quorate client, Object handle) {
        this.handle = handle;
        this.samples = List.of(
                handle instanceof DistributedAtomicLong ? (Object) 1L : "sample",
                "sample",
                client,
                KEY,
                Guard.exists(KEY),
                SESSION,
                SECOND,
                Bytes.EMPTY,
                Limits.class,
                List.of("sample"),
                Map.of("sample", "sample"),
                Path.of("target", "sample"),
                new IllegalStateException("sample"),
                new Endpoint("localhost", 1),
                Schedule.every(Duration.ofDays(1)),
                new Entry(KEY, null, 1, 1, null, Instant.EPOCH),
                ValueCodec.text(),
                ConfigCodec.raw(),
                ConfigUpdate.create().set("limit", "1"),
                Rollout.inStages("1"),
                new RequestCounts(),
                CircuitBreakerOptions.builder().build(),
                CircuitBreaker.ManualOverride.forcedOpen("sample", SECOND),
                Commit.builder().create(KEY, Bytes.EMPTY).build(),
                new TaskQueue.Task(KEY, Bytes.EMPTY, 0, Instant.EPOCH, Optional.empty()),
                new Contender("sample", SESSION, 1, Instant.EPOCH, Contender.Mode.EXCLUSIVE, 1, Optional.empty(), KEY));
    }

    /** Returns a valid argument for each parameter. */
    @Nullable
    Object[] arguments(Method method) {
        return Stream.of(method.getParameterTypes()).map(this::sample).toArray();
    }

    Object sample(Class<?> type) {
        if (type.isPrimitive()) {
            return type == boolean.class ? (Object) true : (Object) 1;
        }
        if (type.isEnum()) {
            return type.getEnumConstants()[0];
        }
        return samples.stream().filter(type::isInstance).findFirst().orElseGet(() -> doingNothing(type));
    }

    private static Object doingNothing(Class<?> type) {
        return Proxy.newProxyInstance(
                SampleCalls.class.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    Class<?> result = method.getReturnType();
                    if (result.isPrimitive() && result != void.class) {
                        return result == boolean.class
                                ? (Object) true
                                : result == long.class ? (Object) 1L : (Object) 1;
                    }
                    // A blocking task must not return a future.
                    return type != Acquirable.Computation.class && result.isAssignableFrom(CompletableFuture.class)
                            ? CompletableFuture.completedFuture(null)
                            : null;
                });
    }

    /** Calls a method, and throws what it throws. */
    @Nullable
    Object call(Method method, @Nullable Object[] arguments) throws Throwable {
        try {
            return method.invoke(handle, arguments);
        } catch (InvocationTargetException e) {
            throw requireNonNull(e.getCause());
        }
    }

    /** Returns the name and the parameter types of a method. */
    static String signature(Method method) {
        return Stream.of(method.getParameterTypes())
                .map(Class::getSimpleName)
                .collect(Collectors.joining(", ", method.getName() + "(", ")"));
    }
}
