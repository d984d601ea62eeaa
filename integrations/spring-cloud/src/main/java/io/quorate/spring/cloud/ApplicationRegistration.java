package io.quorate.spring.cloud;

import java.net.InetAddress;
import java.net.URI;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.commons.util.InetUtils;
import org.springframework.core.env.Environment;
import org.springframework.util.function.SingletonSupplier;

/**
 * Describes this application to its callers. Only the port and the metadata can change, so that a refresh cannot orphan
 * a registration.
 */
final class ApplicationRegistration implements Registration {

    private final DiscoveryProperties properties;
    private final Environment environment;
    private final String service;
    private final boolean secure;
    private final SingletonSupplier<String> host;
    private final Map<String, String> metadata;

    ApplicationRegistration(
            DiscoveryProperties properties, Environment environment, ObjectProvider<InetUtils> network) {
        this.properties = properties;
        this.environment = environment;
        this.service = Objects.requireNonNullElse(
                properties.serviceName(), environment.getProperty("spring.application.name", ""));
        this.secure = Objects.requireNonNullElseGet(properties.secure(), () -> usesTls(environment));
        this.host = new SingletonSupplier<>(properties.host(), () -> findHost(environment, network));
        this.metadata = new ConcurrentHashMap<>(properties.metadata());
    }

    private static boolean usesTls(Environment environment) {
        Binder binder = Binder.get(environment);
        return binder.bind("server.ssl.enabled", Boolean.class)
                .orElseGet(() -> binder.bind("server.ssl", Bindable.mapOf(String.class, String.class))
                        .isBound());
    }

    private static String findHost(Environment environment, ObjectProvider<InetUtils> network) {
        return Optional.ofNullable(Binder.get(environment)
                        .bind("server.address", InetAddress.class)
                        .orElse(null))
                .filter(address -> !address.isAnyLocalAddress())
                .or(() -> Optional.ofNullable(network.getIfAvailable()).map(InetUtils::findFirstNonLoopbackAddress))
                // The scope of an IPv6 address means nothing on other machines.
                .map(address -> address.getHostAddress().replaceFirst("%.*", ""))
                .orElseThrow(() -> new IllegalStateException(
                        "the address of this machine is unknown: set quorate.discovery.host"));
    }

    /** Returns the name of the service; empty if the application has none. */
    @Override
    public String getServiceId() {
        return service;
    }

    @Override
    public String getInstanceId() {
        return getHost() + ":" + getPort();
    }

    @Override
    public String getHost() {
        return InstanceMapping.uriHost(host.obtain());
    }

    /** Returns the port, which is not positive while no server listens. */
    @Override
    public int getPort() {
        // Spring Boot 3 and 4 announce the port with different event classes, but in the same property.
        return Objects.requireNonNullElseGet(
                properties.port(), () -> environment.getProperty("local.server.port", Integer.class, 0));
    }

    @Override
    public boolean isSecure() {
        return secure;
    }

    @Override
    public URI getUri() {
        return URI.create((secure ? "https://" : "http://") + getInstanceId());
    }

    /** Returns the metadata, which the application may change before it registers. */
    @Override
    public Map<String, String> getMetadata() {
        return metadata;
    }
}
