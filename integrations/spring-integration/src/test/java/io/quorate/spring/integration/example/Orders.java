package io.quorate.spring.integration.example;

import io.quorate.Quorate;
import io.quorate.spring.integration.QuorateLeaderInitiator;
import io.quorate.spring.integration.QuorateLockRegistry;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.integration.dsl.IntegrationFlow;
import org.springframework.integration.leader.DefaultCandidate;

/** Polls the orders in the instance that leads. */
@Configuration
@EnableIntegration
public class Orders {

    /** A bean of your application. */
    public interface Shop {
        String nextOrder();

        void ship(Object order);
    }

    @Bean
    QuorateLockRegistry locks(Quorate quorate) {
        return new QuorateLockRegistry(quorate);
    }

    @Bean
    QuorateLeaderInitiator leaderInitiator(Quorate quorate) {
        return new QuorateLeaderInitiator(quorate, new DefaultCandidate("orders-1", "orders"));
    }

    @Bean
    IntegrationFlow shipping(Shop shop) {
        return IntegrationFlow.fromSupplier(
                        shop::nextOrder,
                        // Only the leader polls.
                        poller -> poller.role("orders").autoStartup(false).poller(every -> every.fixedDelay(10)))
                .handle(order -> shop.ship(order.getPayload()))
                .get();
    }
}
