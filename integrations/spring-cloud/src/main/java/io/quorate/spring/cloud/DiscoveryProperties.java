package io.quorate.spring.cloud;

import io.quorate.discovery.Endpoint;
import io.quorate.discovery.ServiceRegistration;
import io.quorate.recipe.RecipeKeys;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties of service discovery. Binding fails if a value is not valid for a service registration.
 *
 * @param enabled Whether Spring Cloud finds and registers services through Quorate.
 * @param serviceName Service name under which this instance registers. By default spring.application.name.
 * @param host Host at which callers reach this instance. By default server.address, or else an address of this machine.
 * @param port Port at which callers reach this instance. By default the port on which the web server listens.
 * @param secure Whether callers use HTTPS. By default they do if server.ssl is configured.
 * @param metadata Keys and values that describe this instance to its callers. Load balancers use the entries "zone" and
 *     "weight".
 * @param drainTime How long the web server still accepts requests at shutdown, so that callers can notice that this
 *     instance is leaving.
 */
@ConfigurationProperties(prefix = "quorate.discovery", ignoreUnknownFields = false)
record DiscoveryProperties(
        @DefaultValue("true") boolean enabled,
        @Nullable String serviceName,
        @Nullable String host,
        @Nullable Integer port,
        @Nullable Boolean secure,
        @DefaultValue Map<String, String> metadata,
        @DefaultValue("5s") Duration drainTime) {

    DiscoveryProperties {
        // The recipe checks the values. Stand-ins replace those that are known only when the server listens.
        String name = serviceName == null ? "application" : serviceName;
        RecipeKeys.of(ServiceRegistration.ROOT, name);
        Endpoint endpoint = new Endpoint(host == null ? "localhost" : host, port == null ? 1 : port);
        InstanceMapping.toQuorate(name, endpoint, true, metadata).drainTime(drainTime);
    }
}
