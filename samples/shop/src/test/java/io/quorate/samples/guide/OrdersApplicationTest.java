package io.quorate.samples.guide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.Admin;
import io.quorate.Quorate;
import io.quorate.spring.CurrentLease;
import io.quorate.support.Gate;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.client.RestClient;

@Gate
final class OrdersApplicationTest {

    @Test
    void examplesRunWithOnlyAUri() throws InterruptedException {
        // The first argument hides the properties of the shop.
        try (ConfigurableApplicationContext context = SpringApplication.run(
                OrdersApplication.class,
                "--spring.config.name=none",
                "--spring.main.banner-mode=off",
                "--server.address=127.0.0.1",
                "--server.port=0",
                "--quorate.uri=embedded:")) {
            String uri = "http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port") + "/orders/42";
            assertThat(RestClient.create().post().uri(uri).retrieve().body(String.class))
                    .matches("Packed order 42 under token \\d+");

            Quorate quorate = context.getBean(Quorate.class);
            Billing billing = context.getBean(Billing.class);
            assertThat(quorate.lock("invoices/ben").tryAcquire()).isPresent();
            assertThat(billing.bill("ana")).isEqualTo("Billed ana");
            assertThat(billing.bill("ben")).isEqualTo("Another caller is billing ben");
            await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
                assertThat(context.getBean(CurrentLease.class).leads("billing")).isTrue();
                assertThat(quorate.admin().catalogAsync().join().names(Admin.Kind.JOB))
                        .contains("closing");
            });
        }
    }
}
