package io.quorate.spring.resilience4j;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Quorate's own properties for the Resilience4j integration.
 *
 * @param enabled Whether all instances share the circuit breakers of Resilience4j.
 */
@ConfigurationProperties(prefix = "quorate.resilience4j", ignoreUnknownFields = false)
record SharingProperties(@DefaultValue("true") boolean enabled) {}
