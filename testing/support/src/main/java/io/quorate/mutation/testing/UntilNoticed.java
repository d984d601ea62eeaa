package io.quorate.mutation.testing;

import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.opentest4j.TestAbortedException;

/**
 * Skips the rest of a suite once one of its tests has failed: that is enough to notice a planted mistake. If a suite
 * runs once for each mistake, this applies to each of these runs.
 */
public final class UntilNoticed implements ExecutionCondition, AfterEachCallback {

    private static final Namespace STORE = Namespace.create(UntilNoticed.class);

    @Override
    public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        return context.getTestMethod().isPresent() && storeOfTheSuite(context).get("noticed") != null
                ? ConditionEvaluationResult.disabled("the mistake has been noticed")
                : ConditionEvaluationResult.enabled("the mistake has not been noticed");
    }

    /** Runs after the suite's own clean-up, which is a test too. */
    @Override
    public void afterEach(ExtensionContext context) {
        // A test that its backend cannot run ends with an exception, too.
        if (context.getExecutionException()
                .filter(thrown -> !(thrown instanceof TestAbortedException))
                .isPresent()) {
            storeOfTheSuite(context).put("noticed", true);
        }
    }

    /** Returns the store of the test class, which a test with several invocations is two levels below. */
    private static ExtensionContext.Store storeOfTheSuite(ExtensionContext context) {
        ExtensionContext suite = context;
        while (suite.getTestMethod().isPresent()) {
            suite = suite.getParent().orElseThrow();
        }
        return suite.getStore(STORE);
    }
}
