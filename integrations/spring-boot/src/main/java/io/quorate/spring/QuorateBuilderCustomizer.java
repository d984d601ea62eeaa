package io.quorate.spring;

import io.quorate.Quorate;

/**
 * Changes the settings of the client that the starter opens. Beans of this type run in their order, after the
 * properties were applied.
 */
@FunctionalInterface
public interface QuorateBuilderCustomizer {

    /** Changes the builder before the client is opened. */
    void customize(Quorate.Builder builder);
}
