package io.quorate.recipes.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.ForAuthors;
import io.quorate.Quorate;
import io.quorate.TimeoutExceededException;
import io.quorate.Watcher;
import io.quorate.recipe.SerialExecutor;
import io.quorate.support.Gate;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReference;
import java.lang.reflect.Executable;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LocationAwareLogger;

/**
 * Passes extreme values to each parameter of the applications' API that is a duration, an instant, a number or a
 * string. The call either refuses the value before it writes, or its result can be used.
 */
@Gate
@Isolated("reads the log from the standard error stream")
final class ExtremeArgumentsTest {

    private static final Map<Class<?>, List<?>> EXTREMES = Map.of(
            Duration.class,
            List.of(
                    Duration.ofSeconds(Long.MIN_VALUE),
                    Duration.ofNanos(-1),
                    Duration.ZERO,
                    Duration.ofNanos(1),
                    Duration.ofNanos(Long.MAX_VALUE),
                    Duration.ofMillis(Long.MAX_VALUE),
                    ChronoUnit.FOREVER.getDuration()),
            Instant.class,
            List.of(Instant.MIN, Instant.MAX),
            int.class,
            List.of(Integer.MIN_VALUE, -1, 0, Integer.MAX_VALUE),
            long.class,
            List.of(Long.MIN_VALUE, -1L, 0L, Long.MAX_VALUE),
            double.class,
            List.of(Double.NaN, -1.0, 0.0, Double.MIN_VALUE, Double.POSITIVE_INFINITY),
            String.class,
            List.of("", "9".repeat(30), "x".repeat(1_100_000)));

    private final PrintStream standardError = System.err;
    private final ByteArrayOutputStream log = new ByteArrayOutputStream();
    private int usualLevel;

    @BeforeEach
    void captureLog() throws ReflectiveOperationException {
        usualLevel = swapLevel(LocationAwareLogger.ERROR_INT);
        System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
    }

    /** The executors of recipes log the exceptions of their tasks. */
    @AfterEach
    void findNoErrorInLog() throws ReflectiveOperationException {
        swapLevel(usualLevel);
        System.setErr(standardError);
        String ownError = "[" + Thread.currentThread().getName() + "] ERROR";
        assertThat(log.toString(StandardCharsets.UTF_8).lines().filter(line -> line.contains(ownError)))
                .isEmpty();
    }

    /** The build turns the log off, and slf4j-simple has no method to set a level. */
    private static int swapLevel(int level) throws ReflectiveOperationException {
        Object logger = LoggerFactory.getLogger(SerialExecutor.class);
        var field = logger.getClass().getDeclaredField("currentLogLevel");
        field.setAccessible(true);
        int before = field.getInt(logger);
        field.setInt(logger, level);
        return before;
    }

    @Test
    void extremeArgumentIsRefusedOrWorks() throws Exception {
        List<Executable> api = api();
        List<String> breaches = new ArrayList<>();
        int cases = 0;
        for (Executable member : api) {
            Class<?>[] types = member.getParameterTypes();
            for (int i = 0; i < types.length; i++) {
                for (Object value : EXTREMES.getOrDefault(types[i], List.of())) {
                    String what = String.format("%s with %.32s at %d: ", member, value, i)
                            .replaceAll("\\b[a-z]+\\.", "");
                    new ExtremeCall(api).run(member, i, value).forEach(breach -> breaches.add(what + breach));
                    cases++;
                }
            }
        }

        assertThat(breaches).isEmpty();
        assertThat(cases).isGreaterThan(1000);
    }

    @Test
    void mostNegativeTimeoutEndsAWaitWhileTimePasses() throws InterruptedException {
        try (SampleModel model = new SampleModel()) {
            Watcher<?> watcher = model.setup().client().watchGroup("orders");
            watcher.await(HandleTable.LONG);
            Predicate<Object> slow = state -> {
                model.time().advance(Duration.ofMillis(1));
                return false;
            };

            assertThatThrownBy(() -> watcher.await(slow, Duration.ofSeconds(Long.MIN_VALUE)))
                    .isInstanceOf(TimeoutExceededException.class);
        }
    }

    private static List<Class<?>> exportedTypes(Path location) throws Exception {
        ModuleReference module = ModuleFinder.of(location).findAll().iterator().next();
        Set<String> exported = module.descriptor().exports().stream()
                .filter(exports -> !exports.isQualified())
                .map(ModuleDescriptor.Exports::source)
                // Jackson is optional, and absent here.
                .filter(name -> !name.endsWith(".jackson"))
                .collect(Collectors.toSet());
        List<Class<?>> types = new ArrayList<>();
        try (var reader = module.open()) {
            for (String file : reader.list()
                    .filter(name -> name.matches("io/[^-]*\\.class"))
                    .toList()) {
                String name = file.replace(".class", "").replace('/', '.');
                if (exported.contains(name.substring(0, name.lastIndexOf('.')))) {
                    types.add(Class.forName(name, false, Quorate.class.getClassLoader()));
                }
            }
        }
        return types;
    }

    private static List<Executable> api() throws Exception {
        List<Class<?>> types = new ArrayList<>();
        for (URL location : RecipeModules.all()) {
            types.addAll(exportedTypes(Path.of(location.toURI())));
        }
        return types.stream()
                .filter(ExtremeArgumentsTest::isForApplications)
                .<Executable>flatMap(
                        type -> Stream.concat(Stream.of(type.getConstructors()), Stream.of(type.getDeclaredMethods())))
                .filter(member -> Modifier.isPublic(member.getModifiers()) && !member.isSynthetic())
                .filter(member -> !member.isAnnotationPresent(ForAuthors.class))
                .sorted(Comparator.comparing(Executable::toString))
                .toList();
    }

    private static boolean isForApplications(Class<?> type) {
        return Modifier.isPublic(type.getModifiers())
                && !type.isEnum()
                && !type.isAnnotationPresent(ForAuthors.class)
                && (type.getEnclosingClass() == null || isForApplications(type.getEnclosingClass()));
    }
}
