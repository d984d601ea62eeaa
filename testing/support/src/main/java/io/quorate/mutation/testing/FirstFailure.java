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
    private @Nullable String failed;

    private FirstFailure() {}

    /** Runs a test class on this thread. Returns the name of the first test that fails, or null if all pass. */
    public static @Nullable String in(Class<?> suite) {
        FirstFailure listener = new FirstFailure();
        LauncherDiscoveryRequest tests = LauncherDiscoveryRequestBuilder.request()
                .selectors(selectClass(suite))
                .build();
        LauncherFactory.create()
                .execute(LauncherExecutionRequestBuilder.request(tests)
                        .listeners(listener)
                        .cancellationToken(listener.end)
                        .build());
        return listener.failed;
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (failed == null && result.getStatus() == TestExecutionResult.Status.FAILED) {
            failed = test.getDisplayName();
            end.cancel();
        }
    }
}
