package io.quorate.spring.cloud;

import java.util.List;
import java.util.function.Supplier;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;

/** Serves Spring Cloud LoadBalancer in applications with WebFlux, where it asks only reactive clients. */
final class QuorateReactiveDiscoveryClient implements ReactiveDiscoveryClient {

    private final DiscoveryClient blocking;

    QuorateReactiveDiscoveryClient(DiscoveryClient blocking) {
        this.blocking = blocking;
    }

    @Override
    public String description() {
        return "Quorate Reactive Discovery Client";
    }

    @Override
    public Flux<ServiceInstance> getInstances(String serviceId) {
        return ask(() -> blocking.getInstances(serviceId));
    }

    @Override
    public Flux<String> getServices() {
        return ask(blocking::getServices);
    }

    /** Leaves the subscriber's thread, because the first call waits for the backend. */
    private static <T> Flux<T> ask(Supplier<List<T>> query) {
        return Flux.defer(() -> Flux.fromIterable(query.get())).subscribeOn(Schedulers.boundedElastic());
    }
}
