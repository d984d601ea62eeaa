package io.quorate.testing.spring;

import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.test.context.support.AbstractTestExecutionListener;
import org.springframework.test.context.support.DependencyInjectionTestExecutionListener;

/** Resets the backend after each test with {@link AutoConfigureQuorate}. Spring calls it for all tests. */
final class ResetBetweenTests extends AbstractTestExecutionListener {

    /** After a test, it runs once the test's transaction has ended, and before {@code @DirtiesContext}. */
    private static final int ORDER = 3_500;

    @Override
    public int getOrder() {
        return ORDER;
    }

    @Override
    public void beforeTestMethod(TestContext test) throws InterruptedException {
        if (applies(test)) {
            test.getApplicationContext().getBean(InitialState.class).capture();
        }
    }

    @Override
    public void afterTestMethod(TestContext test) throws InterruptedException {
        if (applies(test)) {
            test.getApplicationContext().getBean(TestBackend.class).faults().heal();
            if (!test.getApplicationContext().getBean(InitialState.class).restore()) {
                test.markApplicationContextDirty(DirtiesContext.HierarchyMode.CURRENT_LEVEL);
                test.setAttribute(DependencyInjectionTestExecutionListener.REINJECT_DEPENDENCIES_ATTRIBUTE, true);
            }
        }
    }

    private static boolean applies(TestContext test) {
        return TestContextAnnotationUtils.hasAnnotation(test.getTestClass(), AutoConfigureQuorate.class)
                && test.hasApplicationContext();
    }
}
