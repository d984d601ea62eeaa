package io.quorate.spring.internal.imports;

import io.quorate.spring.internal.client.StartException;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.AotDetector;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.context.annotation.AnnotatedBeanDefinitionReader;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;

/**
 * Detects that {@link ConditionalOnExpression} reads a property, whose value it will run as code. Spring has no
 * extension point for that, so this class inspects the call stack. No other class of the starter may do so.
 */
final class ExpressionCondition {

    private static final String CONDITION = "org.springframework.boot.autoconfigure.condition.OnExpressionCondition";
    private static final String PROBE = "quorate.probe";

    private ExpressionCondition() {}

    /** Returns whether this thread evaluates such a condition. */
    static boolean isRunning() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getClassName().startsWith(CONDITION)));
    }

    /**
     * Lets Spring evaluate a condition of our own, to prove that {@link #isRunning} works on this version.
     *
     * @throws StartException if it does not
     */
    static void requireDetectable(ImportLocation location) {
        if (AotDetector.useGeneratedArtifacts()) {
            // The build has evaluated all conditions.
            return;
        }
        Set<Boolean> detected = new HashSet<>();
        ConfigurableEnvironment environment = new AbstractEnvironment() {};
        environment.getPropertySources().addFirst(new PropertySource<Object>(PROBE) {
            @Override
            public @Nullable Object getProperty(String property) {
                if (property.equals(PROBE)) {
                    detected.add(isRunning());
                }
                return null;
            }
        });
        new AnnotatedBeanDefinitionReader(new DefaultListableBeanFactory(), environment).register(Probe.class);
        if (!detected.equals(Set.of(true))) {
            throw new StartException(
                    "Quorate does not recognise @ConditionalOnExpression in Spring Boot "
                            + SpringBootVersion.getVersion() + ", so a value of the import " + location
                            + " could run as code.",
                    "Upgrade Quorate, use a version of Spring Boot that it supports, or remove the import.",
                    null);
        }
    }

    @ConditionalOnExpression("${" + PROBE + ":false}")
    private static final class Probe {}
}
