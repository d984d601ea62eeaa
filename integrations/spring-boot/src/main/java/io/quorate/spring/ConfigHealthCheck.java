package io.quorate.spring;

import io.quorate.Incubating;
import java.util.List;

/**
 * Reports to a {@linkplain io.quorate.config.ConfigPublisher#rollOut rollout} whether this instance is healthy. A
 * rollout gives a configuration change to a few instances first. The check applies to all {@code quorate:} entries in
 * {@code spring.config.import}, and to the watchers of {@link ConfigWatchers}.
 *
 * <pre>
 * &#64;Bean
 * ConfigHealthCheck configHealthCheck(Bank bank) {
 *     return () -&gt; bank.isReachable() ? List.of() : List.of("the bank is unreachable");
 * }
 * </pre>
 *
 * <p>If your application has Spring Boot's health endpoint, the default check reports the components that are down.
 * Declare a bean of this type to replace that check. {@link io.quorate.config.ConfigWatcher.Builder#healthCheck}
 * describes when the check runs.
 */
@Incubating
@FunctionalInterface
public interface ConfigHealthCheck {

    /**
     * Returns a readable description of each problem, or an empty list if the instance is healthy. Do not include
     * secrets.
     */
    List<String> problems();
}
