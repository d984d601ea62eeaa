package io.quorate.spring.internal.trial;

import static io.quorate.internal.Printable.printable;

import java.util.function.Consumer;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.PlaceholderConfigurerSupport;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Keeps imported values from running as code in annotations that the check of an import does not know, such as
 * {@code @RequestParam}. Spring passes each string to it just before it resolves the placeholders and runs the
 * expressions, on any thread. It throws if the values would add code.
 */
public final class ExpressionGuard implements BeanDefinitionRegistryPostProcessor {

    private final ConfigurableEnvironment environment;
    private volatile Consumer<String> listener = text -> {};

    public ExpressionGuard(ConfigurableEnvironment environment) {
        this.environment = environment;
    }

    /** Reports the strings from now on, so that later checks can try them. */
    public void reportTo(Consumer<String> value) {
        listener = value;
    }

    @Override
    public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {}

    /** Runs before the placeholder configurers, so that this resolver is the first one. */
    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        beans.addEmbeddedValueResolver(this::check);
        if (beans.getBeanNamesForType(PlaceholderConfigurerSupport.class, true, false).length == 0) {
            // Spring adds its default only if there is no resolver.
            beans.addEmbeddedValueResolver(environment::resolvePlaceholders);
        }
    }

    private String check(String text) {
        if (text.contains("${")) {
            listener.accept(text);
            if (ExpressionCode.isAdded(text, environment)) {
                throw new IllegalStateException(printable(PlaceholderUse.namesIn(text) + ": " + PlaceholderUse.CODE));
            }
        }
        return text;
    }
}
