package io.quorate.testing.junit;

import io.quorate.Quorate;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.Statement;
import java.sql.Wrapper;
import org.jspecify.annotations.Nullable;

/** Makes the calls of an interface steps, and lets them fail. See {@link Sweep#marked}. */
record MarkingProxy(Quorate client, Class<?> type, Object target) implements InvocationHandler {

    static Object of(Quorate client, Class<?> type, Object target) {
        return Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, new MarkingProxy(client, type, target));
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public @Nullable Object invoke(Object proxy, Method method, @Nullable Object @Nullable [] arguments)
            throws Throwable {
        String name = method.getName();
        if (method.getDeclaringClass() == Object.class) {
            if (arguments != null) {
                // This is equals. Spring finds the connection of a transaction by its data source.
                return proxy == arguments[0];
            }
        } else if (!Wrapper.class.isAssignableFrom(type) || name.startsWith("execute") || name.equals("commit")) {
            if (SweptClient.mark(client, Step.Kind.MARKED_CALL, type.getSimpleName() + "." + name)) {
                if (target instanceof Connection connection && !connection.getAutoCommit()) {
                    // A commit that fails ends its transaction.
                    connection.rollback();
                }
                throw InjectedFailure.of(method);
            }
        }
        // The interface may be private to the test.
        method.trySetAccessible();
        try {
            Object result = method.invoke(target, arguments);
            Class<?> returned = method.getReturnType();
            boolean leadsToSteps = returned == Connection.class || Statement.class.isAssignableFrom(returned);
            return result != null && leadsToSteps ? of(client, returned, result) : result;
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }
}
