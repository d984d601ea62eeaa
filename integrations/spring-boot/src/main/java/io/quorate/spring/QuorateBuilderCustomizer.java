package io.quorate.spring;

import io.quorate.Quorate;

/**
 * Changes the settings of the client that the starter opens. The starter applies the properties first, and then calls
 * the beans of this type in their {@code @Order}.
 *
 * <pre>
 * &#64;Bean
 * QuorateBuilderCustomizer sessionTimeout() {
 *     return builder -&gt; builder.sessionTimeout(Duration.ofSeconds(20));
 * }
 * </pre>
 */
@FunctionalInterface
public interface QuorateBuilderCustomizer {

    /** Changes the builder before the client is opened. */
    void customize(Quorate.Builder builder);
}
