package io.quorate.spring.resilience4j;

import io.quorate.breaker.CircuitBreakerOptions;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties that Resilience4j lacks.
 *
 * @param enabled Whether all instances share the circuit breakers of Resilience4j.
 * @param minimumVotingInstances Instances that must see failures before a breaker opens for all. 0 means the majority
 *     of those that have called lately.
 */
@ConfigurationProperties(prefix = "quorate.resilience4j", ignoreUnknownFields = false)
record SharingProperties(
        @DefaultValue("true") boolean enabled,
        @DefaultValue("0") int minimumVotingInstances) {

    SharingProperties {
        // Reports a wrong value at startup instead of at the first call.
        CircuitBreakerOptions.builder()
                .minimumVotingInstances(minimumVotingInstances)
                .build();
    }
}
