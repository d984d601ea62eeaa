package io.quorate.mutation.testing;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.CancellationToken;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherExecutionRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Runs a test class with JUnit until one of its tests fails. */
public final class FirstFailure implements TestExecutionListener {

    private final CancellationToken end = CancellationToken.create();
    private @Nullable AssertionError failure;

    private FirstFailure() {}

    /**
     * Runs a test class on this thread. Returns the first failure, with the name of its test, or null if all tests
     * pass.
     *
     * @throws LinkageError if a test failed because the classes do not fit together, which is no detection of a mutant
     */
    public static @Nullable AssertionError in(Class<?> suite) {
        FirstFailure listener = new FirstFailure();
        LauncherDiscoveryRequest tests = LauncherDiscoveryRequestBuilder.request()
                .selectors(selectClass(suite))
                .build();
        LauncherFactory.create()
                .execute(LauncherExecutionRequestBuilder.request(tests)
                        .listeners(listener)
                        .cancellationToken(listener.end)
                        .build());
        for (Throwable cause = listener.failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof LinkageError error) {
                throw error;
            }
        }
        return listener.failure;
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (failure == null && result.getStatus() == TestExecutionResult.Status.FAILED) {
            failure = new AssertionError(
                    test.getDisplayName(), result.getThrowable().orElse(null));
            end.cancel();
        }
    }
}
