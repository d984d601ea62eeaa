package io.quorate.samples.clinic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.quorate.Quorate;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.lease.LockLease;
import io.quorate.support.Full;
import io.quorate.support.postgres.PostgresServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.client.RestClient;

/** Sends HTTP requests to two instances on one PostgreSQL database. Each pool has ten connections. */
@Full
final class TwoClinicsTest {

    private static final Duration MAX_WAIT = Duration.ofSeconds(50);

    @AutoClose
    private static final PostgresServer SERVER = PostgresServer.start();

    private static final List<ConfigurableApplicationContext> INSTANCES = List.of(start(), start());

    @AutoClose("shutdownNow")
    private final ExecutorService threads = Executors.newCachedThreadPool();

    private static ConfigurableApplicationContext start() {
        return SpringApplication.run(
                ClinicApplication.class,
                "--spring.main.banner-mode=off",
                "--server.address=127.0.0.1",
                "--server.port=0",
                "--clinic.insurer-url=http://127.0.0.1:1",
                "--spring.datasource.url=" + SERVER.jdbcUrl());
    }

    private static RestClient http(int instance) {
        return RestClient.create(
                "http://127.0.0.1:" + INSTANCES.get(instance).getEnvironment().getProperty("local.server.port"));
    }

    @AfterAll
    static void stopBeforeTheServer() {
        INSTANCES.forEach(ConfigurableApplicationContext::close);
    }

    @Test
    void fortyWaitingRequestsBookFortyVisits() throws Exception {
        List<RestClient> clients = List.of(http(0), http(1));
        String owner =
                "owners/" + http(0).post().uri("/owners?name=Ana").retrieve().body(String.class);
        List<Future<?>> requests = new ArrayList<>();
        try (LockLease lease =
                INSTANCES.get(0).getBean(Quorate.class).lock(owner).acquire()) {
            for (int i = 0; i < 40; i++) {
                RestClient client = clients.get(i % 2);
                requests.add(threads.submit(() ->
                        client.post().uri("/" + owner + "/visits").retrieve().body(String.class)));
            }
            // All requests wait. They could not if a waiter needed a connection.
            String tickets = "select count(*) from quorate.entries where parent = quorate.parent_of('"
                    + lease.guard().key() + "')";
            await().atMost(MAX_WAIT)
                    .untilAsserted(() -> assertThat(SERVER.query(tickets)).isEqualTo("41"));
        }
        for (Future<?> request : requests) {
            request.get();
        }

        assertThat(SERVER.query("select visit_count from owner")).isEqualTo("40");
        assertThat(http(1).get().uri("/" + owner).retrieve().body(OwnerController.OwnerView.class))
                .isEqualTo(new OwnerController.OwnerView(
                        "Ana", IntStream.rangeClosed(1, 40).boxed().toList()));
    }

    @Test
    void failuresOpenOneInstanceAndAnOverrideBoth() throws InterruptedException {
        for (int call = 0; call < 5; call++) {
            assertThat(cover(0)).isEqualTo("unknown: the call failed");
        }
        assertThat(cover(0)).isEqualTo("unknown: the breaker is open");
        assertThat(cover(1)).isEqualTo("unknown: the call failed");

        CircuitBreaker.overrideByName(
                INSTANCES.get(0).getBean(Quorate.class),
                "insurer",
                CircuitBreaker.ManualOverride.forcedOpen("maintenance", Duration.ofHours(1)));

        var other = INSTANCES.get(1).getBean(CircuitBreakerRegistry.class).circuitBreaker("insurer");
        await().atMost(MAX_WAIT)
                .untilAsserted(() -> assertThat(other.getState()).hasToString("FORCED_OPEN"));
        assertThat(cover(1)).isEqualTo("unknown: the breaker is open");
    }

    private static @Nullable String cover(int instance) {
        return http(instance).get().uri("/owners/1/cover").retrieve().body(String.class);
    }
}
