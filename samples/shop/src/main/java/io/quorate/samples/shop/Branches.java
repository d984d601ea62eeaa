package io.quorate.samples.shop;

import java.net.URI;
import java.util.List;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Lists the running instances of the shop, each of which registers itself. */
@RestController
class Branches {

    private final DiscoveryClient discovery;

    Branches(DiscoveryClient discovery) {
        this.discovery = discovery;
    }

    @GetMapping("/branches")
    List<URI> branches() {
        return discovery.getInstances("shop").stream()
                .map(ServiceInstance::getUri)
                .toList();
    }
}
