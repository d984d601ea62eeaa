package io.quorate.support;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.List;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Marks a class that repeats contracts on a further backend in real time, or that plays long scenarios with real
 * servers. The gate runs an eighth of its tests for each commit, and the commit's seed decides which.
 *
 * <p>The gate sets {@code QUORATE_SAMPLE} for that. Without this variable, all tests run.
 */
@ExtendWith(Sampled.Condition.class)
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Sampled {

    /** Returns the simple names of the nested classes that always run as a whole. */
    String[] except() default {};

    /** Switches off the tests that are outside the sample. */
    final class Condition implements ExecutionCondition {

        private static final int PARTS = 8;

        @Override
        public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
            String seed = System.getenv("QUORATE_SAMPLE");
            if (seed == null || seed.isEmpty() || context.getTestMethod().isEmpty() || isExempt(context)) {
                return ConditionEvaluationResult.enabled("runs always");
            }
            // With the enclosing class, so that two backends run different parts of one contract.
            String test = context.getEnclosingTestClasses()
                    + context.getRequiredTestMethod().getName();
            return Math.floorMod(test.hashCode() + Long.parseLong(seed), PARTS) == 0
                    ? ConditionEvaluationResult.enabled("in the sample")
                    : ConditionEvaluationResult.disabled("outside the sample of this commit");
        }

        private static boolean isExempt(ExtensionContext context) {
            return context.getEnclosingTestClasses().stream()
                    .map(enclosing -> enclosing.getAnnotation(Sampled.class))
                    .anyMatch(sampled -> sampled != null
                            && List.of(sampled.except())
                                    .contains(context.getRequiredTestClass().getSimpleName()));
        }
    }
}
