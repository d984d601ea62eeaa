package io.quorate.testing.spring;

import io.quorate.testing.junit.TestEnsemble;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.sql.init.dependency.DependsOnDatabaseInitialization;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContextAnnotationUtils;

/**
 * Gives an application context its own backend. Contexts of several test classes are equal in this respect, so that
 * Spring can reuse them.
 */
record BackendOfContext() implements ContextCustomizer {

    @Override
    public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
        GenericApplicationContext beans = (GenericApplicationContext) context;
        beans.registerBean(TestBackend.BEAN, TestBackend.class, () -> TestBackend.choose(beans));
        beans.registerBean("quorateInitialState", InitialState.class, () -> new InitialState(beans));
        beans.registerBean(AfterMigrations.class, AfterMigrations::new, definition -> definition.setLazyInit(true));
        beans.registerBean(
                "quorateTestEnsemble",
                TestEnsemble.class,
                () -> beans.getBean(TestBackend.class).ensemble(),
                definition -> {
                    definition.setLazyInit(true);
                    definition.setDestroyMethodName("");
                });
        TestBackend.register(beans, () -> beans.getBean(TestBackend.class), TestBackend.BEAN);
    }

    /** Getting this bean runs Flyway and Liquibase, which may create Quorate's tables. */
    @DependsOnDatabaseInitialization
    static final class AfterMigrations {}

    /** Finds the annotation. Spring calls it. */
    static final class Factory implements ContextCustomizerFactory {

        @Override
        public @Nullable ContextCustomizer createContextCustomizer(
                Class<?> testClass, List<ContextConfigurationAttributes> attributes) {
            return TestContextAnnotationUtils.hasAnnotation(testClass, AutoConfigureQuorate.class)
                    ? new BackendOfContext()
                    : null;
        }
    }
}
