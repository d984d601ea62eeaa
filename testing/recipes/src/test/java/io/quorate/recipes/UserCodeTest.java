package io.quorate.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.quorate.ForAuthors;
import io.quorate.Quorate;
import io.quorate.QuorateListener;
import io.quorate.config.ConfigCodec;
import io.quorate.recipe.RecipeHost;
import io.quorate.spi.Ticker;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.spi.testing.VirtualTime;
import io.quorate.support.Gate;
import io.quorate.testing.RecipeContract;
import io.quorate.value.ValueCodec;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Lets each callback of the public API misbehave in each way. Virtual time has one thread, so only a stage can hang
 * here.
 */
@Gate
final class UserCodeTest extends RecipeContract {

    private static final List<String> WITHOUT_ROW = List.of(
            // These only pass the callback to a method that has a row.
            "Quorate.leaderElection",
            "Quorate.scheduledJob",
            "AtomicValue.of",
            "Watcher.await",
            "CircuitBreaker.decorateAsync",
            "CircuitBreaker.decorateCallable",
            // The builder calls it, before a breaker exists.
            "CircuitBreakerOptions.Builder.waitIntervalFunctionInOpenState",
            // CallbackExecutorContract has the faults of executors.
            "Quorate.Builder.callbackExecutor");

    @Override
    public BackendFixture newFixture() {
        return new ModelFixture(1, Duration.ofMillis(1));
    }

    static Stream<Arguments> cases() {
        return UserCodeTable.rows()
                .flatMap(row ->
                        Stream.of(Misbehaviour.values()).filter(row::allows).map(fault -> Arguments.of(row, fault)));
    }

    @ParameterizedTest(name = "{0} {1}")
    @MethodSource("cases")
    void recipeKeepsItsPromises(UserCodeTable.Row row, Misbehaviour fault, @TempDir Path directory) {
        VirtualTime time = fixture().virtualTime().orElseThrow();
        FaultyUser user = new FaultyUser(
                fault,
                fixture(),
                directory,
                open("healthy"),
                (backend, change) -> open(backend, change.apply(options("faulty"))));
        try {
            row.scenario().accept(user);
            assertThat(user.hasMisbehaved()).as("the callback ran").isTrue();
            assertThat(time.uncaught()).isEmpty();
        } finally {
            user.recover();
        }
    }

    @Test
    void everyCallbackHasARow() {
        List<String> known = Stream.concat(
                        WITHOUT_ROW.stream(), UserCodeTable.rows().map(UserCodeTable.Row::method))
                .toList();

        assertThat(new ClassFileImporter()
                                .importUrl(Quorate.class
                                        .getProtectionDomain()
                                        .getCodeSource()
                                        .getLocation())
                                .stream()
                                .filter(type ->
                                        !type.getPackageName().matches(".*\\.(internal|client|spi|jackson)\\b.*"))
                                .<Class<?>>map(type -> type.reflect())
                                .filter(UserCodeTest::isForUsers)
                                .flatMap(type -> Stream.of(type.getDeclaredMethods()))
                                .filter(method -> Modifier.isPublic(method.getModifiers()) && !method.isSynthetic())
                                .filter(method ->
                                        Stream.of(method.getParameterTypes()).anyMatch(UserCodeTest::isCallback))
                                .map(method ->
                                        method.getDeclaringClass()
                                                        .getName()
                                                        .replaceAll(".*\\.", "")
                                                        .replace('$', '.') + "." + method.getName()))
                .as("methods that take a callback: add a row to UserCodeTable")
                .hasSameElementsAs(known);
    }

    private static boolean isForUsers(Class<?> type) {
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
