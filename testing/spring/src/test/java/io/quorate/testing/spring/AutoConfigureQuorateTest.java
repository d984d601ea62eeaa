package io.quorate.testing.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.leader.LeaderLatch;
import io.quorate.lease.LockLease;
import io.quorate.testing.junit.Faults;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.NONE)
@AutoConfigureQuorate
final class AutoConfigureQuorateTest {

    private static final Duration LIMIT = Duration.ofSeconds(60);

    /** The application under test. */
    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration(
            // Only other tests have a database. The class moved in Spring Boot 4.
            excludeName = {
                "org.springframework.boot.autoconfigure.jdbc.DataSourceAutoConfiguration",
                "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration"
            })
    static class Shop {

        @Bean
        LeaderLatch billing(Quorate quorate) {
            return quorate.leaderLatch("billing");
        }
    }

    @Autowired
    private ApplicationContext context;

    @Test
    void otherInstanceLeadsAfterTheSessionExpired(Faults faults) throws InterruptedException {
        context.getBean(LeaderLatch.class).await(LIMIT);
        try (ConfigurableApplicationContext other = new SpringApplicationBuilder(Shop.class)
                .web(WebApplicationType.NONE)
                .initializers(new SameEnsemble(context))
                .run()) {

            faults.expire(context.getBean(Quorate.class));

            assertThat(other.getBean(LeaderLatch.class).hasLeadership()).isTrue();
        }
    }

    @Test
    void lockSurvivesTheLossOfTheLeader(Faults faults) throws InterruptedException {
        try (LockLease lease = context.getBean(Quorate.class).lock("orders/42").acquire()) {
            faults.killLeader();

            assertThat(context.getBean(Quorate.class).lock("orders/43").tryAcquire(LIMIT))
                    .hasValueSatisfying(LockLease::close);
            assertThat(lease.isHeld()).isTrue();
        }
    }
}
