package io.quorate.remote.testing;

import static io.quorate.remote.testing.MeasuredClients.openQuorate;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.Quorate;
import io.quorate.discovery.Endpoint;
import io.quorate.discovery.ServiceBalancer;
import io.quorate.discovery.ServiceRegistration;
import io.quorate.recipe.RecipeState;
import io.quorate.support.Full;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Counts the frames for registering an instance, and for following the instances of a service. */
@Full
class ServiceRoundTripsTest {

    private static final int OTHERS = 10;
    private static final int CALLS = 100;

    @Test
    void registeringAndReadingTheListTakesAFewRequests() throws Exception {
        try (ZooKeeperServers servers = ZooKeeperServers.standalone();
                ZooKeeperProxy proxy = ZooKeeperProxy.start(servers.leaderAddress());
                Quorate others = openQuorate(servers.connectString());
                Quorate client = openQuorate(proxy.connectString())) {
            for (int port = 1; port <= OTHERS; port++) {
                register(others, port);
            }
            ServiceBalancer.builder("payments")
                    .start(others)
                    .await(service -> service.instances().size() == OTHERS, Duration.ofSeconds(10));
            client.context().session().get(10, TimeUnit.SECONDS);

            Recording registering = proxy.startCounting();
            ServiceRegistration own = register(client, OTHERS + 1);
            await().until(() -> own.state() == RecipeState.ACTIVE);
            Counts registered = registering.stop();
            Recording reading = proxy.startCounting();
            ServiceBalancer payments = ServiceBalancer.builder("payments").start(client);
            payments.await(service -> service.instances().size() == OTHERS + 1, Duration.ofSeconds(10));
            Counts read = reading.stop();
            Recording calling = proxy.startCounting();
            for (int i = 0; i < CALLS; i++) {
                payments.call(Endpoint::port);
            }
            Counts called = calling.stop();

            // One registers, and one watches the own entry, which no caller waits for.
            assertThat(registered.requests()).as(registered.toString()).isLessThanOrEqualTo(2);
            assertThat(registered.writes()).as(registered.toString()).isOne();
            // Two let the server catch up, and three read the instances.
            assertThat(read.requests()).as(read.toString()).isLessThanOrEqualTo(5);
            assertThat(called.requests()).as(called.toString()).isZero();
        }
    }

    private static ServiceRegistration register(Quorate client, int port) {
        return ServiceRegistration.builder("payments", new Endpoint("10.0.0.7", port))
                .drainTime(Duration.ZERO)
                .start(client);
    }
}
