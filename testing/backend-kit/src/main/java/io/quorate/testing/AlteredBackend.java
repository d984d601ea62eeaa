package io.quorate.testing;

import io.quorate.ForAuthors;
import io.quorate.spi.Backend;
import io.quorate.spi.Session;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Forwards to another backend, and lets a test change what the operations of its sessions return. */
@ForAuthors
public final class AlteredBackend {

    private AlteredBackend() {}

    /** Decides what an operation of a session returns. */
    public interface Alteration {

        /**
         * Returns or throws the result.
         *
         * @param operation the name of the method; {@code watch} is followed by the scope, such as
         *     {@code watch(SUBTREE)}
         * @param call forwards the operation and returns its result
         */
        Object of(String operation, Supplier<Object> call);
    }

    /** Decides what a method of the backend or of one of its sessions returns. */
    public interface Interceptor {

        /**
         * Returns or throws the result.
         *
         * @param target the backend or the session, without the interceptor
         * @param call forwards the call and returns its result
         */
        Object answer(Object target, String method, List<@Nullable Object> arguments, Supplier<Object> call);
    }

    /** Returns a backend whose sessions are altered. */
    public static Backend of(Backend backend, Alteration alteration) {
        return intercepting(backend, (target, method, arguments, call) -> {
            String operation = method + (method.equals("watch") ? "(" + arguments.get(1) + ")" : "");
            return target instanceof Session ? alteration.of(operation, call) : call.get();
        });
    }

    /** Returns a backend all of whose calls, and those of its sessions, go through an interceptor. */
    public static Backend intercepting(Backend backend, Interceptor interceptor) {
        return forwarding(Backend.class, backend, (target, method, arguments, call) -> {
            Object result = interceptor.answer(target, method, arguments, call);
            if (!method.equals("open")) {
                return result;
            }
            @SuppressWarnings("unchecked")
            CompletableFuture<Session> opened = (CompletableFuture<Session>) result;
            return opened.thenApply(session -> forwarding(Session.class, session, interceptor));
        });
    }

    private static <T> T forwarding(Class<T> type, T target, Interceptor interceptor) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, args) -> {
            List<@Nullable Object> arguments = args == null ? List.of() : Arrays.asList(args);
            return interceptor.answer(target, method.getName(), arguments, () -> {
                try {
                    return method.invoke(target, args);
                } catch (InvocationTargetException e) {
                    throw (RuntimeException) e.getCause();
                } catch (IllegalAccessException e) {
                    throw new AssertionError(e);
                }
            });
        }));
    }
}
