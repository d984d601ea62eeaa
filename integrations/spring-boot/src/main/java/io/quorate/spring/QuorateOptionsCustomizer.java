package io.quorate.spring;

import io.quorate.QuorateOptions;

/**
 * Changes the options of the client that the starter opens. Beans of this type run in their order, after the properties
 * were applied.
 */
@FunctionalInterface
public interface QuorateOptionsCustomizer {

    /** Changes the options before the client is opened. */
    void customize(QuorateOptions.Builder options);
}
