package io.quorate.testing.junit;

import static io.quorate.internal.Printable.printable;

import io.quorate.Quorate;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.embedded.EnsembleOptions;
import io.quorate.embedded.ZooKeeperPort;
import java.lang.annotation.Annotation;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Gives each JUnit test an in-memory backend (an <i>ensemble</i>), clients of that backend, and {@link Faults}.
 *
 * <pre>
 * &#64;RegisterExtension
 * static final QuorateExtension QUORATE = QuorateExtension.inMemory(3)
 *         .withOptions(builder -&gt; builder.sessionTimeout(Duration.ofSeconds(1)));
 * </pre>
 *
 * <p>Register the extension in a field, as above, or annotate the class with {@link QuorateTest}. Each test gets its
 * own ensemble, so it begins with an empty state, all members running, and no faults. Tests may run in parallel.
 *
 * <p>You can declare the following parameters in a test method, in a {@code @BeforeEach} or {@code @AfterEach} method,
 * and in a constructor that runs for each test:
 *
 * <ul>
 *   <li>{@link EmbeddedEnsemble}: the running ensemble. Do not close it.
 *   <li>{@link Quorate}: a client with its own session. The extension closes it after the test. Within one test,
 *       parameters with the same name get the same client. The extension sees the names only if you compile with
 *       {@code -parameters}. Without that option, only one method or constructor of a test may take clients.
 *   <li>{@link ZooKeeperPort}: lets ZooKeeper clients use the ensemble. Pass them its
 *       {@linkplain ZooKeeperPort#connectString() connect string}, and close them in the test. Do not close the port.
 *   <li>{@link Faults}: injects failures. After the test, the extension ends all failures that are still active.
 * </ul>
 *
 * <p>A client keeps state in its memory, such as an open breaker, and must not outlast its test. The extension
 * therefore refuses these parameters in code that serves several tests: {@code @BeforeAll} and {@code @AfterAll}
 * methods, the constructor of a {@code PER_CLASS} test class, argument sources, and a {@code @TestFactory}.
 *
 * <p>The extension looks for leaks after each test, once the {@code @AfterEach} methods have run and the
 * {@code @AutoClose} fields are closed. A leak is an entry that a client still owns (such as an unreleased lock), an
 * open watch, or a running thread of a closed client. A client that the test has opened itself also counts as a leak
 * while its session is open. If a leak still exists after five seconds, the test fails with a message that names the
 * leak. JUnit's configuration parameter {@code quorate.test.leak-grace-millis} overrides the five seconds. A client's
 * internal resources, such as its caches, do not count as leaks.
 *
 * <p>If a test fails, the extension adds the list of injected faults to the failure, as a suppressed exception and as a
 * report entry.
 *
 * <p>An extension is immutable.
 */
public final class QuorateExtension
        implements BeforeEachCallback, AfterEachCallback, InvocationInterceptor, ParameterResolver {

    private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(3);
    private static final int MEMBERS = 3;
    private static final int MAX_OWNER_NAME = 100;

    /** The settings, unless an annotation overrides them. */
    private record Settings(EnsembleOptions config, Consumer<Quorate.Builder> options, boolean checksLeaks) {}

    private static final String LEAK_GRACE = "quorate.test.leak-grace-millis";
    private static final Duration DEFAULT_LEAK_GRACE = Duration.ofSeconds(5);

    /** The key of the extension that has begun a test. */
    private static final String BEGUN_BY = "begun by";

    private static final String RUN = "run";

    private final @Nullable Settings fixed;

    /**
     * Creates an extension with the settings of {@link QuorateTest}, or with three members if there is no such
     * annotation. JUnit calls this.
     */
    public QuorateExtension() {
        this.fixed = null;
    }

    private QuorateExtension(Settings fixed) {
        this.fixed = fixed;
    }

    /** Returns an extension whose ensembles have the given number of members, 1 to 7. */
    public static QuorateExtension inMemory(int members) {
        return of(EnsembleOptions.builder(members).build());
    }

    /**
     * Returns an extension whose ensembles have the given options.
     *
     * @throws IllegalArgumentException if the members would use a directory
     */
    public static QuorateExtension of(EnsembleOptions config) {
        if (config.directory().isPresent()) {
            throw new IllegalArgumentException(
                    printable("each test begins with an empty state: keep it in memory, not in "
                            + config.directory().get()));
        }
        return new QuorateExtension(new Settings(config, defaultOptions(SESSION_TIMEOUT), true));
    }

    /**
     * Returns a copy of this extension that applies the given function to the builder of each client. Each client gets
     * its own owner name, which contains the name of the test.
     *
     * @throws IllegalStateException if the extension was not created by {@link #inMemory} or {@link #of}
     */
    public QuorateExtension withOptions(Consumer<Quorate.Builder> options) {
        Settings settings = fixed();
        return new QuorateExtension(
                new Settings(settings.config(), settings.options().andThen(options), settings.checksLeaks()));
    }

    /**
     * Returns a copy of this extension without the check for leaks.
     *
     * @throws IllegalStateException if the extension was not created by {@link #inMemory} or {@link #of}
     */
    public QuorateExtension withoutLeakCheck() {
        Settings settings = fixed();
        return new QuorateExtension(new Settings(settings.config(), settings.options(), false));
    }

    private Settings fixed() {
        if (fixed == null) {
            throw new IllegalStateException(
                    "the annotation says what this extension does: begin with inMemory(members)");
        }
        return fixed;
    }

    private static Consumer<Quorate.Builder> defaultOptions(Duration sessionTimeout) {
        return builder -> builder.sessionTimeout(sessionTimeout);
    }

    // ---- settings

    private Settings settings(ExtensionContext context) {
        QuorateTest annotation = annotation(context);
        if (fixed != null) {
            if (annotation != null) {
                throw registeredTwice();
            }
            return fixed;
        }
        if (annotation == null) {
            return new Settings(EnsembleOptions.builder(MEMBERS).build(), defaultOptions(SESSION_TIMEOUT), true);
        }
        return new Settings(
                EnsembleOptions.builder(annotation.members())
                        .electionTimeout(Duration.ofMillis(annotation.electionTimeoutMillis()))
                        .build(),
                defaultOptions(Duration.ofMillis(annotation.sessionTimeoutMillis())),
                annotation.checkLeaks());
    }

    private static ExtensionConfigurationException registeredTwice() {
        return new ExtensionConfigurationException("this test has Quorate's extension twice, and only one can apply:"
                + " keep one field, or use only @QuorateTest, which a nested class may repeat with other settings");
    }

    /** Looks for the annotation on the class, on its annotations, and on the classes that it is nested in. */
    private static @Nullable QuorateTest annotation(ExtensionContext context) {
        Class<?> type = context.getTestClass().orElse(null);
        if (type == null) {
            return null;
        }
        QuorateTest direct = type.getAnnotation(QuorateTest.class);
        if (direct != null) {
            return direct;
        }
        for (Annotation present : type.getAnnotations()) {
            QuorateTest composed = present.annotationType().getAnnotation(QuorateTest.class);
            if (composed != null) {
                return composed;
            }
        }
        return context.getParent().map(QuorateExtension::annotation).orElse(null);
    }

    private static Duration leakGrace(ExtensionContext context) {
        String millis = context.getConfigurationParameter(LEAK_GRACE).orElse(null);
        if (millis != null && !millis.matches("\\d{1,9}")) {
            throw new ExtensionConfigurationException(
                    printable(LEAK_GRACE + " must be a number of milliseconds, but is '" + millis + "'"));
        }
        return millis == null ? DEFAULT_LEAK_GRACE : Duration.ofMillis(Long.parseLong(millis));
    }

    // ---- life cycle

    /** Returns a store that inherits nothing from the enclosing contexts. */
    private static ExtensionContext.Store store(ExtensionContext context) {
        return context.getStore(ExtensionContext.Namespace.create(QuorateExtension.class, context.getUniqueId()));
    }

    /** Begins a test. Called by JUnit. */
    @Override
    public void beforeEach(ExtensionContext context) {
        if (store(context).get(BEGUN_BY) != null) {
            throw registeredTwice();
        }
        store(context).put(BEGUN_BY, this);
    }

    /** Returns the run of a test. Its ensemble starts when the test first needs it. */
    private TestRun run(ExtensionContext context) {
        TestRun run = store(context).get(RUN, TestRun.class);
        if (run == null) {
            Settings settings = settings(context);
            Duration grace = leakGrace(context);
            run = new TestRun(TestEnsemble.start(settings.config()), settings.checksLeaks(), grace);
            store(context).put(RUN, run);
        }
        return run;
    }

    /**
     * Refuses a {@code @TestFactory} that uses an ensemble, because all its dynamic tests would share that ensemble.
     * Called by JUnit.
     */
    @Override
    public <T> T interceptTestFactoryMethod(
            Invocation<T> invocation, ReflectiveInvocationContext<Method> factory, ExtensionContext context)
            throws Throwable {
        if (store(context).get(RUN) != null) {
            throw new ExtensionConfigurationException("the tests of a @TestFactory would share their clients and see"
                    + " each other's state: use a @ParameterizedTest, which gives each row its own ensemble");
        }
        return invocation.proceed();
    }

    /**
     * Ends a test. The extension checks for leaks later, when JUnit closes the test's {@code ExtensionContext.Store}.
     * Called by JUnit.
     */
    @Override
    public void afterEach(ExtensionContext context) {
        TestRun run = store(context).get(RUN, TestRun.class);
        if (run != null) {
            run.end(context::getExecutionException, report -> context.publishReportEntry("quorate", report));
        }
    }

    // ---- parameters

    /**
     * Asks JUnit to create the test instance in the context of the test method, so that the constructor can receive
     * that test's clients.
     */
    @Override
    public ExtensionContextScope getTestInstantiationExtensionContextScope(ExtensionContext rootContext) {
        return ExtensionContextScope.TEST_METHOD;
    }

    /** Returns whether the parameter has one of the types that this extension provides. Called by JUnit. */
    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return type == EmbeddedEnsemble.class
                || type == Quorate.class
                || type == Faults.class
                || type == ZooKeeperPort.class;
    }

    /** Returns the value of a parameter. Called by JUnit. */
    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        boolean isForOneTest = parameter.getDeclaringExecutable() instanceof Constructor
                ? context.getTestMethod().isPresent()
                : store(context).get(BEGUN_BY) != null;
        if (!isForOneTest) {
            throw new ParameterResolutionException(printable("each test has its own " + type.getSimpleName()
                    + ", so that it cannot see the state of another, but "
                    + parameter.getDeclaringExecutable().getName() + " serves several tests: take the parameter and"
                    + " start the application in a @BeforeEach method, and stop it in an @AfterEach method"));
        }
        TestEnsemble ensemble = run(context).ensemble();
        if (type == EmbeddedEnsemble.class) {
            return ensemble.ensemble();
        }
        if (type == ZooKeeperPort.class) {
            return ensemble.port();
        }
        Parameter declared = parameter.getParameter();
        return type == Faults.class
                ? ensemble.faults()
                : run(context).client(declared, () -> open(declared, ensemble, context));
    }

    private Quorate open(Parameter parameter, TestEnsemble ensemble, ExtensionContext context) {
        Quorate.Builder builder = Quorate.builder();
        settings(context).options().accept(builder);
        String owner = ownerName(parameter, ensemble, context);
        try {
            return ensemble.open(
                    builder, owner, AnnotationSupport.isAnnotated(context.getTestMethod(), EveryFault.class));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ParameterResolutionException("interrupted while a client was opened", e);
        }
    }

    /** Returns the names of the test and of the parameter, if the compiler has kept that. */
    private static String ownerName(Parameter parameter, TestEnsemble ensemble, ExtensionContext context) {
        String test = context.getRequiredTestClass().getSimpleName()
                + context.getTestMethod().map(method -> "." + method.getName()).orElse("");
        String which = parameter.isNamePresent()
                ? parameter.getName()
                : "client" + (ensemble.clients().size() + 1);
        return test.substring(0, Math.min(test.length(), MAX_OWNER_NAME)) + "-" + which;
    }
}
