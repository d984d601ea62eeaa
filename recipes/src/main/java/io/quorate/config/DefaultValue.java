package io.quorate.config;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Sets the value that a record component gets if its key is missing from the configuration. Write the value as you
 * would publish it:
 *
 * <pre>{@code
 * public record Pool(@DefaultValue("8") int size, @DefaultValue("30s") Duration timeout) {}
 * }</pre>
 *
 * <p>Check your import, because Spring and other libraries have annotations with the same name. The codec refuses a
 * component that has only another library's {@code DefaultValue}.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface DefaultValue {

    /** Returns the default value as a string, which the codec decodes like a published value. */
    String value();
}
