package io.quorate.embedded.testing;

import static io.quorate.internal.Printable.printable;

import io.quorate.Quorate;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.embedded.EnsembleOptions;
import io.quorate.embedded.ZooKeeperPort;
import java.lang.annotation.Annotation;
import java.lang.reflect.Parameter;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Provides tests with an ensemble, clients and faults.
 *
 * <p>If it is registered in a {@code static} field or by {@link QuorateTest}, it starts one ensemble for the class. If
 * it is registered in an instance field, it starts one for each test. In both cases, each test begins with an empty
 * state, all members running, and no faults. Data from {@code @BeforeAll} methods is deleted.
 *
 * <p>Constructors, tests, and their set-up and tear-down methods may have parameters of these types:
 *
 * <ul>
 *   <li>{@link EmbeddedEnsemble}: the running ensemble. Do not close it.
 *   <li>{@link Quorate}: a client with its own session, a new one for each parameter. The extension closes it after the
 *       test, or after the last test of the class if it belongs to a {@code @BeforeAll} method.
 *   <li>{@link ZooKeeperPort}: lets ZooKeeper clients use the ensemble. Pass them its
 *       {@linkplain ZooKeeperPort#connectString() connect string}, and close them in the test. Do not close the port.
 *   <li>{@link Faults}: the faults of the ensemble. The extension heals the remaining ones after the test.
 * </ul>
 *
 * <p>After each test and its {@code @AfterEach} methods, the extension looks for leaks: entries that clients still own,
 * open watches, sessions of clients that the test has opened itself, and threads of closed clients. If any of them
 * still exist after five seconds, the test fails with their names.
 *
 * <p>If a test fails, the extension adds the list of injected faults to the failure, as a suppressed exception and as a
 * report entry.
 *
 * <p>Tests that share an ensemble must not run in parallel. An extension is immutable.
 */
public final class QuorateExtension
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback, ParameterResolver {

    private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(3);
    private static final int MEMBERS = 3;
    private static final int MAX_OWNER_NAME = 100;

    /** The settings, unless an annotation overrides them. */
    private record Settings(EnsembleOptions config, Consumer<Quorate.Builder> options, boolean checksLeaks) {}

    private static final String ENSEMBLE = "ensemble";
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
     * Returns this extension with other settings for its clients, which the function sets on their builder. Each client
     * gets its own owner name, which contains the name of the test.
     *
     * @throws IllegalStateException if the extension was not created by {@link #inMemory} or {@link #of}
     */
    public QuorateExtension withOptions(Consumer<Quorate.Builder> options) {
        Settings settings = fixed();
        return new QuorateExtension(
                new Settings(settings.config(), settings.options().andThen(options), settings.checksLeaks()));
    }

    /**
     * Returns this extension without the check for leaks.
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
        if (fixed != null) {
            return fixed;
        }
        QuorateTest annotation = annotation(context.getRequiredTestClass());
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

    /** Looks for the annotation on the class, on its annotations, and on the enclosing classes. */
    private static @Nullable QuorateTest annotation(Class<?> testClass) {
        for (Class<?> type = testClass; type != null; type = type.getEnclosingClass()) {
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
        }
        return null;
    }

    // ---- life cycle

    private ExtensionContext.Store store(ExtensionContext context) {
        return context.getStore(ExtensionContext.Namespace.create(QuorateExtension.class, fixed == null ? "" : this));
    }

    /** Starts the ensemble of the class. Called by JUnit. */
    @Override
    public void beforeAll(ExtensionContext context) {
        // A nested class uses the ensemble of the enclosing class.
        if (store(context).get(ENSEMBLE) == null) {
            store(context).put(ENSEMBLE, TestEnsemble.start(settings(context).config()));
        }
    }

    /** Begins a test. Called by JUnit. */
    @Override
    public void beforeEach(ExtensionContext context) {
        run(context);
    }

    private TestRun run(ExtensionContext context) {
        TestRun present = store(context).get(RUN, TestRun.class);
        if (present != null) {
            return present;
        }
        Settings settings = settings(context);
        TestEnsemble shared = store(context).get(ENSEMBLE, TestEnsemble.class);
        if (shared != null) {
            shared.reset();
        }
        TestRun begun = shared != null
                ? new TestRun(shared, false, settings.checksLeaks())
                : new TestRun(TestEnsemble.start(settings.config()), true, settings.checksLeaks());
        store(context).put(RUN, begun);
        return begun;
    }

    /** Ends a test and checks for leaks. Called by JUnit. */
    @Override
    public void afterEach(ExtensionContext context) {
        TestRun run = store(context).remove(RUN, TestRun.class);
        if (run != null) {
            run.end(context.getExecutionException(), report -> context.publishReportEntry("quorate", report));
        }
    }

    /** Ends the ensemble of the class. Called by JUnit. */
    @Override
    public void afterAll(ExtensionContext context) {
        TestEnsemble ensemble = store(context).remove(ENSEMBLE, TestEnsemble.class);
        if (ensemble != null) {
            ensemble.close();
        }
    }

    // ---- parameters

    /** Lets constructors of test classes have parameters that belong to one test. */
    @Override
    public ExtensionContextScope getTestInstantiationExtensionContextScope(ExtensionContext rootContext) {
        return ExtensionContextScope.TEST_METHOD;
    }

    /** Returns whether this is a parameter that the class comment names. Called by JUnit. */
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
        TestEnsemble ensemble = context.getTestMethod().isPresent()
                ? run(context).ensemble()
                : store(context).get(ENSEMBLE, TestEnsemble.class);
        if (ensemble == null) {
            throw new ParameterResolutionException(
                    "there is no ensemble yet: register the extension in a static field to have one for the class");
        }
        Class<?> type = parameter.getParameter().getType();
        if (type == EmbeddedEnsemble.class) {
            return ensemble.ensemble();
        }
        if (type == ZooKeeperPort.class) {
            return ensemble.port();
        }
        return type == Faults.class ? ensemble.faults() : open(parameter.getParameter(), ensemble, context);
    }

    private Quorate open(Parameter parameter, TestEnsemble ensemble, ExtensionContext context) {
        Quorate.Builder builder = Quorate.builder();
        settings(context).options().accept(builder);
        String owner = ownerName(parameter, ensemble, context);
        try {
            return context.getTestMethod().isPresent()
                    ? run(context).open(builder, owner)
                    : ensemble.open(builder, owner, true);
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
