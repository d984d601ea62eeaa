package io.quorate.spring.internal.imports;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.support.Gate;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.core.OverridingClassLoader;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.util.ClassUtils;

/** The guard for {@code @ConditionalOnExpression} fails closed. */
@Gate
final class ExpressionConditionTest extends EarlyImportFixture {

    @ConditionalOnExpression("'${shop.mode:}' == 'fast'")
    static class Fast {}

    @Test
    void renamedConditionFailsAtStartupAndRunsNoCode() throws InterruptedException {
        prices.publish(set("mode", "' + " + ImportRulesTest.CODE + " + '").force());
        ClassLoader future = new RenamedCondition();
        SpringApplicationBuilder application = withBackend(new SpringApplicationBuilder(
                        new DefaultResourceLoader(future), ClassUtils.resolveClassName(Fast.class.getName(), future)))
                .web(WebApplicationType.NONE)
                .properties("spring.config.import=quorate:prices?prefix=shop", "spring.main.banner-mode=off");

        ClassLoader before = ClassUtils.overrideThreadContextClassLoader(future);
        Throwable failure = catchThrowable(() -> application.run().close());
        Thread.currentThread().setContextClassLoader(before);

        assertThat(System.clearProperty(ImportRulesTest.TRAP)).isNull();
        assertThat(failure).hasMessageContaining("does not recognise @ConditionalOnExpression");
    }

    /** Loads the starter with a Spring Boot in which the class of the condition has another name. */
    private static final class RenamedCondition extends OverridingClassLoader {

        private static final String CONDITIONS = "org.springframework.boot.autoconfigure.condition.";
        private static final String OLD = "OnExpressionCondition";

        /** Has the same length, so that the class files stay valid. */
        private static final String NEW = "OnExpressionEvaluator";

        RenamedCondition() {
            super(ExpressionConditionTest.class.getClassLoader());
        }

        @Override
        protected boolean isEligibleForOverriding(String name) {
            return name.startsWith("org.springframework.boot.autoconfigure.") || name.startsWith("io.quorate.spring.");
        }

        @Override
        protected @Nullable InputStream openStreamForClass(String name) {
            return super.openStreamForClass(name.replace(NEW, OLD));
        }

        @Override
        protected byte[] transformIfNecessary(String name, byte[] bytes) {
            return name.startsWith(CONDITIONS)
                    ? new String(bytes, ISO_8859_1).replace(OLD, NEW).getBytes(ISO_8859_1)
                    : bytes;
        }
    }
}
