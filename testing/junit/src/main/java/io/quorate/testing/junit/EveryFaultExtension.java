package io.quorate.testing.junit;

import io.quorate.Incubating;
import io.quorate.testing.junit.StepFault.Recording;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestTemplateInvocationContext;
import org.junit.jupiter.api.extension.TestTemplateInvocationContextProvider;
import org.junit.jupiter.api.extension.TestWatcher;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Plans the runs of a test with {@link EveryFault}, which together are a <i>sweep</i>. The test has several
 * <i>instances</i> of an application, which work one after the other. The first runs have no fault, and record the
 * <i>steps</i> of each instance, such as its calls of Quorate. Each later run injects one fault at one of these steps.
 *
 * <p>JUnit must ask for each invocation after the previous one has ended, because the plan depends on its result.
 */
@Incubating
public final class EveryFaultExtension implements TestTemplateInvocationContextProvider {

    /** The configuration parameter that selects one run with a fault by its name. */
    private static final String ONLY = "quorate.fault";

    /** Creates the extension. JUnit calls this. */
    public EveryFaultExtension() {}

    @Override
    public boolean supportsTestTemplate(ExtensionContext context) {
        return AnnotationSupport.isAnnotated(context.getTestMethod(), EveryFault.class);
    }

    @Override
    public Stream<TestTemplateInvocationContext> provideTestTemplateInvocationContexts(ExtensionContext context) {
        Plan plan = new Plan(
                AnnotationSupport.findAnnotation(context.getTestMethod(), EveryFault.class)
                        .orElseThrow(),
                context.getConfigurationParameter(ONLY));
        return Stream.generate(plan::next).takeWhile(Optional::isPresent).map(Optional::orElseThrow);
    }

    /** Lets each instance go first in one run without faults, and derives the other runs from these. */
    private static final class Plan {
        private final EveryFault settings;
        private final Optional<String> only;
        private final List<Recording> recordings = new ArrayList<>();

        /** The faults that remain to be injected; null until all runs without faults have passed. */
        private @Nullable Iterator<StepFault> faults;

        private @Nullable Invocation previous;

        Plan(EveryFault settings, Optional<String> only) {
            this.settings = settings;
            this.only = only;
        }

        Optional<Invocation> next() {
            if (previous == null) {
                return invoke("no fault", 0, null);
            }
            if (faults == null) {
                if (!previous.ended) {
                    throw new IllegalStateException("a sweep needs its runs without faults: run the whole test, and"
                            + " choose one run with \"-D" + ONLY + "=its name\"");
                }
                if (!previous.passed) {
                    return Optional.empty();
                }
                recordings.add(previous.run.recording());
                List<String> names = recordings.get(0).order();
                if (recordings.size() < names.size()) {
                    return invoke("no fault, " + names.get(recordings.size()) + " first", recordings.size(), null);
                }
                faults = chooseFaults().iterator();
            }
            // The threads of a run that hangs would disturb the following runs.
            if (!faults.hasNext() || previous.run.hangs()) {
                return Optional.empty();
            }
            StepFault fault = faults.next();
            return invoke(fault.name(), fault.recording().first(), fault);
        }

        /** Creates the next run, in which the instance with the index {@code first} goes first. */
        private Optional<Invocation> invoke(String name, int first, @Nullable StepFault fault) {
            previous = new Invocation(name, new SweepRun(first, fault, Duration.ofMillis(settings.timeoutMillis())));
            return Optional.of(previous);
        }

        /** Takes the faults of each order, because an instance that works later may hide the damage. */
        private List<StepFault> chooseFaults() {
            Map<String, StepFault> byName = new LinkedHashMap<>();
            recordings.stream().flatMap(Recording::faults).forEach(fault -> byName.put(fault.name(), fault));
            if (only.isPresent()) {
                StepFault chosen = byName.get(only.get());
                if (chosen == null) {
                    throw new IllegalArgumentException(
                            ONLY + " names no run of this test; choose one of:\n" + String.join("\n", byName.keySet()));
                }
                return List.of(chosen);
            }
            if (byName.size() > settings.maxRuns()) {
                throw new IllegalStateException("this test needs " + byName.size() + " runs, but maxRuns is "
                        + settings.maxRuns() + ": shorten the test, or raise maxRuns of @EveryFault");
            }
            return List.copyOf(byName.values());
        }
    }

    /** Connects one run to JUnit. */
    private static final class Invocation
            implements TestTemplateInvocationContext, ParameterResolver, AfterEachCallback, TestWatcher {
        private final String name;
        private final SweepRun run;
        private boolean ended;
        private boolean passed;

        Invocation(String name, SweepRun run) {
            this.name = name;
            this.run = run;
        }

        @Override
        public String getDisplayName(int index) {
            return name;
        }

        @Override
        public List<Extension> getAdditionalExtensions() {
            return List.of(this);
        }

        @Override
        public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
            return parameter.getParameter().getType() == Sweep.class;
        }

        @Override
        public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
            return new Sweep(run);
        }

        @Override
        public void afterEach(ExtensionContext context) {
            if (context.getExecutionException().isPresent()) {
                return;
            }
            if (!run.isComplete()) {
                throw new AssertionError("this run has tested nothing: take a Sweep as a parameter, add two instances,"
                        + " call run(), and do not catch its failure");
            } else if (run.missedItsFault()) {
                Assumptions.abort("a task took this step in the run without faults, but not in this run");
            }
        }

        private String report(ExtensionContext context) {
            String type = context.getRequiredTestClass().getName();
            String test = type.substring(type.lastIndexOf('.') + 1) + "#"
                    + context.getRequiredTestMethod().getName();
            return name + "\nthe steps of this run:\n  " + String.join("\n  ", run.log())
                    + "\nto repeat it: mvn test -Dtest='" + test + "'"
                    + (run.hasFault() ? " \"-D" + ONLY + "=" + name + "\"" : "");
        }

        @Override
        public void testSuccessful(ExtensionContext context) {
            ended = true;
            passed = true;
        }

        @Override
        public void testFailed(ExtensionContext context, @Nullable Throwable cause) {
            // A leak fails the run only after afterEach.
            if (cause != null) {
                cause.addSuppressed(new InjectedFaults(report(context)));
            }
            ended = true;
        }

        @Override
        public void testAborted(ExtensionContext context, @Nullable Throwable cause) {
            ended = true;
        }
    }
}
