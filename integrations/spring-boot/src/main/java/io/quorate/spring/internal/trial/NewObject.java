package io.quorate.spring.internal.trial;

import java.util.Set;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;

/**
 * The object that a trial has bound in place of a {@code @ConfigurationProperties} bean with setters.
 *
 * @param properties the properties that the trial has found for it
 * @param hasAllValues false if the trial has withheld a value, because it belongs to a library's object
 */
public record NewObject(Object value, Set<ConfigurationPropertyName> properties, boolean hasAllValues) {}
