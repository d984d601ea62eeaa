package io.quorate.spring.internal.calls;

import io.micrometer.observation.Observation;
import io.quorate.lease.StoppableFuture;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;
import reactor.util.context.ContextView;

/**
 * Turns each subscription to the {@code Mono} of an annotated method into an {@link AsyncCall}, on the subscriber's
 * thread. Reactor's context carries the leases of the surrounding calls to nested ones.
 *
 * <p>It keeps Reactor's types out of the other classes, and is loaded only for a method that returns a {@code Mono} or
 * suspends.
 */
final class Monos {

    /** The key under which Spring's reactive clients look for the parent of their observations. */
    private static final String OBSERVATION = "micrometer.observation";

    private Monos() {}

    /** Returns a {@code Mono} that makes one call for each subscription, and cancels it with the subscription. */
    static Object perSubscription(
            Method method,
            ThreadLeases current,
            Supplier<MethodInvocation> copies,
            BiFunction<AsyncCall, MethodInvocation, CompletableFuture<@Nullable Object>> run) {
        return Mono.deferContextual(context -> {
            MethodInvocation copy = copies.get();
            return Mono.fromFuture(() -> run.apply(call(method, copy.getArguments(), current, context), copy));
        });
    }

    /** Returns a call that has no subscriber but its job. */
    static AsyncCall ofJob(Method method, @Nullable Object[] arguments, ThreadLeases current, Observation observation) {
        return call(method, arguments, current, Context.of(OBSERVATION, observation));
    }

    private static AsyncCall call(
            Method method, @Nullable Object[] arguments, ThreadLeases current, ContextView context) {
        return new AsyncCall(
                method,
                arguments,
                current,
                Stream.concat(workIn(context).stream(), current.asyncWork().stream())
                        .distinct()
                        .toList(),
                (mono, around) -> StoppableFuture.of(((Mono<?>) mono)
                        .contextWrite(
                                Context.of(context).put(AsyncWork.class, around).readOnly())
                        .toFuture()),
                AsyncMethod.HAS_REACTIVE_TRANSACTIONS && ReactiveTransactions.isActive(context),
                new CompletableFuture<>());
    }

    /** Returns the annotated calls that surround a subscriber. */
    static List<AsyncWork> workIn(ContextView context) {
        return context.<List<AsyncWork>>getOrEmpty(AsyncWork.class).orElse(List.of());
    }
}
