package io.quorate.samples.shop;

import static io.quorate.breaker.CircuitBreaker.overrideByName;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.quorate.Quorate;
import io.quorate.breaker.BreakerSnapshot;
import io.quorate.breaker.CircuitBreaker.ManualOverride;
import io.quorate.config.ConfigPublisher;
import io.quorate.config.ConfigUpdate;
import io.quorate.config.Rollout;
import io.quorate.spring.ConfigHealthCheck;
import io.quorate.support.Full;
import java.time.Duration;
import org.apache.curator.test.TestingServer;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.cloud.client.loadbalancer.LoadBalancerInterceptor;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.web.client.RestClient;

/** Runs two instances with real web servers in this process. The full tier repeats it on the oldest Spring Boot. */
@Full
final class SpringCloudTest {

    private static final Duration LIMIT = Duration.ofSeconds(60);

    /** The phase just above that in which the web server begins to refuse requests. */
    private static final int BEFORE_GRACEFUL_SHUTDOWN = SmartLifecycle.DEFAULT_PHASE - 1023;

    private final RestClient http = RestClient.create();

    @Test
    void instancesFindEachOtherAndShareTheBreaker() throws Exception {
        try (TestingServer zooKeeper = new TestingServer();
                ConfigurableApplicationContext one = start(zooKeeper)) {
            RestClient balanced = RestClient.builder()
                    .requestInterceptor(one.getBean(LoadBalancerInterceptor.class))
                    .build();
            ShutdownProbe probe;
            try (ConfigurableApplicationContext other = start(zooKeeper)) {
                await().atMost(LIMIT)
                        .untilAsserted(() ->
                                assertThat(get(http, uri(one) + "/branches")).contains(uri(one), uri(other)));
                assertThat(get(http, uri(one) + "/actuator/health/discoveryComposite"))
                        .contains("UP", "shop");
                assertThat(get(http, uri(one) + "/actuator/serviceregistry")).contains("UP");
                assertThat(get(balanced, "http://shop/branches")).contains(uri(one));

                changePrices(one, other);

                openBreaker(one, other);

                // The instance leaves the list while its server still answers.
                String leaving = uri(other);
                probe = new ShutdownProbe(() -> await().atMost(LIMIT)
                        .until(() -> !get(http, leaving + "/branches").contains(leaving)));
                other.getBeanFactory().registerSingleton("probe", probe);
            }
            assertThat(probe.passed).isTrue();
            await().atMost(LIMIT)
                    .until(() -> one.getBean(Branches.class).branches().size() == 1);
            for (int call = 0; call < 2; call++) {
                assertThat(get(balanced, "http://shop/branches")).contains(uri(one));
            }
        }
    }

    /** Only the instance whose payments fail opens its breaker. An override reaches the other one, too. */
    private void openBreaker(ApplicationContext one, ApplicationContext other) throws InterruptedException {
        CircuitBreaker bankOfOther = other.getBean(CircuitBreakerRegistry.class).circuitBreaker("bank");
        Quorate operator = other.getBean(Quorate.class);
        try (var breakers = operator.admin().watchCircuitBreakers()) {
            await().atMost(LIMIT).untilAsserted(() -> {
                assertThatThrownBy(() -> http.post()
                                .uri(uri(one) + "/orders/42/payment")
                                .retrieve()
                                .toBodilessEntity())
                        .hasMessageStartingWith("503");
                assertThat(breakers.await(LIMIT).values())
                        .flatMap(BreakerSnapshot::openInstances)
                        .hasSize(1);
            });
        }
        assertThat(bankOfOther.getState()).isEqualTo(CircuitBreaker.State.CLOSED);

        overrideByName(operator, "bank", ManualOverride.forcedOpen("maintenance", Duration.ofHours(1)));
        await().atMost(LIMIT).until(() -> !bankOfOther.tryAcquirePermission());
    }

    private static void changePrices(ApplicationContext one, ApplicationContext other) throws InterruptedException {
        ConfigPublisher prices = one.getBean(Quorate.class).configPublisher("prices");
        ConfigUpdate update = ConfigUpdate.create().checkWithin(LIMIT);
        assertThatThrownBy(() -> prices.publish(update.set("odrer", "12"))).hasMessageContaining("odrer: unknown key");
        assertThatThrownBy(() -> prices.publish(update.set("order", "0"))).hasMessageContaining("must cost something");

        assertThat(one.getBean(ConfigHealthCheck.class).problems()).isEmpty();
        prices.rollOut(
                update.set("order", "12"),
                Rollout.inStages("1").bake(Duration.ZERO).applyWithin(LIMIT));

        await().atMost(LIMIT).until(() -> other.getBean(Prices.class).getOrder() == 12);
    }

    private static ConfigurableApplicationContext start(TestingServer zooKeeper) {
        // Nothing listens on port 1.
        return SpringApplication.run(
                ShopApplication.class,
                "--quorate.uri=zookeeper://" + zooKeeper.getConnectString() + "/shop",
                "--shop.bank=http://127.0.0.1:1/",
                "--server.address=127.0.0.1",
                "--server.port=0",
                "--management.endpoint.health.show-details=always",
                "--management.endpoints.web.exposure.include=health,serviceregistry",
                "--spring.cloud.loadbalancer.cache.enabled=false");
    }

    private static String uri(ApplicationContext shop) {
        return "http://127.0.0.1:" + shop.getEnvironment().getProperty("local.server.port");
    }

    private static String get(RestClient client, String uri) {
        return String.valueOf(client.get().uri(uri).retrieve().body(String.class));
    }

    /** Runs a check during the shutdown. */
    private static final class ShutdownProbe implements SmartLifecycle {

        private final Runnable check;
        private boolean passed;

        ShutdownProbe(Runnable check) {
            this.check = check;
        }

        @Override
        public void start() {}

        @Override
        public void stop() {
            check.run();
            passed = true;
        }

        @Override
        public boolean isRunning() {
            return !passed;
        }

        @Override
        public int getPhase() {
            return BEFORE_GRACEFUL_SHUTDOWN;
        }
    }
}
