package io.quorate.spring.internal.calls;

import io.quorate.InvalidKeyException;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.core.convert.ConversionException;

/**
 * Resolves the placeholders and expressions in the attributes of Quorate's annotations, such as {@code waitTime =
 * "${orders.wait}"}. A bad value causes an {@link IllegalArgumentException}.
 */
public record Attributes(ConfigurableListableBeanFactory beans) {

    /** Resolves only the placeholders. */
    public String template(String text) {
        String resolved = beans.resolveEmbeddedValue(text);
        if (resolved == null || resolved.contains("${")) {
            throw new IllegalArgumentException("a placeholder in '" + text + "' has no value; set the property");
        }
        return resolved;
    }

    public String text(String text) {
        return Objects.toString(new EmbeddedValueResolver(beans).resolveStringValue(template(text)), "");
    }

    /** Converts an attribute as Spring Boot converts a property. */
    public <T> T value(String attribute, String text, Class<T> type) {
        String resolved = text(text);
        String problem = attribute + " must be of type " + type.getSimpleName() + ", but is '" + resolved + "'";
        try {
            return Optional.ofNullable(
                            ApplicationConversionService.getSharedInstance().convert(resolved, type))
                    .orElseThrow(() -> new IllegalArgumentException(problem));
        } catch (ConversionException e) {
            throw new IllegalArgumentException(problem, e);
        }
    }

    /** Runs a step that uses an attribute, and names the attribute if the step fails. */
    public static <T> T checked(String attribute, Supplier<T> step) {
        try {
            return step.get();
        } catch (IllegalArgumentException | InvalidKeyException | BeansException e) {
            throw new IllegalArgumentException(attribute + " is not valid: " + e.getMessage(), e);
        }
    }
}
