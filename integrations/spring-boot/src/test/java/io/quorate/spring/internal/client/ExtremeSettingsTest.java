package io.quorate.spring.internal.client;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.embedded.MemberOptions;
import io.quorate.job.JobSnapshot;
import io.quorate.spring.ClusterScheduled;
import io.quorate.spring.LeaderOnly;
import io.quorate.spring.Locked;
import io.quorate.spring.breaker.BreakerCalls;
import io.quorate.spring.internal.annotations.AttributeParsers;
import io.quorate.spring.internal.annotations.BareApplication;
import io.quorate.spring.internal.annotations.RecipeLifecycle;
import io.quorate.spring.internal.annotations.ShutdownOrder;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.json.JsonParserFactory;
import org.springframework.core.env.MapPropertySource;
import org.springframework.mock.env.MockEnvironment;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.ClassUtils;

/** Gives extreme values to each attribute and property. Each value works, or fails at startup under its name. */
final class ExtremeSettingsTest {

    private static final Path SOURCES = Path.of("src/main/java/io/quorate/spring");
    private static final Path METADATA = Path.of("target/classes/META-INF/spring-configuration-metadata.json");

    private static final List<String> STRINGS = List.of("", "x".repeat(10_000));
    private static final List<String> NUMBERS = List.of("", "0", "-1", "" + Integer.MAX_VALUE, "" + Long.MAX_VALUE);
    private static final List<String> DURATIONS = List.of("", "0s", "-1s", Long.MAX_VALUE + "s", Long.MAX_VALUE + "d");

    /** The check of an import sees one attribute at a time, and no beans. */
    private static final Pattern NEEDS_CONTEXT = Pattern.compile("JVM's time zone|No bean named|exactly one of");

    static class Payment {
        @Locked(value = "${value:a}", waitTime = "${waitTime:1s}")
        void run(Runnable work) {
            work.run();
        }

        @Locked(value = "${value:a}", waitTime = "${waitTime:1s}")
        CompletableFuture<String> later() {
            return CompletableFuture.completedFuture("done");
        }
    }

    /** A fallback has no placeholders, so this is a name that no method has. */
    static class Refund {
        @Locked(value = "a", fallback = "${fallback:}")
        void run() {}
    }

    static class Reminder {
        @LeaderOnly("${value:a}")
        void run(Runnable work) {
            work.run();
        }
    }

    static class Report {
        @ClusterScheduled(
                name = "${name:a}",
                cron = "${cron:@yearly}",
                zone = "${zone:UTC}",
                every = "${every:}",
                schedule = "${schedule:}",
                missedRuns = "${missedRuns:latest}",
                tolerance = "${tolerance:5m}",
                repeatLostRuns = "${repeatLostRuns:false}",
                retries = "${retries:0}",
                retryDelay = "${retryDelay:1s}",
                closeTimeout = "${closeTimeout:10s}",
                clock = "${clock:}")
        void run() {}
    }

    @TestFactory
    Stream<DynamicTest> attributeWorksOrFailsAtStartup() throws Exception {
        List<Method> attributes = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(SOURCES, "*.java")) {
            for (Path file : files) {
                if (Files.readString(file).contains("public @interface")) {
                    String name = file.getFileName().toString().replace(".java", "");
                    Collections.addAll(
                            attributes,
                            Class.forName("io.quorate.spring." + name).getDeclaredMethods());
                }
            }
        }
        assertThat(attributes).isNotEmpty();
        return attributes.stream()
                .sorted(Comparator.comparing(Method::toString))
                .flatMap(attribute -> cases(
                        ClassUtils.getQualifiedMethodName(attribute),
                        valuesOf(attribute),
                        value -> () -> check(attribute, value)));
    }

    /** All attributes are strings, so the default shows the type. */
    private static List<String> valuesOf(Method attribute) {
        String usual = String.valueOf(attribute.getDefaultValue());
        if (usual.matches("\\d+[a-z]+") || attribute.getName().equals("every")) {
            return DURATIONS;
        }
        return usual.matches("\\d+") ? NUMBERS : STRINGS;
    }

    private static Stream<DynamicTest> cases(String name, List<String> values, Function<String, Executable> test) {
        return values.stream()
                .map(value -> DynamicTest.dynamicTest("%s=%.20s".formatted(name, value), test.apply(value)));
    }

    private static Class<?> beanWith(Method attribute) {
        return Stream.of(Payment.class, Refund.class, Reminder.class, Report.class)
                .filter(bean -> Stream.of(bean.getDeclaredMethods())
                        .flatMap(method -> Stream.of(method.getAnnotations()))
                        .filter(attribute.getDeclaringClass()::isInstance)
                        .anyMatch(annotation -> annotation.toString().contains("${" + attribute.getName() + ":")))
                .findFirst()
                .orElseThrow(() -> new AssertionError("give a bean of this test a placeholder for " + attribute));
    }

    private static void check(Method attribute, String value) throws Exception {
        String name = attribute.getName();
        try (BareApplication application = new BareApplication(beanWith(attribute)).with(name, value)) {
            if (name.equals("every") || name.equals("schedule")) {
                application.with("cron", "");
            }
            Throwable failure = catchThrowable(application::refresh);
            Throwable ofImport = catchThrowable(() ->
                    AttributeParsers.of(attribute.getDeclaringClass(), name).ifPresent(parser -> parser.accept(value)));
            if (failure == null) {
                assertThat(ofImport).isNull();
                use(application);
                return;
            }
            String problem = requireNonNull(new StartFailureAnalyzer().analyze(failure), failure::toString)
                    .getDescription();
            assertNames(problem.substring(problem.indexOf(':')), name.equals("value") ? "name" : name);
            if (!NEEDS_CONTEXT.matcher(problem).find() && !name.equals("fallback")) {
                assertThat(ofImport).as("the refusal of %s in an import", name).isNotNull();
            }
        }
    }

    private static void use(BareApplication application) throws Exception {
        AtomicBoolean ran = new AtomicBoolean();
        for (Payment payment : application.getBeanProvider(Payment.class)) {
            payment.run(() -> ran.set(true));
            assertThat(payment.later()).succeedsWithin(BareApplication.LIMIT);
        }
        application.getBeanProvider(Reminder.class).ifAvailable(reminder -> reminder.run(() -> ran.set(true)));
        if (application.getBeanNamesForType(Report.class).length > 0) {
            ran.set(application.run("a").outcome() == JobSnapshot.Outcome.SUCCEEDED);
        }
        assertThat(ran).isTrue();
        // Spring only logs a failure of the shutdown.
        application.getBean(RecipeLifecycle.class).stop();
        application.getBean(ShutdownOrder.class).stop();
        application.quorate().close();
    }

    @TestFactory
    Stream<DynamicTest> propertyWorksOrFailsAtStartup(@TempDir Path directory) throws IOException {
        Path key = Files.writeString(Files.createTempFile(directory, "key", ""), "0123456789abcdef".repeat(4));
        Map<String, Object> metadata = JsonParserFactory.getJsonParser().parseMap(Files.readString(METADATA));
        return ((List<?>) requireNonNull(metadata.get("properties"))).stream().flatMap(each -> {
            String name = String.valueOf(((Map<?, ?>) each).get("name"));
            List<String> values = switch (String.valueOf(((Map<?, ?>) each).get("type"))) {
                case "java.time.Duration" -> DURATIONS;
                case "java.lang.Integer", "java.lang.Long", "java.lang.Double", "java.lang.Float" -> NUMBERS;
                case "java.lang.String" -> STRINGS;
                default -> List.of();
            };
            return cases(name, values, value -> () -> {
                switch (name.split("\\.", -1)[1]) {
                    case "member" -> checkMember(name, value, key);
                    case "breakers" ->
                        starts(name.substring(name.lastIndexOf('.')), () -> BreakerCalls.callWith(name, value));
                    case "postgres" ->
                        starts(
                                name,
                                () -> PostgresConfiguration.optionsOf(Binder.get(environmentOf(Map.of(name, value)))
                                        .bindOrCreate("quorate.postgres", QuorateProperties.Postgres.class)));
                    default -> checkClient(name, value);
                }
            });
        });
    }

    private static void checkClient(String name, String value) throws Exception {
        try (BareApplication application = new BareApplication(Reminder.class).with(name, value)) {
            Throwable failure = catchThrowable(application::refresh);
            if (failure == null) {
                use(application);
            } else {
                assertThat(chainOf(failure)).contains(name);
            }
        }
    }

    /** Reads the options as the starter does, but starts no member. */
    private static void checkMember(String name, String value, Path key) {
        Map<String, Object> settings = new HashMap<>(Map.of(
                "quorate.member.addresses",
                "shop-{ordinal}.shop:7400",
                "quorate.member.ordinal",
                "0",
                "quorate.member.directory",
                key.resolveSibling("data").toString(),
                "quorate.member.backup.directory",
                key.resolveSibling("backups").toString(),
                "quorate.member.key-file",
                key.toString()));
        settings.put(name, value);
        MockEnvironment environment = environmentOf(settings);
        starts(name.substring("quorate.member".length()), () -> MemberOptions.from(MemberSettings.of(environment)));
    }

    /** Runs a step of the startup. If it fails, a message must name the property. */
    private static void starts(String name, ThrowingCallable step) {
        Throwable failure = catchThrowable(step);
        if (failure != null) {
            assertNames(chainOf(failure), name);
        }
    }

    private static String chainOf(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .toList()
                .toString();
    }

    private static void assertNames(String message, String name) {
        assertThat(message.replaceAll("[-. ]|x{9,}", "")).containsIgnoringCase(name.replaceAll("[-.]", ""));
    }

    @ParameterizedTest
    @CsvSource({
        "cron, -, ''",
        "cron, @daily, 0",
        "zone, '', Mars",
        "initialDelayString, '', soon",
        "fixedRateString, 1, 0",
        "fixedDelayString, 1s, -1s"
    })
    void importChecksTheAttributesOfScheduled(String attribute, String valid, String invalid) {
        Consumer<String> parser =
                AttributeParsers.of(Scheduled.class, attribute).orElseThrow();
        parser.accept(valid);
        assertThatThrownBy(() -> parser.accept(invalid)).isInstanceOf(IllegalArgumentException.class);
    }

    /** Avoids {@code withProperty}, whose signature differs between Spring 6 and 7. */
    private static MockEnvironment environmentOf(Map<String, Object> properties) {
        MockEnvironment environment = new MockEnvironment();
        environment.getPropertySources().addFirst(new MapPropertySource("test", properties));
        return environment;
    }
}
