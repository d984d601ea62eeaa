package io.quorate.spring.cloud;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.BackendUnavailableException;
import io.quorate.Quorate;
import io.quorate.discovery.Endpoint;
import io.quorate.discovery.ServiceSnapshot;
import io.quorate.discovery.ServiceSnapshot.Instance;
import io.quorate.spi.Backend;
import io.quorate.spring.autoconfigure.QuorateAutoConfiguration;
import io.quorate.testing.junit.TestEnsemble;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.cloud.commons.util.UtilAutoConfiguration;
import org.springframework.context.ApplicationContext;

/** The tests of the shop add a real web server and Spring Cloud LoadBalancer. */
final class DiscoveryTest {

    private final TestEnsemble quorum = TestEnsemble.start(1);
    private final ApplicationContextRunner plain = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    QuorateAutoConfiguration.class,
                    QuorateDiscoveryAutoConfiguration.class,
                    UtilAutoConfiguration.class))
            .withPropertyValues("spring.application.name=shop", "quorate.discovery.drain-time=0");
    private final ApplicationContextRunner caller =
            plain.withBean(Backend.class, () -> quorum.ensemble().backend());
    private final ApplicationContextRunner server =
            caller.withPropertyValues("server.address=10.0.0.1", "local.server.port=8080");

    @AfterEach
    void stop() {
        quorum.close();
    }

    private static List<ServiceInstance> shops(ApplicationContext context) {
        return context.getBean(DiscoveryClient.class).getInstances("shop");
    }

    private static ServiceInstance awaitShop(ApplicationContext context) {
        return await().until(() -> shops(context), found -> found.size() == 1).get(0);
    }

    private static String status(ApplicationContext context) {
        return context.getBean(QuorateServiceRegistry.class).getStatus(context.getBean(Registration.class));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            quorate.discovery.host=shop-1                   | http://shop-1:8080
            quorate.discovery.host=fd00::7                  | http://[fd00::7]:8080
            quorate.discovery.port=81                       | http://10.0.0.1:81
            quorate.discovery.secure=true                   | https://10.0.0.1:8080
            server.ssl.bundle=web                           | https://10.0.0.1:8080
            server.ssl.bundle=web,server.ssl.enabled=false  | http://10.0.0.1:8080
            """)
    void callersSeeTheConfiguredAddress(String properties, URI uri) {
        server.withPropertyValues(properties.split(",", -1))
                .run(context -> assertThat(awaitShop(context).getUri()).isEqualTo(uri));
    }

    @Test
    void wildcardAddressIsReplaced() {
        server.withPropertyValues("server.address=0.0.0.0")
                .run(context -> assertThat(awaitShop(context).getHost()).isNotEqualTo("0.0.0.0"));
    }

    @Test
    void instanceIsListedWithItsMetadataWhileItRuns() {
        caller.run(client -> {
            assertThat(shops(client)).isEmpty();
            server.withPropertyValues(
                            "spring.application.name=other",
                            "quorate.discovery.service-name=shop",
                            "quorate.discovery.metadata.zone=b",
                            "quorate.discovery.metadata.weight=7",
                            "quorate.discovery.metadata.git.tag=v2")
                    .run(shop -> {
                        assertThat(awaitShop(client).getMetadata())
                                .isEqualTo(Map.of("zone", "b", "weight", "7", "git.tag", "v2"));
                        ReactiveDiscoveryClient reactive = client.getBean(ReactiveDiscoveryClient.class);
                        assertThat(reactive.getServices().collectList().block()).containsExactly("shop");
                        assertThat(reactive.getInstances("shop").collectList().block())
                                .isEqualTo(shops(client));
                    });
            await().until(() ->
                    client.getBean(DiscoveryClient.class).getServices().isEmpty());
        });
    }

    @Test
    void restartBeforeTheOldSessionEndedCountsOnce() {
        server.run(old -> {
            awaitShop(old);
            server.withPropertyValues("quorate.discovery.metadata.release=2")
                    .run(next -> await().untilAsserted(() -> assertThat(shops(next))
                            .singleElement()
                            .satisfies(shop -> assertThat(shop.getMetadata()).containsEntry("release", "2"))));
        });
    }

    @Test
    void drainingInstanceHidesItsCrashedPredecessor() {
        Endpoint address = new Endpoint("shop", 80);
        List<Instance> both = List.of(
                new Instance(address, Optional.empty(), 100, false, 1, Map.of()),
                new Instance(address, Optional.empty(), 100, true, 2, Map.of()));
        assertThat(QuorateDiscoveryClient.serving(new ServiceSnapshot(2, ServiceSnapshot.Origin.BACKEND, both, 0)))
                .isEmpty();
    }

    @Test
    void instanceKeepsItsListAndReturnsAfterSessionLoss() {
        caller.run(client -> server.run(shop -> {
            awaitShop(client);
            awaitShop(shop);
            quorum.faults().cut(shop.getBean(Quorate.class));
            quorum.faults().expire(shop.getBean(Quorate.class));
            await().until(() -> shops(client).isEmpty());
            assertThat(shops(shop)).hasSize(1);

            quorum.faults().heal();
            awaitShop(client);
        }));
    }

    @Test
    void lazyApplicationRegistersWhenTheBackendReturns() {
        quorum.faults().kill(1);
        server.withPropertyValues("quorate.start=lazily", "quorate.operation-timeout=200ms")
                .run(context -> {
                    assertThat(status(context)).isEqualTo("DOWN");
                    assertThatThrownBy(() -> shops(context)).isInstanceOf(BackendUnavailableException.class);

                    quorum.faults().heal();
                    await().ignoreException(BackendUnavailableException.class)
                            .until(() -> shops(context).size() == 1);
                });
    }

    @Test
    void statusTakesTheInstanceOutAndBackIn() {
        server.run(context -> {
            QuorateServiceRegistry registry = context.getBean(QuorateServiceRegistry.class);
            Registration self = context.getBean(Registration.class);
            awaitShop(context);
            registry.setStatus(self, "OUT_OF_SERVICE");
            await().until(() -> shops(context).isEmpty());
            registry.setStatus(self, "UP");
            await().until(() -> status(context).equals("UP"));
            assertThatThrownBy(() -> registry.setStatus(self, "AWAY")).hasMessageContaining("must be UP");
        });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "spring.cloud.service-registry.auto-registration.enabled=false",
                "spring.application.name=",
                "local.server.port=-1"
            })
    void applicationCanLookUpWithoutRegistering(String property) {
        server.withPropertyValues(property).run(context -> {
            assertThat(status(context)).isEqualTo("OUT_OF_SERVICE");
            assertThat(shops(context)).isEmpty();
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"quorate", "quorate.discovery", "spring.cloud.discovery"})
    void switchRemovesClientsAndRegistry(String prefix) {
        server.withPropertyValues(prefix + ".enabled=false")
                .run(context -> assertThat(context)
                        .doesNotHaveBean(DiscoveryClient.class)
                        .doesNotHaveBean(ReactiveDiscoveryClient.class)
                        .doesNotHaveBean(ServiceRegistry.class));
    }

    @Test
    void otherRegistryStays() {
        caller.run(other -> server.withBean("other", ServiceRegistry.class, () -> other.getBean(ServiceRegistry.class))
                .run(context -> assertThat(context)
                        .hasSingleBean(ServiceRegistry.class)
                        .doesNotHaveBean(AutoServiceRegistration.class)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            host=0.0.0.0          | all addresses
            port=0                | the port must be
            metadata.weight=heavy | the weight must be
            drain-time=-1s        | drain time
            service-name=a//b     | empty
            hostname=shop         | left unbound
            """)
    void wrongPropertyEndsTheStart(String property, String message) {
        caller.withPropertyValues("quorate.discovery." + property)
                .run(context -> assertThat(context).getFailure().rootCause().hasMessageContaining(message));
    }
}
