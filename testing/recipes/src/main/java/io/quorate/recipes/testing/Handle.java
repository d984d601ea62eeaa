package io.quorate.recipes.testing;

import io.quorate.Quorate;
import io.quorate.QuorateException;
import io.quorate.SessionClosedException;
import io.quorate.Subscription;
import io.quorate.spi.testing.BackendFixture;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One row of the table of {@link HandleContract}: how to get a handle, and which of its methods begin no work.
 *
 * @param <T> the public type of the handle
 */
final class Handle<T> {

    /**
     * The surroundings of a handle.
     *
     * @param client the client of the handle
     */
    record Setup(BackendFixture fixture, Quorate client, Supplier<Quorate> otherClient) {

        /** Returns a second client, for changes and contention. */
        Quorate other() {
            return otherClient.get();
        }

        <V extends @Nullable Object> V await(CompletableFuture<V> future) {
            return fixture.await(future);
        }

        /** Waits until a value is present. */
        <V> V present(Supplier<Optional<V>> value) {
            fixture.eventually(() -> value.get().isPresent(), "the handle exists");
            return value.get().orElseThrow();
        }
    }

    /** Something that a test does with a handle, and that may block. */
    @FunctionalInterface
    interface Action<T> {
        void on(T handle, Setup setup) throws InterruptedException;
    }

    /**
     * A method that registers a listener.
     *
     * @param trigger causes a call of the listeners
     */
    record Listening<T>(BiFunction<T, Runnable, Subscription> register, Action<T> trigger, boolean reportsStateFirst) {}

    /** The methods that begin no work in any handle. */
    private static final Set<String> COMMON_READS = Set.of("name", "state", "lastFailure", "close", "closeAsync");

    final Class<? super T> type;
    final Function<Setup, T> create;
    final List<Listening<T>> listenings = new ArrayList<>();
    final List<Action<T>> timedWaits = new ArrayList<>();

    private final String name;
    private final Set<String> reads = new HashSet<>(COMMON_READS);
    private final Set<String> lastReads = new HashSet<>();
    private final Set<String> queries = new HashSet<>();
    private final Map<String, Class<? extends QuorateException>> ownFailures = new HashMap<>();

    Handle(String name, Class<? super T> type, Function<Setup, T> create) {
        this.name = name;
        this.type = type;
        this.create = create;
    }

    /** Names methods that need no backend and begin no work, and so keep working after a close. */
    Handle<T> reads(String... methods) {
        reads.addAll(List.of(methods));
        return this;
    }

    /** Names methods that refuse a closed handle, but still return its last state after its client has closed. */
    Handle<T> readsAfterClientClose(String... methods) {
        lastReads.addAll(List.of(methods));
        return this;
    }

    /** Names methods that only ask the backend, and so work for as long as the client is open. */
    Handle<T> queries(String... methods) {
        queries.addAll(List.of(methods));
        return this;
    }

    /** Names methods that report a close as what it means for this handle, such as the loss of a lease. */
    Handle<T> failsWith(Class<? extends QuorateException> failure, String... methods) {
        Stream.of(methods).forEach(method -> ownFailures.put(method, failure));
        return this;
    }

    /** Adds a method that registers a listener of events. */
    Handle<T> onEvent(BiFunction<T, Runnable, Subscription> register, Action<T> trigger) {
        listenings.add(new Listening<>(register, trigger, false));
        return this;
    }

    /** Adds a method that registers a listener of a state. */
    Handle<T> onChange(BiFunction<T, Runnable, Subscription> register, Action<T> trigger) {
        listenings.add(new Listening<>(register, trigger, true));
        return this;
    }

    /** Adds a timed wait for something that does not happen. */
    Handle<T> timesOut(Action<T> wait) {
        timedWaits.add(wait);
        return this;
    }

    /** Returns the public methods of the type, static ones included, in a fixed order. */
    List<Method> methods() {
        return Stream.of(type.getMethods())
                .filter(method -> method.getDeclaringClass() != Object.class && !method.isSynthetic())
                .sorted(Comparator.comparing(Method::toString))
                .toList();
    }

    /** Returns what a method should throw after a close, given what most methods throw; empty if it keeps working. */
    Optional<Class<? extends RuntimeException>> failureOf(Method method, Class<? extends RuntimeException> usual) {
        if (ownFailures.containsKey(method.getName())) {
            return Optional.of(ownFailures.get(method.getName()));
        }
        if (queries.contains(method.getName()) && usual != SessionClosedException.class) {
            return Optional.empty();
        }
        if (lastReads.contains(method.getName()) && usual == SessionClosedException.class) {
            return Optional.empty();
        }
        boolean isSetter =
                method.getReturnType() == type && type.getSimpleName().endsWith("Builder");
        return isSetter || reads.contains(method.getName()) ? Optional.empty() : Optional.of(usual);
    }

    @Override
    public String toString() {
        return name;
    }
}
