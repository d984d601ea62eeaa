package io.quorate.spring.integration;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Quorate;
import io.quorate.spring.integration.example.Orders;
import io.quorate.spring.integration.example.Orders.Shop;
import io.quorate.testing.junit.QuorateTest;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** Runs the examples of the guide in two instances of an application. */
@QuorateTest
final class SpringExampleTest {

    @Test
    void onlyTheLeaderPolls(Quorate ana, Quorate ben) throws InterruptedException {
        BlockingQueue<Object> shipped = new LinkedBlockingQueue<>();
        AnnotationConfigApplicationContext first = instance(ana, new Branch("ana", shipped));
        assertThat(shipped.take()).isEqualTo("ana");
        AnnotationConfigApplicationContext second = instance(ben, new Branch("ben", shipped));

        first.close();
        Object order = shipped.take();
        while (order.equals("ana")) {
            order = shipped.take();
        }
        second.close();

        assertThat(order).isEqualTo("ben");
        assertThat(shipped).doesNotContain("ana");
    }

    private record Branch(String name, Queue<Object> shipped) implements Shop {

        @Override
        public String nextOrder() {
            return name;
        }

        @Override
        public void ship(Object order) {
            shipped.add(order);
        }
    }

    private static AnnotationConfigApplicationContext instance(Quorate quorate, Shop shop) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        context.registerBean(Quorate.class, () -> quorate);
        context.registerBean(Shop.class, () -> shop);
        context.register(Orders.class);
        context.refresh();
        return context;
    }
}
