package io.quorate.spring.cloud;

import static io.quorate.internal.Printable.printable;

import io.quorate.discovery.Endpoint;
import io.quorate.discovery.ServiceRegistration;
import io.quorate.discovery.ServiceSnapshot.Instance;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;

/** Converts between the instances of Quorate and those of Spring Cloud, which has zone and weight in the metadata. */
final class InstanceMapping {

    private static final String ZONE = "zone";
    private static final String WEIGHT = "weight";
    private static final String SECURE = "secure";

    private InstanceMapping() {}

    /** Prepares a registration, or throws {@link IllegalArgumentException} if the metadata is invalid. */
    static ServiceRegistration.Builder toQuorate(
            String service, Endpoint endpoint, boolean secure, Map<String, String> metadata) {
        ServiceRegistration.Builder builder = ServiceRegistration.builder(service, endpoint);
        Map<String, String> rest = new HashMap<>(metadata);
        Optional.ofNullable(rest.remove(ZONE)).ifPresent(builder::zone);
        Optional.ofNullable(rest.remove(WEIGHT)).map(InstanceMapping::weight).ifPresent(builder::weight);
        if (secure) {
            rest.put(SECURE, "true");
        }
        return builder.metadata(rest);
    }

    private static int weight(String text) {
        if (!text.matches("\\d{1,9}")) {
            throw new IllegalArgumentException(printable("the weight must be a whole number, but is '" + text + "'"));
        }
        return Integer.parseInt(text);
    }

    static ServiceInstance toSpring(String service, Instance instance) {
        Map<String, String> metadata = new TreeMap<>(instance.metadata());
        instance.zone().ifPresent(zone -> metadata.put(ZONE, zone));
        metadata.put(WEIGHT, Integer.toString(instance.weight()));
        Endpoint endpoint = instance.endpoint();
        return new DefaultServiceInstance(
                endpoint.toString(),
                service,
                uriHost(endpoint.host()),
                endpoint.port(),
                Boolean.parseBoolean(metadata.get(SECURE)),
                metadata);
    }

    /** Puts an IPv6 address in brackets, because Spring Cloud copies the host into URIs unchanged. */
    static String uriHost(String host) {
        return host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host;
    }
}
