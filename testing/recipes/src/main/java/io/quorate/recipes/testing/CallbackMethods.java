package io.quorate.recipes.testing;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.quorate.ForAuthors;
import io.quorate.QuorateListener;
import io.quorate.config.ConfigCodec;
import io.quorate.recipe.RecipeHost;
import io.quorate.spi.Ticker;
import io.quorate.value.ValueCodec;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds the methods of the public API that take a callback, for the tests of faulty user code. */
public final class CallbackMethods {

    private static final List<String> WITHOUT_ROW = List.of(
            // These only pass the callback to a method that has a row.
            "Quorate.startElection",
            "Quorate.startJob",
            "AtomicValue.of",
            "Watcher.await",
            // The builder calls it, before a breaker exists.
            "CircuitBreakerOptions.Builder.waitIntervalFunctionInOpenState",
            "GuardedBackendOptions.Builder.circuit",
            // CallbackExecutorContract has the faults of executors.
            "Quorate.Builder.callbackExecutor",
            "LeaderElection.Builder.startOn");

    private CallbackMethods() {}

    /** Returns the methods that need a row, such as {@code Watcher.onChange}. */
    public static List<String> all() {
        return matching(method -> true);
    }

    /** Returns those of the methods that take asynchronous work. */
    public static List<String> asynchronous() {
        return matching(method -> method.toGenericString().matches(".*\\(.*(CompletionStage|Future|AsyncLeaseTask).*"));
    }

    private static List<String> matching(Predicate<Method> condition) {
        return new ClassFileImporter()
                .importUrls(RecipeModules.all()).stream()
                        .filter(type -> !type.getPackageName().matches(".*\\.(internal|spi|jackson)\\b.*"))
                        .<Class<?>>map(type -> type.reflect())
                        .filter(CallbackMethods::isForUsers)
                        .flatMap(type -> Stream.of(type.getDeclaredMethods()))
                        .filter(method -> Modifier.isPublic(method.getModifiers()) && !method.isSynthetic())
                        .filter(method -> Stream.of(method.getParameterTypes()).anyMatch(CallbackMethods::isCallback))
                        .filter(condition)
                        .map(method -> method.getDeclaringClass()
                                        .getName()
                                        .replaceAll(".*\\.", "")
                                        .replace('$', '.') + "." + method.getName())
                        .filter(name -> !WITHOUT_ROW.contains(name))
                        .toList();
    }

    static boolean isForUsers(Class<?> type) {
        Class<?> outer = type.getEnclosingClass();
        return Modifier.isPublic(type.getModifiers())
                && !type.isAnnotationPresent(ForAuthors.class)
                && (outer == null || isForUsers(outer));
    }

    private static boolean isCallback(Class<?> type) {
        boolean isProvided = Set.of(
                        RecipeHost.class, Ticker.class, ConfigCodec.KeyReport.class, QuorateListener.Event.class)
                .contains(type);
        long methods = Stream.of(type.getMethods())
                .filter(method -> Modifier.isAbstract(method.getModifiers()))
                .count();
        return type == ValueCodec.class || (type.isInterface() && !type.isSealed() && !isProvided && methods == 1);
    }
}
