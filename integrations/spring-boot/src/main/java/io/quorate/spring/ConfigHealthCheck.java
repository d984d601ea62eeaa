package io.quorate.spring;

import java.util.List;

/**
 * Reports to a {@linkplain io.quorate.config.ConfigPublisher#rollOut rollout} whether this instance is healthy. It
 * applies to all imports, and to the watchers of {@link ConfigWatchers}.
 *
 * <p>With Spring Boot's health endpoint, the starter has a check that names the components that are down. Declare a
 * bean of this type to replace it. {@link io.quorate.config.ConfigWatcher.Builder#healthCheck} describes when it runs.
 */
@FunctionalInterface
public interface ConfigHealthCheck {

    /** Returns everything that is wrong, in words for people and without secrets; empty if the instance is healthy. */
    List<String> problems();
}
