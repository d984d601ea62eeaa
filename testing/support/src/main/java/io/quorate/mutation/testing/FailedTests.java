package io.quorate.mutation.testing;

import static java.util.Objects.requireNonNull;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.platform.engine.CancellationToken;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.ClassSelector;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherExecutionRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Runs test classes with JUnit, and reports which of them noticed a mistake. */
public final class FailedTests {

    private final Map<String, Set<String>> failed = new TreeMap<>();
    private final CancellationToken end = CancellationToken.create();
    private final boolean endsWithTheFirst;

    private FailedTests(boolean endsWithTheFirst) {
        this.endsWithTheFirst = endsWithTheFirst;
    }

    /** Runs test classes on this thread. */
    public static FailedTests of(Class<?>... suites) {
        return new FailedTests(false).run(suites);
    }

    /** Runs test classes on this thread until a test fails. */
    public static FailedTests firstOf(Class<?>... suites) {
        return new FailedTests(true).run(suites);
    }

    private FailedTests run(Class<?>... suites) {
        LauncherDiscoveryRequest tests = LauncherDiscoveryRequestBuilder.request()
                .selectors(
                        Arrays.stream(suites).map(suite -> selectClass(suite)).toArray(ClassSelector[]::new))
                .build();
        LauncherFactory.create()
                .execute(LauncherExecutionRequestBuilder.request(tests)
                        .listeners(new Listener())
                        .cancellationToken(end)
                        .build());
        return this;
    }

    /**
     * Returns the names of the tests that failed, by the name of what they were run as part of; none for a part that
     * passed.
     */
    public Map<String, Set<String>> byPart() {
        return Collections.unmodifiableMap(failed);
    }

    /** Returns whether a test failed in a part with such a name. */
    public boolean include(String part) {
        return failed.entrySet().stream()
                .anyMatch(
                        each -> each.getKey().contains(part) && !each.getValue().isEmpty());
    }

    /** Returns the names of all tests that failed. */
    public Set<String> all() {
        Set<String> all = new TreeSet<>();
        failed.values().forEach(all::addAll);
        return all;
    }

    private final class Listener implements TestExecutionListener {

        private final Map<String, TestIdentifier> started = new HashMap<>();

        @Override
        public void executionStarted(TestIdentifier test) {
            started.put(test.getUniqueId(), test);
        }

        /**
         * Returns the name of the test class, or of its invocation. A test with several invocations is not a part of
         * its own.
         */
        private String partOf(TestIdentifier test) {
            TestIdentifier part = test;
            while (part.getSource().filter(MethodSource.class::isInstance).isPresent()) {
                part = requireNonNull(started.get(part.getParentId().orElseThrow()));
            }
            return part.getDisplayName();
        }

        @Override
        public void executionFinished(TestIdentifier test, TestExecutionResult result) {
            boolean hasFailed = result.getStatus() == TestExecutionResult.Status.FAILED;
            if (!test.isTest() && !hasFailed) {
                return;
            }
            Set<String> tests = failed.computeIfAbsent(partOf(test), made -> new TreeSet<>());
            if (hasFailed) {
                tests.add(test.getDisplayName());
                if (endsWithTheFirst) {
                    end.cancel();
                }
            }
        }
    }
}
