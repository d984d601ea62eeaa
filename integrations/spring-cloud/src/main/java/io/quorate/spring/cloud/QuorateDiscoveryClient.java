package io.quorate.spring.cloud;

import io.quorate.Quorate;
import io.quorate.TimeoutExceededException;
import io.quorate.Watcher;
import io.quorate.discovery.Endpoint;
import io.quorate.discovery.ServiceRegistration;
import io.quorate.discovery.ServiceSnapshot;
import io.quorate.discovery.ServiceSnapshot.Instance;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.util.function.SingletonSupplier;

/**
 * Implements Spring Cloud's service discovery. It answers from a copy of all services, which one watch keeps up to date
 * from the first call on. Asking for unknown services therefore costs no memory. Thread-safe.
 *
 * <p>Unlike a {@link io.quorate.discovery.ServiceBalancer}, it does not keep vanished instances: it never learns
 * whether they answer.
 */
final class QuorateDiscoveryClient implements DiscoveryClient {

    private final SingletonSupplier<Watcher<SortedMap<String, ServiceSnapshot>>> watcher;
    private final Duration timeout;

    /** Whether a call has waited for the first state. Later calls do not, so that an outage blocks no more threads. */
    private volatile boolean waited;

    QuorateDiscoveryClient(Quorate quorate) {
        this.watcher = SingletonSupplier.of(() -> ServiceRegistration.watchAll(quorate));
        this.timeout = quorate.context().operationTimeout();
    }

    @Override
    public String description() {
        return "Quorate Discovery Client";
    }

    @Override
    public List<ServiceInstance> getInstances(String serviceId) {
        return Stream.ofNullable(services().get(serviceId))
                .flatMap(QuorateDiscoveryClient::serving)
                .map(instance -> InstanceMapping.toSpring(serviceId, instance))
                .toList();
    }

    @Override
    public List<String> getServices() {
        return services().entrySet().stream()
                .filter(service -> serving(service.getValue()).findAny().isPresent())
                .map(Map.Entry::getKey)
                .toList();
    }

    static Stream<Instance> serving(ServiceSnapshot service) {
        // A restarted instance is registered twice until its old session ends. The later registration counts.
        Map<Endpoint, Instance> latest = new LinkedHashMap<>();
        service.instances().forEach(instance -> latest.put(instance.endpoint(), instance));
        return latest.values().stream().filter(instance -> !instance.draining());
    }

    /** Returns the services, or throws {@link io.quorate.BackendUnavailableException} if they have never arrived. */
    private Map<String, ServiceSnapshot> services() {
        if (!waited) {
            try {
                watcher.obtain().await(timeout);
                waited = true;
            } catch (TimeoutExceededException e) {
                waited = true;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        return watcher.obtain().current();
    }
}
