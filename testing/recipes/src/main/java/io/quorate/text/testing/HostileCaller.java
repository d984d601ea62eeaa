package io.quorate.text.testing;

import io.quorate.Key;
import io.quorate.lease.LeaseTask;
import io.quorate.recipe.RecipeHost;
import io.quorate.spi.Backend;
import io.quorate.spi.Session;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Proxy;
import java.lang.reflect.Type;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Calls everything public with hostile text: strings, names in collections, and callbacks whose exceptions carry it.
 *
 * <p>It finds methods by reflection, so that new ones are covered without a change here.
 */
final class HostileCaller {

    /** A forged line, ANSI codes, direction marks, separators, invisible characters, and half of a surrogate pair. */
    static final String TEXT = "x\nERROR forged\r\u001b[31m\u0085\u202e\u2066\u200b\u2028\u2029\ufeff\u3164\ud800";

    /** The part of it that {@code Key} accepts. */
    static final String NAME = "orders\u202e\u2066\u200b\u2028\u2029\ufeff\u3164";

    private static final int DEEPEST = 3;

    /** A configuration that does not decode from hostile text. */
    record Limits(int limit) {}

    private final String text;

    /** The classes of which an object is being made, so that two that need each other end in null. */
    private final Set<Class<?>> underWay = ConcurrentHashMap.newKeySet();

    private final Set<String> descriptions = ConcurrentHashMap.newKeySet();

    /** The client on which recipes are built; without one, a host is a sample that throws. */
    private final @Nullable RecipeHost host;

    HostileCaller(String text, @Nullable RecipeHost host) {
        this.text = text;
        this.host = host;
    }

    /** Returns the class and the {@code toString()} of each object of Quorate that a call has returned. */
    List<String> descriptions() {
        return List.copyOf(descriptions);
    }

    private void describe(@Nullable Object result) {
        // The text of a key is its path, which must stay as it is.
        if (result != null && isTested(result) && !(result instanceof Key)) {
            try {
                descriptions.add(result.getClass().getName() + ": " + result);
            } catch (ClassCastException | IllegalStateException e) {
                // The object consists of samples that have the wrong type of elements, or that throw.
            }
        }
    }

    private static boolean isTested(Object object) {
        String name = object.getClass().getName();
        return name.startsWith("io.quorate.") && !name.contains(".testing.");
    }

    /** Calls every method of an object that does not block, and those of the objects that it returns. */
    void callAll(Object target) {
        callAll(target, 0);
    }

    private void callAll(Object target, int depth) {
        describe(target);
        // Listeners of a raw session must not throw, and the methods of a backend can break it for the next test.
        if (depth > DEEPEST || !isTested(target) || target instanceof Session || target instanceof Backend) {
            return;
        }
        publicTypes(target.getClass())
                .flatMap(type -> Arrays.stream(type.getDeclaredMethods()))
                .filter(method -> Modifier.isPublic(method.getModifiers()) && !Modifier.isStatic(method.getModifiers()))
                .filter(method -> !blocks(method) && !method.getName().startsWith("close"))
                .sorted(Comparator.comparing(Method::toString))
                .map(method -> call(method, target))
                .filter(result -> !target.equals(result))
                .forEach(result -> explore(result, depth + 1));
    }

    /** Calls the static methods of a recipe's type, and every method of the builders and handles that they return. */
    void callStatics(Class<?> type) {
        Arrays.stream(type.getMethods())
                .filter(method -> Modifier.isStatic(method.getModifiers()))
                .sorted(Comparator.comparing(Method::toString))
                .map(method -> call(method, null))
                .forEach(result -> {
                    // Twice, because a builder's setters may come after its build method.
                    explore(result, 1);
                    explore(result, 1);
                });
    }

    private void explore(@Nullable Object result, int depth) {
        if (result instanceof CompletableFuture<?> future) {
            future.thenAccept(value -> explore(value, depth));
        } else if (result instanceof Optional<?> optional) {
            optional.ifPresent(value -> explore(value, depth));
        } else if (result != null) {
            callAll(result, depth);
        }
    }

    private static Stream<Class<?>> publicTypes(Class<?> type) {
        Stream<Class<?>> above = Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                .flatMap(HostileCaller::publicTypes);
        boolean included =
                Modifier.isPublic(type.getModifiers()) && type.getName().startsWith("io.quorate.");
        return (included ? Stream.concat(Stream.of(type), above) : above).distinct();
    }

    /** Whether a method blocks its caller, or starts a thread, which takes no part in virtual time. */
    private static boolean blocks(Method method) {
        return List.of(method.getExceptionTypes()).contains(InterruptedException.class)
                || List.of(method.getParameterTypes()).contains(LeaseTask.class);
    }

    /** Calls the public constructors and static methods of a class that take text. */
    void callFactories(Class<?> type) {
        Stream<Executable> members;
        try {
            members = Stream.concat(Arrays.stream(type.getConstructors()), Arrays.stream(type.getDeclaredMethods()));
        } catch (NoClassDefFoundError e) {
            // The class belongs to an optional dependency that this module does not have.
            return;
        }
        members.filter(member -> Modifier.isPublic(member.getModifiers())
                        && !member.getName().equals("main"))
                .filter(member -> member instanceof Constructor || Modifier.isStatic(member.getModifiers()))
                .filter(member -> Arrays.stream(member.getParameterTypes()).anyMatch(HostileCaller::carriesText))
                .sorted(Comparator.comparing(Executable::toString))
                .forEach(member -> {
                    if (call(member, null) instanceof AutoCloseable opened) {
                        close(opened);
                    }
                });
    }

    private static boolean carriesText(Class<?> type) {
        return type == String.class
                || type == Key.class
                || type == Optional.class
                || type == Path.class
                || type == Map.class
                || Collection.class.isAssignableFrom(type);
    }

    private static void close(AutoCloseable opened) {
        try {
            opened.close();
        } catch (Exception e) {
            // Its parts may be samples that throw. The recorder looks at the exception, as it does after other calls.
        }
    }

    /** Returns the result, or null if the call failed, as most do: the recorder looks at the exception. */
    private @Nullable Object call(Executable member, @Nullable Object target) {
        if (member instanceof Constructor<?>
                && Modifier.isAbstract(member.getDeclaringClass().getModifiers())) {
            return null;
        }
        Object[] arguments =
                Arrays.stream(member.getParameters()).map(this::sample).toArray();
        try {
            Object result = member instanceof Constructor<?> constructor
                    ? constructor.newInstance(arguments)
                    : ((Method) member).invoke(target, arguments);
            describe(result);
            return result;
        } catch (InvocationTargetException | IllegalArgumentException e) {
            return null;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private @Nullable Object sample(Parameter parameter) {
        if (parameter.getParameterizedType() instanceof ParameterizedType generic) {
            Type element = generic.getActualTypeArguments()[0];
            if (parameter.getType() == Optional.class && element == String.class) {
                return Optional.of(text);
            }
            if (parameter.getType() == List.class && element != String.class) {
                return Stream.ofNullable(element instanceof Class<?> type ? sample(type) : null)
                        .toList();
            }
        }
        return sample(parameter.getType());
    }

    private @Nullable Object sample(Class<?> type) {
        if (type.isPrimitive()) {
            return type == boolean.class ? (Object) true : type == double.class ? (Object) 0.5 : (Object) 1;
        }
        if (type.isEnum()) {
            return type.getEnumConstants()[0];
        }
        Map<Class<?>, Object> known = Map.of(
                String.class, text,
                Path.class, Path.of("target", "missing", "name\nwith\u202ebreaks"),
                Duration.class, Duration.ofSeconds(20),
                Optional.class, Optional.empty(),
                Set.class, Set.of(text),
                Map.class, Map.of(text, text),
                Class.class, Limits.class,
                Executor.class, (Executor) Runnable::run);
        if (known.containsKey(type)) {
            return known.get(type);
        }
        if (type == RecipeHost.class && host != null) {
            return host;
        }
        if (type == Key.class) {
            return Key.of(NAME);
        }
        if (type.isAssignableFrom(List.class)) {
            return List.of(text, text + "2");
        }
        return type.isInterface() && !type.isSealed() ? throwing(type) : made(type);
    }

    @SuppressWarnings("ReferenceEquality")
    private Object throwing(Class<?> type) {
        return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
            if (method.getDeclaringClass() == Object.class) {
                return method.getName().equals("equals")
                        ? proxy == arguments[0]
                        : method.getName().equals("hashCode") ? (Object) System.identityHashCode(proxy) : text;
            }
            throw new IllegalStateException(text, new IllegalArgumentException(text));
        });
    }

    /** Returns an object made by the first factory or constructor that accepts samples, or null. */
    private @Nullable Object made(Class<?> type) {
        if (!underWay.add(type)) {
            return null;
        }
        try {
            return firstMade(type);
        } finally {
            underWay.remove(type);
        }
    }

    private @Nullable Object firstMade(Class<?> type) {
        return Stream.concat(
                        Arrays.stream(type.getDeclaredMethods()).filter(method -> method.getReturnType() == type),
                        Arrays.stream(type.getConstructors()))
                .filter(member -> member instanceof Constructor || Modifier.isStatic(member.getModifiers()))
                .filter(member -> Modifier.isPublic(member.getModifiers()))
                .sorted(Comparator.comparingInt(Executable::getParameterCount)
                        .reversed()
                        .thenComparing(Executable::toString))
                .map(member -> call(member, null))
                .filter(made -> made != null)
                .findFirst()
                .orElse(null);
    }
}
