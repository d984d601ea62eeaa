package io.quorate.spring.internal.calls;

import java.lang.reflect.Method;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ResolvableType;

/** How an annotated method delivers its result. Loads no class of Reactor or Kotlin. */
public enum ResultKind {
    BLOCKING,
    FUTURE,
    MONO,
    /** Spring presents a suspending function to interceptors as a method that returns a {@code Mono}. */
    SUSPENDING;

    public static ResultKind of(Method method) {
        Class<?> type = method.getReturnType();
        if (KotlinDetector.isSuspendingFunction(method)) {
            return SUSPENDING;
        }
        if (type == CompletableFuture.class || type == CompletionStage.class) {
            return FUTURE;
        }
        return type.getName().equals("reactor.core.publisher.Mono") ? MONO : BLOCKING;
    }

    public boolean isReactive() {
        return this == MONO || this == SUSPENDING;
    }

    /** Returns the type of the value that a method of a class delivers in the end. */
    public static ResolvableType valueOf(Method method, Class<?> type) {
        return switch (of(method)) {
            case BLOCKING -> ResolvableType.forMethodReturnType(method, type);
            case FUTURE, MONO ->
                ResolvableType.forMethodReturnType(method, type).getGeneric(0);
            case SUSPENDING ->
                ResolvableType.forMethodParameter(method, method.getParameterCount() - 1, type)
                        .getGeneric(0);
        };
    }

    /** Returns the types of the parameters, without the continuation of a suspending function. */
    public static Stream<Class<?>> parametersOf(Method method) {
        int hidden = of(method) == SUSPENDING ? 1 : 0;
        return Stream.of(method.getParameterTypes()).limit(method.getParameterCount() - hidden);
    }
}
